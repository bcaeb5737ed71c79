import type { Message } from '../../locale.js';
import type { metricsEn } from './en.js';

export const metricsZhHans: Record<keyof typeof metricsEn, Message> = {
  'metrics.soon': '几秒后会出现最初的数值。从现在起，只要页面开着就会一直记录。',
  'metrics.brokers': '线条',
  'metrics.broker': 'Broker {broker}',
  'metrics.most': '最高 {most}',
  'metrics.table': '最近 {minutes} 分钟的表格',
  'metrics.time': '时间',
  'metrics.messagesIn': '每秒写入该 Broker 所领导分区的消息数，Kafka 内部主题也计算在内。',
  'metrics.bytesIn': '同上，以消息批次的字节数计。',
  'metrics.replicationBytesIn': '作为追随者每秒从其他领导者复制的字节数。',
  'metrics.produceRequests': '每秒的 Produce 请求数：一个请求可以带许多条消息。',
  'metrics.consumerFetches': '每秒来自消费者的 Fetch 请求数，包括本页面。',
  'metrics.followerFetches': '每秒来自其他 Broker 的 Fetch 请求数，它们追随该 Broker 或元数据日志。',
  'metrics.produceTime': '从完整收到 Produce 请求到发出响应的平均时间，每两秒计算一次。Kafka 按更长的时间取平均。',
  'metrics.leaders': '该 Broker 领导的分区数。某个 Broker 离开过之后，其他 Broker 会更多。',
  'metrics.partitions': '该 Broker 保存了副本的分区数。',
  'metrics.underReplicated': '该 Broker 领导、但有副本未同步的分区数。只要不为 0 就需要留意。',
  'metrics.controllers': '为集群做决定的 Broker 为 1，其他都为 0。',
};
