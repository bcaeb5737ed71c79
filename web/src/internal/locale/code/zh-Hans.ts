import type { Message } from '../../locale.js';
import type { codeEn } from './en.js';

export const codeZhHans: Record<keyof typeof codeEn, Message> = {
  'code.examples': '从示例开始',
  'code.example.produce': '写入消息',
  'code.example.consume': '以消费者组读取',
  'code.example.admin': '创建主题',
  'code.example.transaction': '事务',
  'code.earlier': '你之前的代码',
  'code.source': 'JavaScript 代码',
  'code.run': '运行',
  'code.stop': '停止',
  'code.running': '正在运行',
  'code.keys':
    'Ctrl+Enter 运行代码。Tab 键缩进；先按 Esc 再按 Tab 可移到下一个控件。选择示例会替换已写的内容，按 Ctrl+Z 可恢复。',
  'code.output': '输出',
  'code.line': '第 {line} 行',
  'code.note.empty': '代码用 console.log 打印的内容会显示在这里。',
  'code.note.running': '已开始',
  'code.note.done': '已结束',
  'code.note.failed': '因出错而结束',
  'code.note.stopped': '已停止',
  'code.note.unloaded': '无法加载 kafkajs。请重新加载网页；保存在浏览器中的集群会保留。',
  'code.note.left-out': { other: '有 {count} 行来得太快，来不及显示，已略去' },
};
