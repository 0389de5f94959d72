/**
 * Decides which versions a cluster runs. Like the rest of the registry, this is a function of the log.
 *
 * Each member publishes its code with `deploy`. Versions that all members have are *pending*. They are activated by the
 * entry that removes the last obstacle: the last `deploy`, the removal of a member, or an operator's request. If the state
 * version changes, an attempt activates them instead (`attempts.ts`), or below format level 5 the leader's `migrate` entry.
 *
 * Active versions never fall, because `newestCommon` starts from them. Every deployment implements them: a member checks
 * that before it publishes, and an activation in between starts a new epoch, which cancels the publication.
 *
 * `docs/decisions/0085-releases.md` has the reasons.
 */

import type { NodeId } from '@dsys/transport';
import { FULL_VALUES_LEVEL } from '../../values/value-format.ts';
import type { Registry } from '../registry.ts';
import { ATTEMPTS_LEVEL, NO_MIGRATIONS } from './attempt-format.ts';
import {
  type Deployment,
  MAX_PATHS,
  RELEASES_LEVEL,
  type ReleaseCommand,
  type Releases,
  type Versions,
} from './format.ts';
import { isNewer, manifestFor, newestCommon } from './versions.ts';

export const releasesAt = (active: Versions): Releases => ({ active, deployments: [], isRequested: false });

/** Below format level 3, the cluster runs the highest version that all members have published, even if that has decreased. */
export function activeVersions({ releases, members }: Registry): Versions {
  if (releases !== null) return releases.active;
  const published = members.flatMap(({ commands }) =>
    commands === null ? [] : [new Map(commands.map(({ name, versions }) => [name, versions]))],
  );
  const commands = Array.from(published[0]?.keys() ?? [], (name) => ({
    name,
    version: Math.min(...published.map((versions) => versions.get(name) ?? 0)),
    signature: 1,
  }));
  return { stateVersion: 1, commands: commands.filter(({ version }) => version > 0) };
}

export const deploymentOf = ({ releases }: Registry, id: NodeId): Deployment | undefined =>
  releases?.deployments.find((deployment) => deployment.id === id);

/** Returns the members that have not published from their present disk. They may have any code. */
export const unpublishedMembers = (registry: Registry): NodeId[] =>
  registry.members
    .filter(({ id, state, diskId }) => state !== 'invited' && deploymentOf(registry, id)?.diskId !== diskId)
    .map(({ id }) => id);

/** Returns the versions that all members have, or null if none of them is new. */
export function pendingVersions(registry: Registry): Versions | null {
  const { releases } = registry;
  if (releases === null || releases.deployments.length === 0 || unpublishedMembers(registry).length > 0) return null;
  const { active, deployments } = releases;
  const manifests = deployments.map((deployment) => deployment.manifests);
  const next = newestCommon(manifests, active);
  return isNewer(next, active) ? next : null;
}

/**
 * Returns the paths that an activation would record for the active state version, or null if none of them is new. They are
 * those that all members have. A recorded path stays while any member has it, so that a canary cannot remove it.
 */
export function pendingPaths(registry: Registry): number[] | null {
  const { active, deployments } = registry.releases!;
  const published = deployments.map(({ manifests }) => manifestFor(manifests, active.stateVersion)?.paths);
  if (published.length === 0 || published.includes(undefined) || unpublishedMembers(registry).length > 0) return null;
  const recorded = new Set(active.paths);
  const members = published.map((paths) => new Set(paths));
  const added = published[0]!.filter((id) => !recorded.has(id) && members.every((paths) => paths.has(id)));
  const kept = [...recorded].filter((id) => members.some((paths) => paths.has(id)));
  return added.length === 0 ? null : [...added, ...kept].slice(0, MAX_PATHS);
}

export const isPermitted = ({ isRequested, deployments }: Releases): boolean =>
  isRequested || deployments.every(({ isManual }) => !isManual);

