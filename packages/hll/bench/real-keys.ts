/** Compares insertions of a service's keys, and a cold start, with the fastest npm sketches. Each has 16,384 registers. */
import { Bench, compareColdStart, compareOnRealKeys } from '@dsys/bench-kit';
import type * as hll from '@dsys/hll';
// @ts-expect-error It has no types.
import createLite from 'hyperloglog-lite';
// @ts-expect-error It has no types.
import streamcount from 'streamcount';

const bench = new Bench('hll-keys', { peers: ['streamcount', 'hyperloglog-lite'], from: import.meta.url });
/** `streamcount` takes a standard error, and 1.04 / √16,384 is 0.008125. */
const ERROR = 0.0082;

await compareOnRealKeys<typeof hll>(bench, 'hll', {
  add: {
    create: ({ HyperLogLog }) => HyperLogLog.create({ precision: 14 }),
    call: 'it.add(key)',
    peers: {
      streamcount: { create: () => new streamcount.HyperLogLog(ERROR), call: 'it.add(key)' },
      'hyperloglog-lite': {
        create: () => ({ sketch: createLite(14), hash: createLite.hash }),
        call: 'it.sketch.add(it.hash(key))',
      },
    },
  },
});

compareColdStart(bench, 'hll', {
  calls: "const it = library.HyperLogLog.create({ precision: 14 }); it.add('user:42'); it.estimate()",
  peers: [
    {
      name: 'streamcount',
      calls: `const it = new library.default.HyperLogLog(${ERROR}); it.add('user:42'); it.count()`,
    },
  ],
  from: import.meta.url,
});
bench.end();
