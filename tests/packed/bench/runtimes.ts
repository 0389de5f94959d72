/**
 * Measures `ring.owner` and a Bloom filter's `has` on each JavaScript runtime, in nanoseconds per key. It installs Bun, Deno
 * and workerd from npm. With `--baseline`, a built checkout of another version takes turns with this one.
 *
 *     npm run bench -- packed-runtimes [--baseline CHECKOUT] [--only TEXT] [--quick]
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { bundleProgram, ENGINES } from '../test/engines.ts';

const { values: flags } = parseArgs({
  options: { baseline: { type: 'string' }, only: { type: 'string', default: '' }, quick: { type: 'boolean' } },
  strict: false,
});
const roots = [join(import.meta.dirname, '../../..'), ...(flags.baseline ? [String(flags.baseline)] : [])];

/** Expressions for the key with the number `i`. */
const KINDS = {
  short: "'user:' + hex(i, 11)",
  UUIDs: "[8, 4, 4, 4, 12].map((length, part) => hex(i + 1e6 * part, length)).join('-')",
  accents: "'café:München:' + hex(i, 10)",
};

/** Each checkout has its own copy of the loops, so that the engine optimizes them separately. */
const sideOf = (root: string, n: number): string => `
import { BloomFilter as BloomFilter${n} } from ${JSON.stringify(join(root, 'packages/bloom/dist/index.js'))};
import { Ring as Ring${n} } from ${JSON.stringify(join(root, 'packages/hashring/dist/index.js'))};
{
  const ring = Ring${n}.of(Array.from({ length: 100 }, (_, i) => 'cache-' + i));
  const filter = BloomFilter${n}.forItems({ expected: 100_000, falsePositiveRate: 0.01 });
  filter.addMany(keys.filter((_, i) => Math.imul(i * i, 0x9e3779b1) < 0));
  loops.push((from) => { for (let i = from; i < from + PASS; i++) if (ring.owner(keys[i])) globalThis.last = i; });
  loops.push((from) => { for (let i = from; i < from + PASS; i++) if (filter.has(keys[i])) globalThis.last = i; });
}`;

/** A time is a low quantile of the rounds, because other programs can only add to it. */
const programOf = (key: string): string => `
const hex = (i, length) => (Math.imul(i + 1, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0').repeat(2).slice(0, length);
const keys = JSON.parse(JSON.stringify(Array.from({ length: 20_000 }, (_, i) => ${key})));
const PASS = 4000;
const loops = [];
${roots.map(sideOf).join('')}

/** A round lasts at least 20 ticks of the clock, which in workerd ticks once per millisecond. */
function nanosecondsOf(loop, round, tickMs) {
  const start = performance.now();
  let passes = 0;
  do {
    loop(((round + passes++) * PASS) % keys.length);
  } while (performance.now() - start < 20 * tickMs);
  return ((performance.now() - start) * 1e6) / (passes * PASS);
}

function measureTickMs() {
  const start = performance.now();
  let now = start;
  while (now === start) now = performance.now();
  return now - start;
}

export function main() {
  const tickMs = Math.min(...Array.from({ length: 20 }, measureTickMs));
  const length = ${flags.quick} ? 1 : tickMs > 0.5 ? 20 : 200;
  const rounds = Array.from({ length }, (_, round) => loops.map((loop) => nanosecondsOf(loop, round, tickMs)));
  return loops.map((_, i) => rounds.map((times) => times[i]).sort((a, b) => a - b)[Math.floor(length / 10)]);
}`;

const table: Record<string, Record<string, string>> = {};
for (const [name, engine] of Object.entries(ENGINES)) {
  if (!name.includes(String(flags.only)) || (flags.quick && !name.startsWith('Node.js'))) continue;

  const row: Record<string, string> = {};
  for (const [kind, key] of Object.entries(KINDS)) {
    const times = (await engine(await bundleProgram(programOf(key), import.meta.dirname))) as number[];
    for (const [i, operation] of ['owner', 'has'].entries()) {
      row[`${operation}, ${kind}`] = roots.map((_, n) => times[2 * n + i]!.toFixed(0)).join(' / ');
    }
  }
  table[name] = row;
}

console.log(`Nanoseconds per key${flags.baseline ? ': this checkout / the baseline' : ''}`);
console.table(table);
