/** The package's front door. Nothing runs on import. */

export type * from './client/admin.js';
export type * from './client/consumer.js';
export type * from './client/kafka.js';
export type * from './client/producer.js';
export { Cluster } from './cluster.js';
export { OttlaError } from './error.js';
export type * from './lab-types.js';
export { Lab } from './lab.js';
export type * from './types.js';
