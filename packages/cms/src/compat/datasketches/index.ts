/**
 * `@dsys/cms/datasketches`: CountMin sketches of Apache DataSketches (Java, C++, Go), which you can read, update and write.
 *
 * @module
 */
export type { Count } from '../../counters/count.ts';
export { DataSketchesCountMin, type DataSketchesShape, type HashOptions } from './datasketches-count-min.ts';
export type { SeedRule } from './row-seeds.ts';
