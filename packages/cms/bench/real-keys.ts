/** Compares updates with npm `count-min-sketch` on UUIDs, URLs and other keys. Both have 2,719 × 7 counters. */
import { Bench, compareOnRealKeys } from '@dsys/bench-kit';
import { CountMinSketch } from '@dsys/cms';
// @ts-expect-error It has no types.
import createPeer from 'count-min-sketch';

const bench = new Bench('cms-keys', { peers: ['count-min-sketch'], from: import.meta.url });
const errors = { epsilon: 0.001, delta: 0.001 };
const ours = CountMinSketch.forError(errors);
const peer = createPeer(errors.epsilon, errors.delta);

await compareOnRealKeys(bench, {
  add: () => ({ CountMinSketch: (key) => ours.add(key), 'npm count-min-sketch': (key) => peer.update(key, 1) }),
});
bench.end();
