import type { Message } from '../../locale.js';
import type { whyEn } from './en.js';

export const whyZhHans: Record<keyof typeof whyEn, Message> = {
  'cause.ask': '为什么？',
  'cause.close': '关闭',
  'cause.of-request': 'Broker {broker} 的 {api} 为什么在等？',
  'cause.leaderless': '没有领导者：既不能写入，也不能读取。',
  'cause.no-majority':
    '只有控制器能指定领导者，而现在没有控制器：{voters} 个投票者中有 {up} 个在运行，需要 {needed} 个达成一致。',
  'cause.vote': '只有控制器能指定领导者。各 Broker 正在投票选出控制器。',
  'cause.election': '控制器 Broker {controller} 即将指定新的领导者。',
  'cause.candidates': '只有同步副本才能成为领导者：其他副本可能缺少已确认的消息。同步副本：{inSync}。',
  'cause.committed': '一个 Broker 崩溃不会丢失已写入的消息：所有同步副本（{inSync}）都有全部消息。',
  'cause.alone': '消费者能看到全部已写入的消息，但只有 Broker {inSync} 是同步副本：它的磁盘一旦丢失，消息也可能丢失。',
  'cause.held': '日志已写到位移 {end}，但消费者只能看到位移 {watermark}（高水位）之前的消息。',
  'cause.too-few':
    '同步副本有 {count} 个，而 min.insync.replicas 要求 {least} 个：不再提交新消息，acks=all 的写入会被拒绝。',
  'cause.storing': '领导者 Broker {broker} 还没有把它们全部存好。',
  'cause.waits-for': 'Broker {broker} 是同步副本，但只有位移 {end} 之前的消息。一条消息要所有同步副本都有才算提交。',
  'cause.leaves': '如果一直这样，领导者会请求把它移出同步副本集合，然后不再等它。',
  'cause.fetching': '它正在拉取其余的消息。',
  'cause.learns': '所有同步副本都已有其余的消息。领导者会从它们的下一次 Fetch 得知。',
  'cause.out': 'Broker {broker} 不同步：没有谁等它，它也不能成为领导者。',
  'cause.catching-up': '它正在追赶：还缺 {missing} 条消息。',
  'cause.none-in-sync': '没有同步副本。控制器在等直到最后仍保持同步的副本回来：其他副本可能缺少已确认的消息。',
  'cause.down': 'Broker {broker} 已停机。',
  'cause.paused': 'Broker {broker} 停顿中：进程里什么都不发生。',
  'cause.replaced': '如果一直这样，控制器会隔离它并指定新的领导者。',
  'cause.late': 'Broker {one} 与 Broker {other} 之间每次应答多花 {delay} 毫秒。',
  'cause.full': 'Broker {broker} 的磁盘已满：不能再存入任何内容。',
  'cause.starting': 'Broker {broker} 正在启动。',
  'cause.cut': '从 Broker {from} 到 Broker {to} 什么都传不过去。',
  'cause.fenced': '控制器收不到 Broker {broker} 的消息，已把它隔离（fenced）。',
  'cause.slow': 'Broker {broker} 的磁盘每次提交多花 {delay} 毫秒。',
  'cause.request-answered': '它已经不再等待。',
  'cause.request-more-bytes':
    'Fetch 要等到它读过的位置之后有 fetch.min.bytes 字节的消息，或者 fetch.max.wait.ms 用完才应答。现在还不够。',
  'cause.request-cold-read': '它要的内容不在内存里：Broker 正在从存储中读取。',
  'cause.request-flush': 'Produce 要等消息存好才应答。包含这些消息的那次提交还没有完成。',
  'cause.request-high-watermark': 'acks=all 的 Produce 要等所有同步副本都有这些消息，也就是高水位越过它们，才会应答。',
  'cause.request-low-watermark': 'DeleteRecords 要等日志的新起点存好，并且每个存活的副本都从那里开始，才会应答。',
  'cause.request-decision': '协调者的决定是 Kafka 内部主题里的一条消息。要等所有同步副本都有它写入的内容，才会应答。',
  'cause.request-members': '消费者组正在重新组成：要等所有成员到齐、组长分配好分区，才一起应答。',
  'cause.request-transaction':
    '这是事务在该分区的第一批消息，或者排在这样的请求之后：正在向事务协调者确认事务是否还在进行。',
  'cause.request-unpacking': 'Broker 有大量数据要解压。它轮流处理这些请求，并在间隙为其他请求服务。',
  'cause.request-metadata-commit':
    '要等应答所依据的元数据提交后才应答：元数据仲裁的多数投票者必须都有它。单独运行的 Broker 则要先把它存好。',
  'cause.request-controller': '只有活动控制器能应答它。Broker 一得知控制器在哪里，就转发过去。',
  'cause.request-quorum': '元数据仲裁的成员要先存好自己追随谁才应答；Fetch 还要等到有更多记录，或者时间用完。',
};
