import type { Message } from '../../locale.js';
import type { fidelityEn } from './en.js';

export const fidelityZhHans: Record<keyof typeof fidelityEn, Message> = {
  'fidelity.filter': '查找文字',
  'fidelity.state': '显示哪些 API',
  'fidelity.all': '全部（{count}）',
  'fidelity.found': { other: '{count} 条' },
  'fidelity.same': '相同',
  'fidelity.differs': '有差异',
  'fidelity.planned': '计划中',
  'fidelity.absent': '没有',
  'fidelity.same.words': '没有已知的、客户端或其他 Broker 能看到的差异。',
  'fidelity.differs.words': '响应的版本与 Apache Kafka 不同。',
  'fidelity.planned.words': '留待后续阶段。在此之前，发出这种请求的连接会被关闭。',
  'fidelity.absent.words': '不响应：发出这种请求的连接会被关闭。',
  'fidelity.apis': 'Kafka 协议的 API',
  'fidelity.apis.about':
    'Apache Kafka 4.4 响应哪些版本，这里的 Broker 又响应哪些。说明译自引擎源代码；测试沿用源代码中的名称。',
  'fidelity.key': '编号 {key}',
  'fidelity.kafka': 'Apache Kafka：{versions}',
  'fidelity.served': '这里：{versions}',
  'fidelity.not-served': '这里：没有',
  'fidelity.behaviour': '它的行为',
  'fidelity.tests': { other: '{count} 个测试向 Apache Kafka 提出同样的请求' },
  'fidelity.others': '内部的差异',
  'fidelity.programs': '用完整的程序试过集群',
  'fidelity.programs.about':
    '在这些测试中，真实的客户端和 Kafka 自带的工具与 Broker 一起工作。大多数还会与 Apache Kafka 对同样操作的回答相比较。',
};
