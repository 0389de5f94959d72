/** The machines of one run, and what the operator and the invariants remember across crashes. */
import { chance, pick } from '@dsys/core';
import { Repairs } from '@dsys/scenario-kit/life-cycle';
import type { ServiceRun } from '@dsys/sim';
import type { ServiceHealth } from '../../../core/src/driver/telemetry/health.ts';
import type { Registry } from '../../../core/src/replicated/registry.ts';
import type { ShardState } from '../../../core/src/replicated/shards/state.ts';
import { readValues } from '../../../core/src/replicated/shards/store.ts';
import { decodeValue } from '../../../core/src/values/values.ts';
import type { Build } from './builds.ts';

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
  exclusion: 'no member with correct code is excluded, unless a wrong state was copied or chosen',
  repair: 'no copy replaces a correct state, and all members end with the chosen one',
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
  throwsWhileHeld: 'a command changes a value and throws at level 7',
  throwsAfterRise: 'a command changes a value and throws at the newest level',
  risen: 'the format level rises when the last member allows it',
} as const;

export const crashAfter = (step: Step, shard: number): string => `a member of shard ${shard} crashes after ${step}`;

/** A member that has started. */
export interface Running {
  readonly build: Build;
  readonly isHeld: boolean;
  registry(): Registry;
  health(): ServiceHealth;
}

export class Site {
  readonly run: ServiceRun;
  readonly activation: 'automatic' | 'manual';
  readonly fault: 'edit' | 'unchecked edit' | 'none' | 'differs' | 'throws';
  readonly shards: readonly (readonly string[])[];
  /** The only member that ever runs faulty code. */
  readonly canary: string;
  /** A member restarts when its build changes. */
  readonly builds: Map<string, Build>;
  /** The members that hold the format level at 7. A member restarts when it is removed. */
  readonly held: Set<string>;
  /** If so, the members act like those of an older release, which also serve below today's floor. */
  readonly beganHeld: boolean;
  /** Whether all members have reached the newest format level. */
  hasRisen = false;
  /** The members whose rollback was refused. They run the new build until their shard has learned the decision. */
  readonly refused: Set<string> = new Set();
  /** The build of each member's latest process, which may still be starting. */
  readonly started: Map<string, Build> = new Map();
  readonly running: Map<string, Running> = new Map();
  readonly repairs: Repairs<ShardState>;
  /** The findings of `repairs`, which wait for a running process to report them. */
  readonly notes: [what: string, value: string][] = [];
  /** The member that is kept down, if any, until the canary leads and has a wrong snapshot. */
  absent: string | null = null;
  hasWrongSnapshot = false;
  /** The member through which the operator requests a repair next, if any. */
  repairer: string | null = null;
  remainingRepairCrashes = 2;
  /** The member that keeps calling `activate()`, if any. */
  activator: string | null = null;
  /** False for as long as the migration must fail on some shard. */
  mayMigrate = false;
  /** The members that have applied reports that outvote them. */
  readonly outvoted: Set<string> = new Set();
  /** Whether the canary has run faulty code on its real state, and not just in a dry run. */
  mayBeExcluded = false;
  /** The step after which the next member to reach it crashes, alone or with its whole shard. */
  crash: { readonly step: Step; readonly shard: number } | null;

  constructor(run: ServiceRun) {
    const { random } = run;
    this.run = run;
    this.activation = pick(random, ['automatic', 'manual'] as const);
    this.fault = pick(random, ['edit', 'unchecked edit', 'unchecked edit', 'none', 'differs', 'throws'] as const);
    const faulty = pick(random, [0, 1]);
    // A run's cost grows with its members, so a shard mostly has only one, unless the fault needs a majority.
    const needsMajority = (shard: number): boolean => shard === faulty && !['none', 'throws'].includes(this.fault);
    this.shards = SHARDS.map((ids, shard) => (needsMajority(shard) || chance(random, 0.2) ? ids : ids.slice(0, 1)));
    this.canary = pick(random, this.shards[faulty]!);
    this.builds = new Map(this.shards.flat().map((id) => [id, 'old']));
    this.held = new Set(chance(random, 0.3) ? this.shards.flat() : []);
    this.beganHeld = this.held.size > 0;
    this.crash = { step: pick(random, STEPS), shard: pick(random, [0, 1]) };
    const noting = (what: string) => (value: string) => void this.notes.push([what, value]);
    const checks = { covered: noting('covered'), violated: noting(INVARIANTS.repair) };
    this.repairs = new Repairs(checks, random, (state) => this.faultIn(state));
  }

  private faultIn(state: ShardState): string {
    const [, value] = readValues(state, [PROBES[state.shard]!])[0]!;
    if (value === null || !(decodeValue(value) as { isWrong: boolean }).isWrong) return '';
    return this.mayMigrate ? 'a wrong migration' : this.canary;
  }
}

export const shardOfMember = (id: string): number => SHARDS.findIndex((ids) => ids.includes(id));
