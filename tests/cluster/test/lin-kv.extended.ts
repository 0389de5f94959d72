import type { HistoryEvent } from '@dsys/check';
import { test } from 'vitest';
import { judge } from '../src/index.ts';
import { runLinKv } from './lin-kv.ts';

// Run concurrently, because the runs mostly wait.
test.concurrent.for(['raft', 'multi-paxos', 'caspaxos'] as const)(
  'lin-kv with %s stays linearizable and recovers after a kill, a one-way cut and a lossy network',
  async (protocol, { expect }) => {
    const { verdict, history } = await runLinKv({
      protocol,
      nodes: 3,
      seed: 1,
      values: 'unique',
      faults: ['kill', 'one way', 'bad network'],
    });
    expect(verdict.verdict).toBe('ok');
    // Verify that the checker rejects this history once it reads a value that was never written.
    const read = history.findIndex(({ type, f, value }) => type === 'ok' && f === 'read' && value !== null);
    const spoilt: HistoryEvent[] = history.map((event, i) => (i === read ? { ...event, value: -1 } : event));
    expect(judge(spoilt).verdict).toBe('illegal');
  },
);
