/**
 * Counts distinct items in a few kilobytes.
 *
 *     const visitors = HyperLogLog.create({ precision: 14 });
 *     visitors.addMany(addresses);
 *     visitors.estimate();                               within 0.65 % two times in three
 *     visitors.merge(HyperLogLog.fromBytes(theirs));     as if one sketch had seen both streams
 *     intersection(monday, tuesday).estimate             visitors who came on both days
 *
 * `UltraLogLog` needs a quarter less memory for the same error. The sketches of Redis, PostgreSQL, DataSketches and
 * hash4j have their own entry points. Start reading at `place.ts`, then `registers.ts` and `improved.ts`.
 *
 * @module
 */

export { CoreHyperLogLog, type HyperLogLogOptions, type MadeOfParts } from './core-hyperloglog.js';
export { type HandedOver, handOver, takeOver } from './deprecated.js';
export { type Dialect, type HasDialect, HllError, type HllErrorCode } from './errors.js';
export {
  fromTransferable,
  type HyperLogLogMessage,
  type TransferableMessage,
  toTransferable,
  type UltraLogLogMessage,
} from './hand-over.js';
export { HyperLogLog } from './hyperloglog.js';
export type { Bounds } from './improved.js';
export {
  type Estimated,
  intersection,
  type Joinable,
  type JoinableAsHyperLogLog,
  type Joint,
  jaccard,
  joint,
} from './joint.js';
export type { HashSource } from './parts.js';
export { type UltraEstimator, UltraLogLog, type UltraLogLogOptions } from './ultraloglog.js';
