import type { Message } from '../../locale.js';
import type { logsEn } from './logs.en.js';

export const logsZhHans: Record<keyof typeof logsEn, Message> = {
  'lesson.log.title': '主题就是一份日志',
  'lesson.log.ask': '消息被读过，就没了吗？',
  'lesson.log.idea': '主题（topic）像一份只能在末尾添写的清单。每条消息依次得到一个编号，叫做位移（offset）。',
  'lesson.log.1': '小店记下第一份订单：tea（茶）。',
  'lesson.log.1.seen': '茶在位移 0。这个编号永远不变。',
  'lesson.log.2': '又来了四份订单。',
  'lesson.log.2.seen': '先来的在前，后来的在后，都写在末尾。',
  'lesson.log.3': '客户端 2 从头开始读。',
  'lesson.log.3.seen': '五份订单它都读到了，最早的在最前面。',
  'lesson.log.question': '现在客户端 3 来了，也从位移 0 读起。它会读到什么？',
  'lesson.log.answer.none': '什么也没有：订单已经被读走了',
  'lesson.log.answer.all': '全部五份订单',
  'lesson.log.answer.new': '只有从现在起新来的订单',
  'lesson.log.4': '客户端 3 也从头开始读。',
  'lesson.log.4.seen': '它读到了同样的五份订单。再看看日志：一条也没少。',
  'lesson.log.why': '读取不会移走任何东西。读到哪里，由每个消费者自己记着；日志并不在乎谁读过它。',
  'lesson.log.belief': '“消息被消费后就没了。”那是队列。日志会把消息留着。',
  'lesson.log.real':
    '消息因为过期而删除，不因为被读而删除：默认保留 7 天，可用 `retention.ms` 修改。把 `kafka-console-consumer --from-beginning` 运行两遍，两次的输出一样。',

  'lesson.keys.title': '键决定分区',
  'lesson.keys.ask': '消息写到哪里，由谁决定？',
  'lesson.keys.idea':
    '一个主题可以有多个分区（partition）。每个分区各是一份日志，只有同一分区内才有先后顺序。所以，谁落在哪里很重要。',
  'lesson.keys.1': 'Anna 下了三份订单，用她的名字作键。',
  'lesson.keys.1.seen': '三份都在同一个分区，顺序不变。这个分区是由“anna”的哈希值选出的。',
  'lesson.keys.2': 'Eva 和 Li 也来下单。',
  'lesson.keys.2.seen': '键不同，分区也不同。以后每个人的订单，都会落在自己原来的分区。',
  'lesson.keys.question': '六位客人下单时没有键。他们的订单去了哪里？',
  'lesson.keys.answer.round': '轮流写到各个分区',
  'lesson.keys.answer.one': '全都写到同一个分区',
  'lesson.keys.answer.copies': '每个分区各存一份',
  'lesson.keys.3': '来了六份没有键的订单。',
  'lesson.keys.3.seen': '它们全都进了同一个分区。',
  'lesson.keys.why':
    '没有键时，生产者会一直写同一个分区，直到写够一个批次的量（batch.size）。这样，同时到来的消息可以合成一批，更省事。',
  'lesson.keys.4': '把批次调得很小（200 字节），再发十二份。',
  'lesson.keys.4.seen': '每写够一个批次的量，生产者就换一个分区。时间长了，各个分区都有份。',
  'lesson.keys.belief': '“没有键的消息会逐条轮流写到各个分区。”Kafka 2.4 之前的生产者才这样做。',
  'lesson.keys.real':
    '在 Java 客户端中，分区号是 `murmur2(key)` 除以分区数的余数。增加分区后，同一个键可能落到别处。批次写到 `batch.size` 就算装满，默认 16,384 字节。',
};
