import type { Message } from '../../locale.js';
import type { logEn } from './en.js';

export const logZhHans: Record<keyof typeof logEn, Message> = {
  'segments.words': '每个日志分成若干段，从旧到新。新消息写入最后一段。',
  'segments.unknown': '未知：运行中的 Broker 都没有这个日志。',
  'segments.older': '更早的 {count} 段，然后是',
  'segments.sealed': '从位移 {offset} 开始：{size}，',
  'segments.active': '从位移 {offset} 开始：{size}，仍在增长。',
  'segments.deleted': '位移 {offset} 之前的消息已删除（日志起始位移）。它们占用的字节要等整段删除时才释放。',
  'segments.unstable': '有事务尚未结束：只读已提交消息的消费者看不到位移 {offset} 及之后的内容（LSO）。',
  'segments.compacted': '最近一次压实：{count} 段，{before} → {after}。每个键只留下最后一条消息。',
  'indexes.title': '最后一段的索引',
  'indexes.words':
    '大约每 4 kB 为一个批次记一项索引。查找某个位移或时间时，Broker 先找到它之前的最后一项，再从那里往后读。',
  'indexes.empty': '还没有索引项：这一段从头读起。',
  'indexes.entries': '共 {count} 项，显示 {shown} 项',
  'indexes.offset': '位移',
  'indexes.position': '批次的字节位置',
  'indexes.time': '时间戳',
};
