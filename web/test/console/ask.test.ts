/**
 * Asks Apache Kafka's tools and the console the same, of brokers on this machine, and keeps the tools' words together with
 * what the console asked and was answered: `fixtures/answers.json`, which the unit tests go by.
 *
 *     OTTLA_HOST=…/ottla-host npx vitest run --config test/console/vitest.config.ts ask.test
 */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { STEPS } from './steps.js';
import { essence, tell } from './tell.js';
import type { Answers, Exchange } from './replay.js';
import { noting, real, sleep, stay, tellHost, withHost } from './tools.js';

withHost('--brokers', '3');

test('the console and Apache Kafka’s tools are asked the same', async () => {
  const answers: Answers = [];
  for (const step of STEPS) {
    if (typeof step === 'string') {
      const tool = await real(step.replaceAll('@', 'real'));
      const exchanges: Exchange[] = [];
      const ours = await tell(step.replaceAll('@', 'ours'), noting(exchanges));
      tool.err = essence(tool.err);
      answers.push({ line: step, tool, exchanges: exchanges.map(({ question, answer }) => ({ question, answer })) });
      console.log(`$ ${step}\n${ours.out.join('\n')}`);
    } else if ('host' in step) {
      tellHost(step.host);
      await sleep(step.millis);
    } else if ('consumers' in step) {
      for (const words of step.consumers) stay(`kafka-console-consumer ${words}`);
      await sleep(step.millis);
    } else {
      const file = join(mkdtempSync(join(tmpdir(), 'console-')), 'file.json');
      if (step.file) writeFileSync(file, step.file);
      const told = await real(step.file ? `${step.real} ${file}` : step.real, step.input);
      expect([step.real, told.code, told.code === 0 ? [] : [...told.out, ...told.err]]).toEqual([step.real, 0, []]);
    }
  }
  writeFileSync(join(import.meta.dirname, 'fixtures/answers.json'), `${JSON.stringify(answers, null, 1)}\n`);
});
