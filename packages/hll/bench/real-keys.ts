/** Compares insertions of UUIDs, URLs and other keys with the fastest npm sketches. Each has 16,384 registers. */
import { Bench, compareOnRealKeys } from '@dsys/bench-kit';
import { HyperLogLog } from '@dsys/hll';
// @ts-expect-error It has no types.
import createLite from 'hyperloglog-lite';
// @ts-expect-error It has no types.
import streamcount from 'streamcount';

const bench = new Bench('hll-keys', { peers: ['streamcount', 'hyperloglog-lite'], from: import.meta.url });
const ours = HyperLogLog.create({ precision: 14 });
// It takes a standard error, and 1.04 / √16,384 is 0.008125.
const peer = new streamcount.HyperLogLog(0.0082);
const lite = createLite(14);

await compareOnRealKeys(bench, {
  add: () => ({
    HyperLogLog: (key) => ours.add(key),
    'npm streamcount': (key) => peer.add(key),
    'npm hyperloglog-lite': (key) => lite.add(createLite.hash(key)),
  }),
});
bench.end();
