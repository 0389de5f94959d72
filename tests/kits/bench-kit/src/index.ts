/**
 * The benchmark harness. A benchmark declares its comparisons, and the harness interleaves the contenders:
 *
 *     const bench = new Bench('hashring', { peers: ['hashring'], from: import.meta.url });
 *     await bench.compare({ title, unit, contenders: [ours, theirs], baseline: theirs.name, atLeast: 50 });
 *     bench.end();
 *
 * `native('bloom')` compiles and runs the C++ baseline for the sketches.
 */
export { alternate, type Round, type Side } from './alternate.ts';
export { Bench, type BenchOptions } from './bench.ts';
export { entryPoints, packageFolders } from './checkouts.ts';
export { compareColdStart } from './cold-start.ts';
export { compileFunction } from './compile.ts';
export { type Comparison, type Contender, type Figure, type Measured, measure } from './measure.ts';
export {
  besideNative,
  type Native,
  type NativeFigure,
  type NativeKeys,
  type NativeOptions,
  native,
  nativeKeys,
} from './native.ts';
export { noOpMachine } from './no-op-machine.ts';
export { heapOf, median, quantile, ratioSpread, spread } from './numbers.ts';
export { compareOnRealKeys, type KeyedOperation } from './real-keys.ts';
