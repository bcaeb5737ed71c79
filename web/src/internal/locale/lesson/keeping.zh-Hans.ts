import type { Message } from '../../locale.js';
import type { keepingEn } from './keeping.en.js';

export const keepingZhHans: Record<keyof typeof keepingEn, Message> = {
  'lesson.compaction.title': '只留最后一次',
  'lesson.compaction.ask': '旧的值什么时候消失？',
  'lesson.compaction.idea':
    '价格会变，只有最新的才重要。设置 `cleanup.policy=compact` 后，Kafka 为每个键保留最后一条消息，这叫日志压实（compaction）。这里键是商品，值是价格。',
  'lesson.compaction.1': 'tea（茶）卖 3，milk（牛奶）卖 2。后来茶卖 4，再后来卖 5。',
  'lesson.compaction.1.seen': '四条消息都在。',
  'lesson.compaction.question': '清理线程每 15 秒检查一次。半分钟后还剩哪些价格？',
  'lesson.compaction.answer.last': '牛奶 2 和茶 5',
  'lesson.compaction.answer.all': '四条都在',
  'lesson.compaction.answer.first': '茶 3 和牛奶 2',
  'lesson.compaction.2': '让半分钟过去。',
  'lesson.compaction.2.seen': '什么也没变。',
  'lesson.compaction.why':
    '日志由一串日志段（segment）组成，每段是一个文件。正在写入的那一段从不清理，而现在只有这一段。',
  'lesson.compaction.3': '两个新价格：牛奶 1，茶 6。这一段写满了，开始写下一段。',
  'lesson.compaction.3.seen': '现在第一段被清理了：其中茶只剩最后一个价格。位移不变，中间留有空缺。',
  'lesson.compaction.4': '牛奶不卖了：它的值是 null，叫墓碑消息（tombstone）。又新来了 rice（米）。',
  'lesson.compaction.4.seen': '牛奶的旧价格没有了。墓碑会留一天，好让消费者知道这件事。',
  'lesson.compaction.belief': '“压实过的主题里，每个键只有一条。”同一个键仍可能有多条。',
  'lesson.compaction.real':
    '这里一段只有 300 字节；`segment.bytes` 默认是 1 GiB，所以小主题要等 7 天（`segment.ms`）之后再来一条消息、开始新的一段，才会清理。日志有一半是新的时才开始清理（`min.cleanable.dirty.ratio`），墓碑在 `delete.retention.ms` 之后删除。',

  'lesson.retention.title': '旧消息按段删除',
  'lesson.retention.ask': '旧消息什么时候被删除？',
  'lesson.retention.idea': '日志存成一串文件，叫日志段（segment）。新消息写在最后一段。这里每段能放四条消息。',
  'lesson.retention.1': '来了五份订单。',
  'lesson.retention.1.seen': '四份装满第一段，第五份写进第二段。',
  'lesson.retention.2': '又来四份。现在日志超过了这个主题允许的大小（`retention.bytes`）。',
  'lesson.retention.2.seen': '还没有删除任何东西：Broker 启动 30 秒后检查一次，之后每五分钟一次。',
  'lesson.retention.question': '它会删除什么？',
  'lesson.retention.answer.oldest': '最旧的消息，直到大小合适',
  'lesson.retention.answer.segment': '整个第一段',
  'lesson.retention.answer.everything': '除最后一段外的全部',
  'lesson.retention.3': '等它来检查。',
  'lesson.retention.3.seen': '现在日志从位移 4 开始。其余消息的编号不变。',
  'lesson.retention.why': '删除文件开销很小，重写文件开销很大。所以整段删除，而且要在删掉它之后还剩得够多时才删。',
  'lesson.retention.4': '有人来要位移 0。',
  'lesson.retention.4.seen': 'OFFSET_OUT_OF_RANGE：它已经不在了。',
  'lesson.retention.belief':
    '“过了 `retention.ms`，消息就没了。”它可能留得久得多：要等同一段里最新的消息也够旧，整段才会删除。',
  'lesson.retention.real':
    '离开太久的消费者会遇到这个错误。`auto.offset.reset` 决定它从哪里继续：默认的 `latest` 会跳过中间的一切。',

  'lesson.quorum.title': '谁来决定？',
  'lesson.quorum.ask': '控制器倒下了怎么办？',
  'lesson.quorum.idea':
    '有哪些主题、谁当领导者，都由一个 Broker 决定，它就是活动控制器（active controller）。它把决定写进一份专门的日志，其他控制器跟着复制。',
  'lesson.quorum.1': '创建一个主题。',
  'lesson.quorum.1.seen': '看元数据日志：决定也是一条普通的记录。三个中有两个有了它，它才算数。',
  'lesson.quorum.2': '强制终止 Broker 1，也就是控制器。',
  'lesson.quorum.2.seen': '另外两个发现后进行了投票。现在由其中一个来决定，纪元也更高了。',
  'lesson.quorum.3': '等 Broker 1 回来。',
  'lesson.quorum.3.seen': '它得知了新的纪元，于是追随新的控制器。',
  'lesson.quorum.question': '现在 Broker 2 和 3 都停机，只剩 Broker 1。谁来决定？',
  'lesson.quorum.answer.alone': 'Broker 1：只剩它了',
  'lesson.quorum.answer.nobody': '没有人',
  'lesson.quorum.answer.zookeeper': '由 ZooKeeper 指定一个',
  'lesson.quorum.4': '强制终止 Broker 2 和 3，再请求创建一个主题。',
  'lesson.quorum.4.seen': 'Broker 1 请求投票，却一票也没有。新主题只能等着。',
  'lesson.quorum.why': '三票中要有两票。否则，一个与其他 Broker 断开的 Broker 可能决定一件事，而它们决定另一件。',
  'lesson.quorum.5': '让它们回来。',
  'lesson.quorum.5.seen': '两票就够了：有了控制器，主题也创建好了。',
  'lesson.quorum.belief': '“这需要 ZooKeeper。”早就不需要了：从 Kafka 4.0 起，连用都不能用了。',
  'lesson.quorum.real':
    '`kafka-metadata-quorum describe --status` 会显示领导者和它的纪元。三个控制器可以坏一个，五个可以坏两个。它们通常与 Broker 分开部署。',
};
