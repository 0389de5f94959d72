/**
 * Measures what `replicate()` costs over the `RaftNode` that it is built on. Three processes each run a member of every
 * cluster, with loopback TCP and `fdatasync`. Closed-loop callers inside a member send 256 bytes or an object of six
 * fields. The `connect()` client runs in a follower's process, and calls the leader.
 * The `RaftNode` has no sessions, and its state machine discards the commands.
 */
import type { ChildProcess } from 'node:child_process';
import { Bench, type Contender } from '@dsys/bench-kit';
import { forkMembers, freeAddresses } from './member-processes.ts';
import type { Addresses, Job } from './service-process.ts';

const bench = new Bench('raft-service', { from: import.meta.url });

const addresses: Addresses = {
  'replicate()': await freeAddresses(),
  metered: await freeAddresses(),
  RaftNode: await freeAddresses(),
};
const { processes, replyOf, close } = await forkMembers(new URL('service-process.ts', import.meta.url), addresses);
const [leader, follower] = processes as [ChildProcess, ChildProcess];

const contender = (name: string, child: ChildProcess, job: Job): Contender => ({
  name,
  operations: job.calls,
  run() {
    child.send(job);
    return replyOf(child);
  },
});

const common = { unit: 'calls', rounds: 5, warmup: 1, pids: processes.map(({ pid }) => pid!) };

try {
  await Promise.all(processes.map(replyOf));
  const many = { callers: 64, calls: bench.isQuick ? 640 : 3_200 };
  for (const [argument, atLeast] of [
    ['256 bytes', 0.75],
    ['a small object', 0.6],
  ] as const) {
    const load = { ...many, argument };
    await bench.compare({
      title: `64 callers, ${argument}`,
      ...common,
      operations: many.calls,
      minRoundSeconds: 6,
      contenders: [
        contender('replicate(), leader', leader, { api: 'replicate()', ...load }),
        contender('replicate(), follower', follower, { api: 'replicate()', ...load }),
        contender('connect()', follower, { api: 'connect()', ...load }),
        contender('RaftNode, leader', leader, { api: 'RaftNode', ...load }),
      ],
      baseline: 'RaftNode, leader',
      atLeast,
    });
  }
  await bench.compare({
    title: '64 callers, with an OpenTelemetry meter',
    ...common,
    operations: many.calls,
    minRoundSeconds: 3,
    contenders: [
      contender('with a meter', leader, { api: 'metered', ...many }),
      contender('without', leader, { api: 'replicate()', ...many }),
    ],
    baseline: 'without',
    atLeast: 0.95,
  });
  const one = { callers: 1, calls: 50 };
  await bench.compare({
    title: 'one caller',
    ...common,
    operations: one.calls,
    minRoundSeconds: 2,
    contenders: [
      contender('replicate(), follower', follower, { api: 'replicate()', ...one }),
      contender('replicate(), leader', leader, { api: 'replicate()', ...one }),
      contender('RaftNode, leader', leader, { api: 'RaftNode', ...one }),
    ],
    baseline: 'replicate(), leader',
    atLeast: 0.5,
  });
  bench.end();
} finally {
  await close();
}
