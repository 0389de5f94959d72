/**
 * Compares the closed-loop throughput of each service with that of another built checkout, in alternating rounds.
 *
 *     npm run bench:throughput -- --baseline FOLDER [--rounds 9] [--callers 256] [SERVICE …]
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '@dsys/bench-kit';
import { startMembers, THIS_CHECKOUT } from './members.js';
import { SERVICES } from './services.js';

const MIN_RATIO = 0.95;

const { values, positionals } = parseArgs({
  options: {
    baseline: { type: 'string' },
    rounds: { type: 'string', default: '9' },
    callers: { type: 'string', default: '256' },
  },
  allowPositionals: true,
});
if (values.baseline === undefined) throw new Error('Pass --baseline with the folder of a built checkout.');
const callers = Number(values.callers);

for (const service of positionals.length > 0 ? positionals : Object.keys(SERVICES)) {
  // The idle side is not suspended, because it would then elect another leader.
  const sides = await Promise.all(
    [THIS_CHECKOUT, resolve(values.baseline)].map(async (checkout) => ({
      ...(await startMembers(service, checkout)),
      rates: [] as number[],
    })),
  );
  for (const { run } of sides) await run('closedLoop', callers, 3); // Warm-up
  for (let round = 0; round < Number(values.rounds); round++)
    for (const { run, rates } of sides) rates.push((await run('closedLoop', callers, 1)).perSecond);
  for (const { close } of sides) await close();
  const [own, baseline] = sides.map(({ rates }) => rates) as [number[], number[]];
  const ratios = own.map((rate, round) => rate / baseline[round]!);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  console.log(`${service}: ${Math.round(median(own))} calls/s, ${median(ratios).toFixed(2)} × the baseline (${range})`);
  if (median(ratios) < MIN_RATIO) process.exitCode = 1;
}
