/**
 * Compares each service's closed-loop throughput and processor time with those of other built checkouts, in alternating
 * rounds. Two clusters of the same code can differ by several percent, so the rounds are repeated on new clusters.
 *
 *     npm run bench:throughput -- --baseline FOLDER … [--clusters 3] [--rounds 5] [--callers 256] [SERVICE …]
 *
 * With `--catch-up`, a follower misses a second of calls before each round, and catches up during it.
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { median, ratioSpread, spread } from '@dsys/bench-kit';
import { startMembers, THIS_CHECKOUT } from './members.ts';
import { SERVICES } from './services.ts';

const MIN_RATIO = 0.95;
const WARM_UP_ROUNDS = 3;

type Side = Awaited<ReturnType<typeof startMembers>>;

interface Round {
  readonly perSecond: number;
  /** Processor time of all members per call. */
  readonly cpuUs: number;
}

const { values, positionals } = parseArgs({
  options: {
    baseline: { type: 'string', multiple: true },
    clusters: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '5' },
    callers: { type: 'string', default: '256' },
    'catch-up': { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
if (values.baseline === undefined) throw new Error('Pass --baseline with the folder of a built checkout.');
const checkouts = [THIS_CHECKOUT, ...values.baseline.map((folder) => resolve(folder))];
const callers = Number(values.callers);

for (const service of positionals.length > 0 ? positionals : Object.keys(SERVICES)) {
  const rounds = await measure(service);
  const rates = rounds.map((side) => side.map(({ perSecond }) => perSecond));
  const own = rates[0]!;

  console.log(service);
  for (const [i, side] of rounds.entries()) {
    const figures = `${spread(rates[i]!)} calls/s, ${spread(side.map(({ cpuUs }) => cpuUs))} µs per call`;
    if (i === 0) {
      console.log(`  this checkout: ${figures}`);
      continue;
    }
    console.log(`  ${checkouts[i]}: ${figures}; this checkout runs at ${ratioSpread(own, rates[i]!)}`);
    if (median(own.map((rate, round) => rate / rates[i]![round]!)) < MIN_RATIO) process.exitCode = 1;
  }
}

/** Returns the rounds of each checkout. */
async function measure(service: string): Promise<Round[][]> {
  const rounds = checkouts.map((): Round[] => []);
  for (let cluster = 0; cluster < Number(values.clusters); cluster++) {
    // An idle side is not suspended, because it would then elect another leader.
    const sides = await Promise.all(checkouts.map((checkout) => startMembers(service, checkout)));
    for (let round = 0; round < WARM_UP_ROUNDS; round++) await runRound(sides, round, false);
    for (let round = 0; round < Number(values.rounds); round++) {
      const results = await runRound(sides, round, values['catch-up']);
      for (const [i, result] of results.entries()) rounds[i]!.push(result);
    }
    for (const { close } of sides) await close();
  }
  return rounds;
}

/** Gives each side a second in all. The turns are short and their order rotates, because the machine's speed drifts. */
async function runRound(sides: readonly Side[], round: number, hasCatchUp: boolean): Promise<Round[]> {
  const turns = hasCatchUp ? 1 : 5;
  const totals = sides.map(() => ({ calls: 0, seconds: 0, cpuUs: 0 }));
  for (let step = 0; step < turns * sides.length; step++) {
    const i = (step + round) % sides.length;
    const [side, total] = [sides[i]!, totals[i]!];
    if (hasCatchUp) await leaveFollowerBehind(side);

    const beforeUs = await side.cpuUs();
    const { calls, perSecond } = await side.run('closedLoop', callers, 1 / turns);
    total.calls += calls;
    total.seconds += calls / perSecond;
    total.cpuUs += (await side.cpuUs()) - beforeUs;
  }
  return totals.map(({ calls, seconds, cpuUs }) => ({ perSecond: calls / seconds, cpuUs: cpuUs / calls }));
}

async function leaveFollowerBehind({ run, signalFollower }: Side): Promise<void> {
  signalFollower('SIGSTOP');
  await run('closedLoop', callers, 1);
  signalFollower('SIGCONT');
}
