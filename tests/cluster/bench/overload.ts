/**
 * Offers each service three times its closed-loop capacity, in three processes with 256 MiB heaps.
 *
 *     npm run bench:overload -- [--seconds 30] [SERVICE …]
 */
import { parseArgs } from 'node:util';
import { startMembers, THIS_CHECKOUT } from './members.ts';

const OVERLOAD = 3;
const CALLERS = 256;
const MIN_GOODPUT = 0.8;
const RECOVERY_SECONDS = 5;

const { values, positionals } = parseArgs({
  options: { seconds: { type: 'string', default: '30' } },
  allowPositionals: true,
});

for (const service of positionals.length > 0 ? positionals : ['replicate', 'kv', 'shards', 'quorum']) {
  const { run, close } = await startMembers(service, THIS_CHECKOUT, ['--max-old-space-size=256']);
  const latencyMs = async (): Promise<number> => 1_000 / (await run('closedLoop', 1, 1)).perSecond;
  await run('closedLoop', CALLERS, 4); // Warm-up
  const { perSecond: capacity } = await run('closedLoop', CALLERS, 4);
  const normalMs = await latencyMs();
  const term = await run('term');
  const load = await run('openLoop', OVERLOAD * capacity, Number(values.seconds));
  let laterMs = Number.POSITIVE_INFINITY;
  for (let second = 0; second < RECOVERY_SECONDS && laterMs > 2 * normalMs; second++) laterMs = await latencyMs();
  const elections = (await run('term')) - term;
  await close();

  const problems = [
    load.offered < 0.95 * OVERLOAD * capacity && 'the generator fell behind',
    load.goodput < MIN_GOODPUT * capacity && 'too few calls succeeded',
    elections > 0 && `${elections} elections`,
    load.isLockLost && 'the lock was lost',
    laterMs > 2 * normalMs && 'the latency stayed high',
  ].filter((problem) => problem !== false);
  const share = (perSecond: number): string => `${(perSecond / capacity).toFixed(2)} ×`;
  console.log(`${service}: ${problems.join(', ') || 'ok'}
  capacity ${Math.round(capacity)} calls/s, offered ${share(load.offered)}, successful ${share(load.goodput)}
  errors ${JSON.stringify(load.errors)}, backlog drained in ${load.drainSeconds.toFixed(1)} s
  latency ${normalMs.toFixed(1)} ms before, ${laterMs.toFixed(1)} ms after`);
  if (problems.length > 0) process.exitCode = 1;
}
