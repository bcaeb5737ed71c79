import type { Message } from '../../locale.js';
import type { configsEn } from './en.js';

export const configsZhHans: Record<keyof typeof configsEn, Message> = {
  'settings.words': '缩短保留期可以腾出空间：Broker 下次检查时删除旧的段。',
  'settings.more': { other: '另外 {count} 项' },
  'settings.save': '保存',
  'settings.default': '恢复默认',
  'settings.set': '已在此设置',
  'settings.is-default': '默认',
  'settings.inert': 'Kafka 有这项配置；这里只是保存它，不产生任何效果。',

  'config.retention.bytes': '每个分区最多保留多少字节的日志，以整段为单位；-1 表示不限。',
  'config.cleanup.policy': '旧消息按保留期删除（delete），还是每个键只需留下最后一条（compact）。',
  'config.min.cleanable.dirty.ratio': '对于压实的日志：新内容占多大比例（0 到 1）才再次压实。',
  'config.min.compaction.lag.ms': '消息至少保留多久才可能被压实掉。',
  'config.max.compaction.lag.ms': '超过这段时间就会压实，无论新内容多少。',
  'config.delete.retention.ms': '没有值的消息保留多久，好让读者知道它的键已经没有了。',
  'config.retention.ms': '消息保留多久（毫秒），按所在段的最晚时间戳计算；-1 表示不限。',
  'config.segment.bytes': '段达到这个大小就封存，并开始新的段。',
  'config.segment.ms': '段即使未满，到了这个时长（毫秒）也会封存。',
  'config.segment.jitter.ms': '每个段最多比 segment.ms 提前这么久封存，以免所有分区同时滚动。',
  'config.segment.index.bytes': '索引达到这个大小，它所属的段就封存。',
  'config.max.message.bytes': '接受的最大批次（压缩后的字节数）。',
  'config.flush.messages': '1 表示只确认已提交到存储的消息；更大的值表示每隔这么多条消息刷盘一次，但不等待。',
  'config.min.insync.replicas': 'acks=all 得到应答之前，必须有多少个副本持有该消息。',
  'config.unclean.leader.election.enable': '没有其他副本可用时，是否允许不同步的副本成为领导者（会丢失消息）。',
  'config.compression.type': '批次以哪种压缩方式存储；producer 表示保持生产者发来的样子。',
  'config.message.timestamp.type': '消息保留生产者给的时间，还是采用追加时的时间。',
  'config.message.timestamp.before.max.ms': '消息时间最多可以比 Broker 的时间早多少毫秒。',
  'config.message.timestamp.after.max.ms': '消息时间最多可以比 Broker 的时间晚多少毫秒。',
  'config.leader.replication.throttled.replicas': '哪些领导者向不同步的副本限速发送，写作 分区:Broker；* 表示全部。',
  'config.follower.replication.throttled.replicas': '哪些副本在达到同步之前限速拉取，写作 分区:Broker；* 表示全部。',
};
