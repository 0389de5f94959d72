/** Measures the traffic of anti-entropy between two replicas of a million keys, of which a thousand differ. */
import { Bench } from '@dsys/bench-kit';
import { compare } from './anti-entropy.ts';

const bench = new Bench('quorum-anti-entropy', { from: import.meta.url });
const KEYS = bench.isQuick ? 100_000 : 1_000_000;
const rounded = (value: number): number => Number(value.toPrecision(3));

const { sentBytes, allBytes, minutes } = compare(KEYS, KEYS / 1_000);
bench.table(`${KEYS.toLocaleString('en')} keys of 24 bytes, values of 256, of which one in a thousand differs`, [
  {
    'sent, MB': rounded(sentBytes / 1e6),
    'of one replica’s bytes (wanted: at most 2 %)': `${rounded((100 * sentBytes) / allBytes)} %`,
    'after, minutes': rounded(minutes),
  },
]);
bench.end();
