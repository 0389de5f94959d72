/**
 * Runs the migration of an attempt on a copy of the state. The activation installs the result of the member's dry run. A
 * member that has none, such as one that replays its log, repeats the run and compares the checksums.
 */
import { seededRandom, split, unit } from '@dsys/codec/random';
import type { CommandRunner } from '../command-runner.ts';
import { messageOf } from '../errors.ts';
import { TRANSACTIONS_LEVEL } from '../format-level.ts';
import type { Registry } from '../registry.ts';
import type { Attempt } from './attempt-format.ts';
import { type HeapGuard, type MigrationContext, migrateCopy } from './migration-steps.ts';

export function migrationContext(now: number, seed: number, clusterId: string): MigrationContext {
  // The label separates the numbers from those of the command whose index equals the seed.
  const generator = split(seededRandom(seed), `migration ${clusterId}`);
  return Object.freeze({ now, random: () => unit(generator) });
}

interface Result {
  /** The new state, or a shard's new values. */
  readonly value: unknown;
  readonly checksum: string;
}

export class Migrator {
  private readonly runner: CommandRunner;
  private kept: Result | null = null;

  constructor(runner: CommandRunner) {
    this.runner = runner;
  }

  /** Runs the registry's attempt, keeps the result, and returns its checksum. It rejects if the migration loses data. */
  async dryRun(registry: Registry, heapGuard?: HeapGuard): Promise<string> {
    this.discard();
    this.kept = await this.run(registry, true, heapGuard);
    return this.kept.checksum;
  }

  /** Frees the result of the latest dry run. */
  discard(): void {
    this.kept = null;
  }

  /**
   * Returns the state after an activation, and the reason why it is wrong if it is.
   *
   * @param registry - The registry before the activation.
   * @param checksum - The result that the members agreed on.
   * @throws StartupFailed if this member lacks the migration.
   */
  async activate(
    registry: Registry,
    checksum: string,
    logIndex: number,
  ): Promise<{ readonly state: unknown; readonly divergence: string | null }> {
    const { runner, kept } = this;
    const { target } = registry.migrations.attempt!;
    for (const { stateVersion } of [registry.releases!.active, target]) runner.handlersAt(stateVersion, logIndex);

    const describe = (problem: string): string =>
      `On this member, the migration to state version ${target.stateVersion} ${problem}. It was edited, or is not deterministic.`;
    this.discard();

    try {
      const result = kept?.checksum === checksum ? kept : await this.run(registry, false);
      return {
        state: runner.handlers.shard?.withValues(runner.state, result.value) ?? result.value,
        divergence: result.checksum === checksum ? null : describe('gave another result than the one in the log'),
      };
    } catch (error) {
      return { state: runner.state, divergence: describe(`failed: ${messageOf(error)}`) };
    }
  }

  private async run(registry: Registry, isChecked: boolean, heapGuard?: HeapGuard): Promise<Result> {
    const { clusterId, formatLevel, releases, migrations } = registry;
    const { number, now, round, target } = migrations.attempt as Attempt;
    const value = await migrateCopy(this.runner, {
      from: releases!.active.stateVersion,
      to: target.stateVersion,
      context: migrationContext(now, number, clusterId),
      isChecked,
      copiesResults: formatLevel >= TRANSACTIONS_LEVEL,
      heapGuard,
    });

    // A shard's vote can outlast a rise of the format level. Its values are encoded, so they share no objects.
    const { serializer } = this.runner;
    const checksum = round === null ? serializer.checksumOf(value, formatLevel) : serializer.checksumOfTree(value);
    return { value, checksum: await checksum };
  }
}
