/**
 * The benchmark harness. A benchmark declares its comparisons, and the harness interleaves the contenders:
 *
 *     const bench = new Bench('hashring', { peers: ['hashring'], from: import.meta.url });
 *     await bench.compare({ title, unit, contenders: [ours, theirs], baseline: theirs.name, atLeast: 50 });
 *     bench.end();
 *
 * `native('bloom')` compiles and runs the C++ baseline for the sketches.
 */
export { alternate, type Round, type Side } from './alternate.js';
export { Bench, type BenchOptions } from './bench.js';
export { entryPoints, packageFolders } from './checkouts.js';
export { compareColdStart } from './cold-start.js';
export { compileFunction } from './compile.js';
export { type Comparison, type Contender, type Figure, type Measured, measure } from './measure.js';
export {
  besideNative,
  type Native,
  type NativeFigure,
  type NativeKeys,
  type NativeOptions,
  native,
  nativeKeys,
} from './native.js';
export { noOpMachine } from './no-op-machine.js';
export { heapOf, median, quantile, ratioSpread, spread } from './numbers.js';
export { compareOnRealKeys, type KeyedOperation } from './real-keys.js';