/** Returns the pending versions if they wait only for the leader's `migrate` entry, or null. */
export function dueMigration(registry: Registry): Versions | null {
  const { releases } = registry;
  if (releases === null || registry.formatLevel >= ATTEMPTS_LEVEL || !isPermitted(releases)) return null;
  // Permitted versions that need no migration are never pending, because `settleReleases` activates them.
  return releases.deployments.every(({ dryRun }) => dryRun === 'passed') ? pendingVersions(registry) : null;
}

/** Applies a command of the current epoch. */
export function applyReleaseCommand(registry: Registry, command: ReleaseCommand): Registry {
  if (command.type === 'createRelease') {
    return { ...registry, formatLevel: RELEASES_LEVEL, releases: releasesAt(command.active) };
  }
  if (command.type === 'createWithTypes') {
    return { ...registry, formatLevel: FULL_VALUES_LEVEL, releases: releasesAt(command.active) };
  }

  const { deployments, isRequested } = registry.releases!;
  const { attempt, reports } = registry.migrations;

  const change = (changes: Partial<Releases>, migrations = registry.migrations): Registry => ({
    ...withReleases(registry, changes),
    migrations,
    epoch: registry.epoch + 1,
  });

  switch (command.type) {
    case 'deploy':
    case 'deployWithTypes':
    case 'deployWithPaths': {
      const { deployment } = command;
      const { id, diskId, manifests, dryRun } = deployment;
      if (registry.members.find((member) => member.id === id)?.diskId !== diskId) return registry;

      // A request covers only the code that the operator saw, and only one attempt.
      const isSameCode = JSON.stringify(deploymentOf(registry, id)?.manifests) === JSON.stringify(manifests);
      return change(
        {
          deployments: [...deployments.filter((other) => other.id !== id), deployment],
          isRequested: isRequested && isSameCode && dryRun === 'passed',
        },
        { ...registry.migrations, reports: reports.filter((report) => report.id !== id) },
      );
    }
    case 'requestActivation': {
      const retried = (each: Deployment): Deployment =>
        each.dryRun === 'failed' ? { ...each, dryRun: 'requested', error: '' } : each;
      return change({ deployments: deployments.map(retried), isRequested: true }, { ...NO_MIGRATIONS, attempt });
    }
    case 'migrate':
      return change({ active: dueMigration(registry)! });
    case 'failMigration': {
      // Every member must pass a new dry run. Otherwise one with corrected code could migrate while the others throw.
      const failed = (each: Deployment): Deployment => ({ ...each, dryRun: 'failed', error: command.error });
      return change({ deployments: deployments.map(failed), isRequested: false });
    }
  }
}

/** Follows every change of the registry. It activates the pending versions if that is permitted and needs no migration. */
export function settleReleases(changed: Registry): Registry {
  if (changed.formatLevel < RELEASES_LEVEL) return changed;
  const known = changed.releases ?? releasesAt(activeVersions(changed));
  const deployments = known.deployments.filter(({ id }) => changed.members.some((member) => member.id === id));
  const registry = settlePaths({ ...changed, releases: { ...known, deployments } });
  const pending = pendingVersions(registry);
  if (pending === null) return withReleases(registry, { isRequested: false });
  if (pending.stateVersion > known.active.stateVersion || !isPermitted(registry.releases!)) return registry;
  const { paths } = registry.releases!.active;
  return withReleases(registry, { active: { ...pending, paths }, isRequested: false });
}

/** The first record of a state version needs no permission, because it describes code that is already running. */
function settlePaths(registry: Registry): Registry {
  const releases = registry.releases!;
  const paths = releases.active.paths === undefined || isPermitted(releases) ? pendingPaths(registry) : null;
  return paths === null ? registry : withReleases(registry, { active: { ...releases.active, paths } });
}

export const withReleases = (registry: Registry, changes: Partial<Releases>): Registry => ({
  ...registry,
  releases: { ...registry.releases!, ...changes },
});
