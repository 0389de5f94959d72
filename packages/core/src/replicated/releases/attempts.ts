/**
 * The rules of a migration from format level 5. They depend only on the log, and never on the application's state.
 *
 *     startAttempt ──► reportDryRun, by each member ──► all equal ──► activated, if the cluster decides alone
 *                        │                                  └───────► voted ──► commitAttempt or abortAttempt
 *                        └─► an error, a difference, expireAttempt, abortAttempt or a new epoch ──► aborted
 *
 * Guarantee: a migration is activated only if every member got the same result from the same input. The first entry fixes
 * the time and the seed. A change of members or code begins a new epoch, and so does a call that could change the input.
 * A shard refuses such calls instead, and its vote outlasts every epoch; see `shards/migration.ts`.
 */
import { assert } from '@dsys/codec';
import type { Registry } from '../registry.ts';
import { deploymentOf, isPermitted, pendingVersions, withReleases } from './activation.ts';
import {
  ATTEMPTS_LEVEL,
  type Attempt,
  type AttemptCommand,
  type DryRunReport,
  type Migrations,
  NO_MIGRATIONS,
} from './attempt-format.ts';
import type { Deployment, Versions } from './format.ts';

export const DIFFERENT_RESULTS = 'the members got different results';

/** Returns the reports that have a checksum, if those differ. Another attempt with the same code would be pointless. */
export function differingReports({ migrations }: Registry): DryRunReport[] {
  const passed = migrations.reports.filter(({ checksum }) => checksum !== null);
  return passed.some(({ checksum }) => checksum !== passed[0]!.checksum) ? passed : [];
}

/** Returns the versions that an attempt could activate, with or without an operator's permission, or null. */
export function readyMigration(registry: Registry): Versions | null {
  if (registry.formatLevel < ATTEMPTS_LEVEL || differingReports(registry).length > 0) return null;
  const { active, deployments } = registry.releases!;
  const pending = deployments.every(({ dryRun }) => dryRun === 'passed') ? pendingVersions(registry) : null;
  return pending !== null && pending.stateVersion > active.stateVersion ? pending : null;
}

/** What the other shards need to know about a shard's migration. */
export interface MigrationStatus {
  /** The state version of `readyMigration`, or 0. */
  readonly readyVersion: number;
  readonly isPermitted: boolean;
  readonly isRequested: boolean;
  readonly failure: string | null;
  readonly round: string | null;
  readonly hasVoted: boolean;
}

/** Returns undefined below format level 5. */
export function migrationStatus(registry: Registry): MigrationStatus | undefined {
  if (registry.formatLevel < ATTEMPTS_LEVEL) return undefined;

  const releases = registry.releases!;
  const { round = null, vote = null } = registry.migrations.attempt ?? {};
  const failed = releases.deployments.find(({ dryRun }) => dryRun === 'failed');
  return {
    readyVersion: readyMigration(registry)?.stateVersion ?? 0,
    isPermitted: isPermitted(releases),
    isRequested: releases.isRequested,
    failure: failed?.error ?? (differingReports(registry).length > 0 ? DIFFERENT_RESULTS : null),
    round,
    hasVoted: vote !== null,
  };
}

/** Applies a command. If it has an epoch, that is the current one. */
export function applyAttemptCommand(registry: Registry, command: AttemptCommand): Registry {
  const { attempt, reports } = registry.migrations;
  if (command.type === 'startAttempt') {
    const target = readyMigration(registry);
    if (attempt !== null || target === null) return registry;
    const started = { number: registry.epoch + 1, now: command.now, target, round: command.round, vote: null };
    return inNextEpoch(registry, { ...NO_MIGRATIONS, attempt: started });
  }

  if (command.type === 'rejectActivation') {
    return inNextEpoch(withReleases(registry, { isRequested: false }), { rejection: command.rejection });
  }
  if (attempt?.number !== command.attempt) return registry;

  switch (command.type) {
    case 'reportDryRun': {
      const { id, checksum, error } = command;
      if (attempt.vote !== null || !missingReports(registry).includes(id)) return registry;
      const reported = withMigrations(registry, { reports: [...reports, { id, checksum, error }] });
      if (missingReports(reported).length > 0) return reported;
      if (hasFailed(reported)) return aborted(reported, []);
      if (attempt.round === null) return activated(reported, attempt);
      // The new epoch cancels a `deploy` entry whose member has not compared its code with the vote.
      return inNextEpoch(reported, { attempt: { ...attempt, vote: checksum } });
    }
    case 'expireAttempt':
      return attempt.vote === null ? aborted(registry, missingReports(registry)) : registry;
    case 'commitAttempt':
      assert(attempt.vote === command.checksum, 'a shard commits only the result that it has voted for');
      return activated(registry, attempt);
    case 'abortAttempt':
      return aborted(registry, []);
  }
}

/** Returns the members that have not reported their dry run of the current attempt. */
export const missingReports = ({ releases, migrations }: Registry): string[] =>
  releases!.deployments.map(({ id }) => id).filter((id) => migrations.reports.every((report) => report.id !== id));

/** Follows every change of the registry. */
export function settleAttempt(registry: Registry): Registry {
  const { attempt, reports } = registry.migrations;
  const isOutdated = attempt?.vote === null && attempt.number !== registry.epoch;
  return withMigrations(registry, {
    attempt: isOutdated ? null : attempt,
    reports: isOutdated ? [] : reports.filter(({ id }) => deploymentOf(registry, id) !== undefined),
  });
}

const hasFailed = (registry: Registry): boolean =>
  registry.migrations.reports.some(({ checksum }) => checksum === null) || differingReports(registry).length > 0;

/** @param silent - The members that must publish again first, so that one that is down delays the writes only once. */
function aborted(registry: Registry, silent: readonly string[]): Registry {
  const { deployments, isRequested } = registry.releases!;
  const withOutcome = (each: Deployment): Deployment => {
    const report = registry.migrations.reports.find(({ id }) => id === each.id);
    if (report?.checksum === null) return { ...each, dryRun: 'failed', error: report.error };
    return silent.includes(each.id) ? { ...each, dryRun: 'requested' } : each;
  };
  const changes = { deployments: deployments.map(withOutcome), isRequested: isRequested && !hasFailed(registry) };
  return inNextEpoch(withReleases(registry, changes), { attempt: null });
}

function activated(registry: Registry, { target }: Attempt): Registry {
  // A member that restarted after the vote may have published a failure, which no longer matters.
  const deployments = registry.releases!.deployments.map((each) => ({ ...each, dryRun: 'passed' as const, error: '' }));
  return inNextEpoch(withReleases(registry, { active: target, deployments }), NO_MIGRATIONS);
}

const withMigrations = (registry: Registry, changes: Partial<Migrations>): Registry => ({
  ...registry,
  migrations: { ...registry.migrations, ...changes },
});

const inNextEpoch = (registry: Registry, changes: Partial<Migrations>): Registry => ({
  ...withMigrations(registry, changes),
  epoch: registry.epoch + 1,
});
