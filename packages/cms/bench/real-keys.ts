/** Compares updates of a service's keys, and a cold start, with npm `count-min-sketch`. Both have 2,719 × 7 counters. */
import { Bench, compareColdStart, compareOnRealKeys } from '@dsys/bench-kit';
import type * as cms from '@dsys/cms';
// @ts-expect-error It has no types.
import createPeer from 'count-min-sketch';

const bench = new Bench('cms-keys', { peers: ['count-min-sketch'], from: import.meta.url });
const errors = { epsilon: 0.001, delta: 0.001 };

await compareOnRealKeys<typeof cms>(bench, 'cms', {
  add: {
    create: ({ CountMinSketch }) => CountMinSketch.forError(errors),
    call: 'it.add(key)',
    peers: {
      'count-min-sketch': { create: () => createPeer(errors.epsilon, errors.delta), call: 'it.update(key, 1)' },
    },
  },
});

compareColdStart(bench, 'cms', {
  calls: `const it = library.CountMinSketch.forError(${JSON.stringify(errors)}); it.add('user:42'); it.estimate('user:42')`,
  peers: [
    {
      name: 'count-min-sketch',
      calls: `const it = library.default(${errors.epsilon}, ${errors.delta}); it.update('user:42', 1); it.query('user:42')`,
    },
  ],
  from: import.meta.url,
});
bench.end();
