import type { Command } from 'commander';
import type { Outcome } from '../shared/command.ts';
import type { Context } from '../shared/context.ts';

/**
 * The subcommands for one package. A family is loaded on demand, so it does not slow down the startup of the others.
 */
export interface Family {
  readonly name: string;
  /** One line, for `dsys --help`. */
  readonly summary: string;
  load(): Promise<{ addTo(family: Command, context: Context, outcome: Outcome): void }>;
}

/** To add a family, create a folder next to this file and add an entry here. */
export const families: readonly Family[] = [
  {
    name: 'ring',
    summary: 'consistent hashing: plan changes, explain keys, compare clients, check balance',
    load: () => import('./ring/ring.ts'),
  },
  {
    name: 'wal',
    summary: 'write-ahead logs: inspect and verify',
    load: () => import('./wal/wal.ts'),
  },
  {
    name: 'kv',
    summary: 'key-value stores with etcd’s v3 API: run members, read, write, watch, back up',
    load: () => import('./kv/kv.ts'),
  },
  {
    name: 'raft',
    summary: 'Raft clusters: status, membership, leadership transfer, backup and recovery',
    load: () => import('./raft/raft.ts'),
  },
  {
    name: 'paxos',
    summary: 'Paxos, Multi-Paxos and CASPaxos: status, membership, backup and disk inspection',
    load: () => import('./paxos/paxos.ts'),
  },
  {
    name: 'pbft',
    summary: 'PBFT clusters: keys, status, reconfiguration, backups and disk inspection',
    load: () => import('./pbft/pbft.ts'),
  },
  {
    name: 'quorum',
    summary: 'Dynamo-style quorum stores: status, membership, backup and disk inspection',
    load: () => import('./quorum/quorum.ts'),
  },
  {
    name: 'distinct',
    summary: 'count distinct lines in 12 kB of memory (HyperLogLog)',
    load: () => import('./distinct/distinct.ts'),
  },
  {
    name: 'top',
    summary: 'list the most frequent lines in bounded memory (SpaceSaving)',
    load: () => import('./top/top.ts'),
  },
  {
    name: 'bloom',
    summary: 'Bloom filters: build one from lines, or filter lines with one',
    load: () => import('./bloom/bloom.ts'),
  },
  {
    name: 'explain',
    summary: 'describe a sketch from @dsys, Redis, Parquet, DataSketches, PostgreSQL or Guava',
    load: () => import('./explain/explain.ts'),
  },
  {
    name: 'check',
    summary: 'check client histories for linearizability, and show counterexamples',
    load: () => import('./check/check.ts'),
  },
  {
    name: 'trace',
    summary: 'show the events of a saved simulation run, as text or as a drawing',
    load: () => import('./run/run.ts'),
  },
];
