/** What coordinators wrote when `fixtures/records.json` was made, and what Apache Kafka's tools read in it. */

import logs from './fixtures/records.json' with { type: 'json' };

const bytesOf = (hex: string) => new Uint8Array(Buffer.from(hex, 'hex'));

export const LOGS = logs.map(({ topic, records, printed }) => ({
  topic,
  records: records.map(({ key, value, dumped }) => ({
    key: bytesOf(key),
    value: value === null ? null : bytesOf(value),
    dumped,
  })),
  /** By the line that was typed. */
  printed: Object.entries(printed) as [string, string][],
}));
