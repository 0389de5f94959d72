/**
 * HLL sketches of Apache DataSketches (Java, C++, Go, Python; Druid, Hive, Spark, BigQuery): create, merge, read and write them like its own libraries.
 *
 *     const sketch = DataSketchesHyperLogLog.fromBytes(cell);      list, set or HLL_4, HLL_6, HLL_8; compact or not
 *     sketch.add('203.0.113.9');
 *     sketch.toBytes({ type: 'HLL_8' });
 *
 * @module
 */
export { DataSketchesHyperLogLog, type DataSketchesOptions, type StringEncoding } from './datasketches-hyperloglog.ts';
export type { DataSketchesType } from './serialized.ts';
