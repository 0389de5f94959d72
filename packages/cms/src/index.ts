/**
 * `@dsys/cms`: how often keys came, from counters that many keys share.
 *
 *     CountMinSketch             add, count with bounds, remove, merge, inner product, decay
 *     ConservativeCountMin       smaller errors, but no removing and merging
 *     WindowedCountMin           the counts of the last minutes
 *     DyadicCountMin             ranges and quantiles of integers
 *     TopK                       the keys that came most: by SpaceSaving, or by a sketch and a heap
 *
 * `@dsys/cms/redisbloom` and `@dsys/cms/datasketches` read and write the bytes of Redis and DataSketches. Start reading
 * at `table.ts`, then `rows.ts`.
 *
 * @module
 */
export type { BaseCountMin, ErrorOptions, ReadOptions, ShapeOptions, UpdateRule } from './base.js';
export { ConservativeCountMin } from './conservative.js';
export { CountMinSketch } from './count-min-sketch.js';
export { type HandedOver, handOver, takeOver } from './deprecated.js';
export { type BitsOption, DyadicCountMin, type HeavyHitter } from './dyadic.js';
export { type BadOption, CountMinError, type CountMinErrorCode } from './errors.js';
export {
  type CountMinMessage,
  fromTransferable,
  type Transferable,
  type TransferableMessage,
  toTransferable,
} from './hand-over.js';
export type { PlainCountMin } from './plain.js';
export type { Count, CounterBits, ShapeRule } from './shape.js';
export type { Cells, Table } from './table.js';
export type { BaseTopK, TopEntry } from './top-k/base.js';
export { CountMinTopK, type KOption } from './top-k/count-min-top-k.js';
export { SpaceSaving, type SpaceSavingOptions } from './top-k/space-saving.js';
export { TopK } from './top-k/top-k.js';
export { type PanesOption, WindowedCountMin } from './windowed.js';
