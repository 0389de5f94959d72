/**
 * Measures what an alarm that is not due costs. Three processes each run a member of two services, with loopback TCP and
 * `fdatasync`. The services differ only in the alarm, and take turns under 64 closed-loop callers inside the leader.
 */
import { Bench, type Contender } from '@dsys/bench-kit';
import type { Addresses, Job, Variant } from './alarm-process.ts';
import { forkMembers, freeAddresses } from './member-processes.ts';

const bench = new Bench('raft-alarm', { from: import.meta.url });

const addresses: Addresses = { 'with an alarm': await freeAddresses(), without: await freeAddresses() };
const { processes, replyOf, close } = await forkMembers(new URL('alarm-process.ts', import.meta.url), addresses);
const leader = processes[0]!;
const calls = bench.isQuick ? 640 : 6_400;

const contender = (variant: Variant): Contender => ({
  name: variant,
  run() {
    leader.send({ variant, callers: 64, calls } satisfies Job);
    return replyOf(leader);
  },
});

try {
  await Promise.all(processes.map(replyOf));
  await bench.compare({
    title: '64 callers, 1,000 holds that are not due',
    unit: 'calls',
    operations: calls,
    rounds: 9,
    warmup: 1,
    minRoundSeconds: 4,
    pids: processes.map(({ pid }) => pid!),
    contenders: [contender('with an alarm'), contender('without')],
    baseline: 'without',
    atLeast: 0.98,
  });
} finally {
  await close();
}
bench.end();
