/** Comparisons on the kinds of keys that services have. A hash function's speed depends on their length and alphabet. */
import { createHash } from 'node:crypto';
import type { Bench } from './bench.js';
import { compileFunction } from './compile.js';
import type { Contender } from './measure.js';

const hex = (i: number): string => createHash('sha256').update(`${i}`).digest('hex');
const uuid = (i: number): string => hex(i).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');

const KINDS: Readonly<Record<string, (i: number) => string>> = {
  UUIDs: uuid,
  URLs: (i) => `https://shop.example/catalogue/${uuid(i)}/reviews?page=${i % 50}&ref=${hex(-i).slice(0, 32)}`,
  '512 characters': (i) => hex(i).repeat(8),
  accents: (i) => `café:München:${hex(i).slice(0, 10)}`,
};

type Operation = (key: string) => unknown;

/** Sets up the contenders for some keys, and returns their operations by name: ours first, and then the baseline. */
type Setup = (keys: readonly string[]) => Readonly<Record<string, Operation>>;

/**
 * Runs each setup on each kind of key, by processor time. A comparison's title is the setup's name and the kind, such
 * as `lookup, UUIDs`. All kinds share a process, as in a service with mixed keys, unless `--only` selects one.
 */
export async function compareOnRealKeys(bench: Bench, setups: Readonly<Record<string, Setup>>): Promise<void> {
  const length = bench.isQuick ? 1_000 : 20_000;
  for (const [kind, keyOf] of Object.entries(KINDS))
    for (const [name, setup] of Object.entries(setups)) {
      const title = `${name}, ${kind}`;
      if (bench.skips(title)) continue;
      // Parsing gives flat strings, like those of a request. Concatenated strings are slower to read.
      const keys = JSON.parse(JSON.stringify(Array.from({ length }, (_, i) => keyOf(i)))) as string[];
      const contenders = Object.entries(setup(keys)).map((entry) => contender(...entry, keys));
      await bench.compare({
        title,
        unit: 'keys',
        operations: length,
        clock: 'cpu',
        rounds: 5,
        minRoundSeconds: 0.3,
        contenders,
        baseline: contenders[1]!.name,
      });
    }
}

function contender(name: string, operation: Operation, keys: readonly string[]): Contender {
  const loop = compileFunction<(operation: Operation, keys: readonly string[]) => unknown>(
    ['operation', 'keys'],
    'let last; for (let i = 0; i < keys.length; i++) last = operation(keys[i]); return last;',
  );
  return { name, run: () => loop(operation, keys) };
}
