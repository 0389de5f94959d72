/**
 * Measures how long a busy member of `replicate()` keeps its application waiting, and how far its log grows during a
 * snapshot. Each row starts three new processes with the default timeouts, and closed-loop callers in the leader.
 * The loads take turns. A figure is that of the worst member, and the median of the rounds.
 */
import { parseArgs } from 'node:util';
import { median } from '@dsys/bench-kit';
import type { Figures, Job, Load } from './host-delay-process.ts';
import { forkMembers, freeAddresses } from './member-processes.ts';

const { values } = parseArgs({ options: { quick: { type: 'boolean' }, help: { type: 'boolean' } } });
if (values.help) {
  console.log('Options: --quick');
  process.exit(0);
}

const small: Load = {
  machine: 'typed',
  callers: 64,
  bytes: 100,
  costMs: 0,
  snapshotMib: 0,
  seconds: values.quick ? 3 : 5,
};
const LOADS: Readonly<Record<string, Load>> = {
  'no calls': { ...small, callers: 0 },
  'small typed calls': small,
  'typed calls of 2 ms': { ...small, callers: 1_000, costMs: 2 },
  'custom commands of 2 ms': { ...small, machine: 'custom', callers: 1_000, costMs: 2 },
  'during snapshots of 24 MiB': { ...small, machine: 'custom', bytes: 32_000, snapshotMib: 24 },
};

async function measure(load: Load): Promise<Figures[]> {
  const program = new URL('host-delay-process.ts', import.meta.url);
  const { processes, replyOf, close } = await forkMembers(program, { members: await freeAddresses(), load });
  const onAll = (job: Job): Promise<unknown[]> => {
    for (const child of processes) child.send(job);
    return Promise.all(processes.map(replyOf));
  };

  try {
    await Promise.all(processes.map(replyOf));
    await onAll('run');
    return (await onAll('report')) as Figures[];
  } finally {
    await close();
  }
}

const rounds: Record<string, Figures[][]> = {};
for (let round = 0; round < (values.quick ? 1 : 3); round++) {
  for (const [name, load] of Object.entries(LOADS)) (rounds[name] ??= []).push(await measure(load));
}

function rowOf(measured: readonly Figures[][]): Record<string, number> {
  const worst = (figure: keyof Figures): number =>
    Math.round(median(measured.map((members) => Math.max(...members.map((member) => member[figure])))));
  return {
    'calls/s': worst('callsPerSecond'),
    'p99 delay (ms)': worst('p99Ms'),
    'longest (ms)': worst('maxMs'),
    elections: worst('elections'),
    'log (MiB)': worst('logMib'),
  };
}

console.table(Object.fromEntries(Object.entries(rounds).map(([name, measured]) => [name, rowOf(measured)])));
