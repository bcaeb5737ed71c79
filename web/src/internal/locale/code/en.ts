/** Sentences of the screen on which visitors run their own code. What the code says stays as it is. */
export const codeEn = {
  'code.examples': 'Begin with',
  'code.example.produce': 'Write records',
  'code.example.consume': 'Read as a group',
  'code.example.admin': 'Make a topic',
  'code.example.transaction': 'Transactions',
  'code.earlier': 'Your earlier code',
  'code.source': 'JavaScript code',
  'code.run': 'Run',
  'code.stop': 'Stop',
  'code.running': 'Running',
  'code.keys':
    'Ctrl+Enter runs it. Tab indents; Esc, then Tab goes on to the next control. An example takes the place of what is written, and Ctrl+Z brings that back.',
  'code.output': 'Output',
  'code.line': 'Line {line}',
  'code.note.empty': 'What the code prints with console.log is shown here.',
  'code.note.running': 'Started',
  'code.note.done': 'Finished',
  'code.note.failed': 'Ended by an error',
  'code.note.stopped': 'Stopped',
  'code.note.unloaded':
    'kafkajs could not be loaded. Load the page again; a cluster that the browser keeps will be there.',
  'code.note.left-out': {
    one: '{count} line came faster than it could be shown, and was left out',
    other: '{count} lines came faster than they could be shown, and were left out',
  },
} as const;
