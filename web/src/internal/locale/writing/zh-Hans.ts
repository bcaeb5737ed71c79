import type { Message } from '../../locale.js';
import type { writingEn } from './en.js';

export const writingZhHans: Record<keyof typeof writingEn, Message> = {
  'writing.waits': '有 {count} 条消息尚未确认。',
  'obstacle.leaderless': '分区没有领导者，所以没有谁接收它的消息。',
  'obstacle.too-few': '同步副本有 {count} 个，而 min.insync.replicas 要求 {least} 个：acks=all 的写入会被拒绝。',
  'obstacle.gone': '领导者要等所有同步副本，而其中的 Broker {brokers} 已停机。控制器即将把它移出名单。',
  'obstacle.gone-for-good':
    '领导者要等所有同步副本，而其中的 Broker {brokers} 已停机。只有控制器能把它移出名单，而现在没有控制器。',
};
