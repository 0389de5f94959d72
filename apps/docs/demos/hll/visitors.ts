/** The steps from one hash to a merged sketch, for the guide's widgets. */
import { xxh64 } from '@dsys/hash';
import { HyperLogLog } from '@dsys/hll';

/** Returns a name's hash as 64 binary digits. */
export const hashBits = (name: string): string => xxh64(name).toString(2).padStart(64, '0');

/** Returns the distinct names with the number of leading zeros in their hashes, longest run first. */
export function runsOf(names: readonly string[]): { name: string; zeros: number }[] {
  const runs = Array.from(new Set(names), (name) => ({ name, zeros: hashBits(name).search(/1|$/) }));
  return runs.sort((a, b) => b.zeros - a.zeros);
}

/** Returns a sketch of 16 registers. At this precision, it is always dense, so its estimate comes from the registers. */
export function smallSketch(names: readonly string[]): HyperLogLog {
  const sketch = HyperLogLog.create({ precision: 4 });
  sketch.addMany(names);
  return sketch;
}
