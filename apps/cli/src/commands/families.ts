import type { Command } from 'commander';
import type { Outcome } from '../shared/command.js';
import type { Context } from '../shared/context.js';

/**
 * The commands of one package. It is loaded only when one of them is called, so that no family slows the start of
 * another.
 */
export interface Family {
  readonly name: string;
  /** An earlier name that keeps working, but is hidden from `--help`. */
  readonly deprecatedName?: string;
  /** One line, for `dsys --help`. */
  readonly summary: string;
  load(): Promise<{ addTo(family: Command, context: Context, outcome: Outcome): void }>;
}

/** A new family is a folder beside this file and a line here. */
export const families: readonly Family[] = [
  {
    name: 'ring',
    summary: 'consistent hashing: plan changes, explain keys, compare clients, check balance',
    load: () => import('./ring/ring.js'),
  },
  {
    name: 'wal',
    summary: 'write-ahead logs: show what is in a log, and check that it is sound',
    load: () => import('./wal/wal.js'),
  },
  {
    name: 'raft',
    summary: 'operate clusters: status, members, leadership, backups; look at disks, and recover',
    load: () => import('./raft/raft.js'),
  },
  {
    name: 'paxos',
    summary: 'operate nodes of Paxos: decisions, logs with their members and backups, registers; look at disks',
    load: () => import('./paxos/paxos.js'),
  },
  {
    name: 'pbft',
    summary: 'operate ledgers of organisations that need not trust each other: keys, status, disks',
    load: () => import('./pbft/pbft.js'),
  },
  {
    name: 'quorum',
    summary: 'operate stores that stay available: status, nodes that join and leave, disks',
    load: () => import('./quorum/quorum.js'),
  },
  {
    name: 'distinct',
    summary: 'count different lines in 12 kB of memory, also of several machines together',
    load: () => import('./distinct/distinct.js'),
  },
  {
    name: 'top',
    summary: 'list the most frequent lines in bounded memory, also of several machines together',
    load: () => import('./top/top.js'),
  },
  {
    name: 'bloom',
    summary: 'Bloom filters of lines: build one, and print the lines that are in it, or are not',
    load: () => import('./bloom/bloom.js'),
  },
  {
    name: 'explain',
    summary: 'describe a file with a sketch of @dsys, Redis, Parquet, DataSketches, PostgreSQL or Guava',
    load: () => import('./explain/explain.js'),
  },
  {
    name: 'check',
    summary: 'check whether histories of clients are linearizable, and explain why not',
    load: () => import('./check/check.js'),
  },
  {
    name: 'trace',
    deprecatedName: 'run',
    summary: 'show the events of a saved simulation run, as text or as a drawing',
    load: () => import('./run/run.js'),
  },
];
