/** The store's metrics. All are read on collection. */
import type { MetricSet } from '@dsys/core/service/internal';
import type { KvStatus } from '../kv-member.ts';

type Gauge = readonly [name: string, unit: string, description: string, read: (status: KvStatus) => number];

const GAUGES: readonly Gauge[] = [
  ['revision', '{revision}', 'The latest revision.', (s) => s.revision],
  ['compaction.revision', '{revision}', 'The oldest revision that can be read.', (s) => s.compactRevision],
  ['keys', '{key}', 'Number of keys.', (s) => s.keys],
  ['leases', '{lease}', 'Number of leases.', (s) => s.leases],
  ['watches', '{watch}', 'Open watches on this member.', (s) => s.watches],
  ['size', 'By', 'Size of the keys, their history and the leases.', (s) => s.usedBytes],
  ['history.size', 'By', 'The part of the size that compaction can free.', (s) => s.historyBytes],
  ['quota', 'By', 'The limit of the size.', (s) => s.quotaBytes],
  ['full', '{state}', '1 while the quota refuses writes.', (s) => Number(s.isFull)],
  ['has_leader', '{state}', '1 while this member knows a leader.', (s) => Number(s.leader !== null)],
  ['is_leader', '{state}', '1 while this member is the leader.', (s) => Number(s.role === 'leader')],
];

export function observeStore(metrics: MetricSet, status: () => KvStatus): void {
  for (const [name, unit, description, read] of GAUGES) {
    metrics.observe('gauge', { name: `dsys.kv.${name}`, unit, description }, (put) => put(read(status())));
  }
}

/** Counts the writes that this member submits to the log. A write that the store refuses has not failed in this sense. */
export class ProposalCounts {
  private pending = 0;
  private failed = 0;

  /** Returns `applied`, which stands for this number of writes. */
  count<T>(applied: Promise<T>, writes = 1): Promise<T> {
    this.pending += writes;
    applied.then(
      () => (this.pending -= writes),
      () => {
        this.pending -= writes;
        this.failed += writes;
      },
    );
    return applied;
  }

  observe(metrics: MetricSet): void {
    const unit = '{write}';
    metrics.observe(
      'gauge',
      { name: 'dsys.kv.proposals.pending', unit, description: 'Writes that wait to be committed and applied.' },
      (put) => put(this.pending),
    );
    metrics.observe(
      'counter',
      { name: 'dsys.kv.proposals.failed', unit, description: 'Writes that timed out or were cancelled.' },
      (put) => put(this.failed),
    );
  }
}
