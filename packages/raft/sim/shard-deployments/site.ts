/** The machines of one run, and what the operator and the invariants remember across crashes. */
import { chance, pick } from '@dsys/core';
import type { ServiceRun } from '@dsys/sim';
import type { Registry } from '../../../core/src/replicated/registry.js';
import type { ServiceHealth } from '../../../core/src/service/protocol.js';
import type { Build } from './builds.js';

/** The machines of each shard. Those that a run does not use as members are callers. */
export const SHARDS: readonly (readonly string[])[] = [
  ['a1', 'a2', 'a3'],
  ['b1', 'b2', 'b3'],
];
export const CALLER = 'caller';
/** One key of each shard that the workload does not use. */
export const PROBES: readonly string[] = ['hal', 'eve'];

export const STEPS = ['the start', 'a report', 'the vote', 'the commit', 'an abort'] as const;
export type Step = (typeof STEPS)[number];

export const INVARIANTS = {
  serving: 'no member serves a state that it knows to be wrong',
  exclusion: 'no member with correct code is excluded',
  activation: 'no shard migrates unless all can',
} as const;

export const CASES = {
  outvoted: 'a member with an edited command is outvoted',
  refused: 'an excluded member refuses a query',
  repaired: 'an outvoted member serves again',
  differs: 'a migration differs between members',
  throws: 'a migration throws on late data',
  replayed: 'an edited migration is replayed',
  rolledBack: 'all shards are rolled back after a failed migration',
  automatic: 'all shards migrate automatically',
  manual: 'all shards migrate on request',
  locked: 'an attempt starts while a key is locked',
  released: 'a shard that has voted learns of an abort',
  expired: 'an attempt ends for a missing report',
} as const;

export const crashAfter = (step: Step, shard: number): string => `a member of shard ${shard} crashes after ${step}`;

/** A member that has started. */
export interface Running {
  readonly build: Build;
  registry(): Registry;
  health(): ServiceHealth;
}

export class Site {
  readonly run: ServiceRun;
  readonly activation: 'automatic' | 'manual';
  readonly fault: 'edit' | 'none' | 'differs' | 'throws';
  readonly shards: readonly (readonly string[])[];
  /** The only member that ever runs faulty code. */
  readonly canary: string;
  /** A member restarts when its build changes. */
  readonly builds: Map<string, Build>;
  /** The members whose rollback was refused. They run the new build until their shard has learned the decision. */
  readonly refused: Set<string> = new Set();
  readonly running: Map<string, Running> = new Map();
  /** The member that keeps calling `activate()`, if any. */
  activator: string | null = null;
  /** False for as long as the migration must fail on some shard. */
  mayMigrate = false;
  /** Whether the canary has applied reports that outvote it. */
  isOutvoted = false;
  /** Whether the canary has run faulty code on its real state, and not just in a dry run. */
  mayBeExcluded = false;
  /** The step after which the next member to reach it crashes, alone or with its whole shard. */
  crash: { readonly step: Step; readonly shard: number } | null;

  constructor(run: ServiceRun) {
    const { random } = run;
    this.run = run;
    this.activation = pick(random, ['automatic', 'manual'] as const);
    this.fault = pick(random, ['edit', 'none', 'differs', 'throws'] as const);
    const faulty = pick(random, [0, 1]);
    // A run's cost grows with its members, so a shard mostly has only one, unless the fault needs a majority.
    const needsMajority = (shard: number): boolean => shard === faulty && ['edit', 'differs'].includes(this.fault);
    this.shards = SHARDS.map((ids, shard) => (needsMajority(shard) || chance(random, 0.2) ? ids : ids.slice(0, 1)));
    this.canary = pick(random, this.shards[faulty]!);
    this.builds = new Map(this.shards.flat().map((id) => [id, 'old']));
    this.crash = { step: pick(random, STEPS), shard: pick(random, [0, 1]) };
  }
}

export const shardOfMember = (id: string): number => SHARDS.findIndex((ids) => ids.includes(id));
