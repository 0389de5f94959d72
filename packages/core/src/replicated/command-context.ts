import { type Random, seededRandom, split, unit } from '@dsys/codec/random';
import { TEMPORAL_LEVEL } from '../values/temporal.ts';
import { TIME_ZONE_LEVEL, TRANSACTIONS_LEVEL } from './format-level.ts';
import type { Registry } from './registry.ts';
import type { Dispatch } from './releases/dispatch.ts';
import type { CommandContext, Release } from './types.ts';

/** The `this` of a command. */
export class Context implements CommandContext {
  readonly index: number;
  readonly now: number;
  readonly clockEpoch: number;
  readonly release: Release;
  /** It changes when the cluster is restored from a backup. */
  readonly clusterId: string;
  /** Whether a migration follows as soon as the definition's `CAN_MIGRATE` function allows it. */
  readonly isMigrationPending: boolean;
  /** Whether a migration attempt is in progress. */
  readonly isMigrating: boolean;
  /** Whether the rules of transactions apply. A shard needs it, because it applies them itself. */
  readonly isTransactional: boolean;
  readonly requiresTimeZone: boolean;
  /** Whether a shard's values may be Temporal values. */
  readonly hasTemporal: boolean;
  /** A built-in command sets it to make `this.index` skip this many values. */
  declare skippedIndexes?: number;
  declare shardDigest?: number;
  private generator: Random | undefined;

  constructor(index: number, now: number, registry: Registry, dispatch: Dispatch) {
    const { clusterId, clockEpoch, migrations, formatLevel } = registry;
    this.index = index;
    this.now = now;
    this.clockEpoch = clockEpoch;
    this.release = dispatch.release;
    this.isMigrationPending = dispatch.isMigrationDue;
    this.isMigrating = migrations.attempt !== null;
    this.isTransactional = formatLevel >= TRANSACTIONS_LEVEL;
    this.requiresTimeZone = formatLevel >= TIME_ZONE_LEVEL;
    this.hasTemporal = formatLevel >= TEMPORAL_LEVEL;
    this.clusterId = clusterId;
  }

  random(): number {
    this.generator ??= split(seededRandom(this.index), this.clusterId);
    return unit(this.generator);
  }
}
