/** kafkajs as it is published, for code that was written for Node: by `import` and by `require`. */

import { sockets } from '../../../public/kafkajs.js';
import kafkajs, { logLevel, type KafkaConfig, type logCreator } from 'kafkajs';
import type { Aliveness } from './aliveness.js';
import { brokersOfPage } from './brokers.js';
import { withImportsAt } from './imports.js';

/** kafkajs logs JSON, a long line for each event. Here people read it. */
const logCreator: logCreator =
  () =>
  ({ level, label, log: { message, error } }) =>
    console[level <= logLevel.WARN ? 'error' : 'log'](`${label} ${message}${error ? `: ${String(error)}` : ''}`);

export class Library {
  readonly #address: string;

  constructor(alive: Aliveness) {
    // All that it is told here is where the brokers are. What it advises its users about partitioners is of another age.
    const socketFactory = sockets(brokersOfPage(alive));
    process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
    class Kafka extends kafkajs.Kafka {
      constructor(config: KafkaConfig) {
        super({ socketFactory, logCreator, ...config });
      }
    }
    const library = { ...kafkajs, Kafka };
    const require = (name: string) => {
      if (name === 'kafkajs') return library;
      throw new Error(`Cannot find module '${name}': there is only 'kafkajs' here`);
    };
    Object.assign(globalThis, { require });
    const names = Object.keys(library).filter(name => name !== 'default');
    this.#address = moduleOf(`const all = require('kafkajs'); export default all; export const { ${names} } = all;`);
  }

  /** The code as a module's text: its lines stay where they are. */
  linked(source: string): string {
    return withImportsAt(source, 'kafkajs', this.#address);
  }
}

/** The address of a module with that text. */
export function moduleOf(text: string): string {
  return URL.createObjectURL(new Blob([text], { type: 'text/javascript' }));
}
