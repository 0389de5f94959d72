/**
 * Compares the state after a rehearsal with that of a new cluster, which has run the same calls with only the new code.
 * The application's other tests run on such a cluster, so they miss what old data lacks. A difference may be intended, so
 * it is only a warning.
 */

import { logOf } from '../../driver/telemetry/logger.ts';
import type { Handlers } from '../../replicated/definition.ts';
import { expressionOf } from '../../replicated/releases/path-patterns.ts';
import { pathsOf } from '../../replicated/releases/state-paths.ts';
import { firstDifference } from '../../values/difference.ts';
import { missingRecordFields } from './record-fields.ts';

export interface RehearsedUpgrade {
  readonly from: Handlers;
  readonly to: Handlers;
  /** The state of a sharded service is a map of all keys, and its initial value is that of one key. */
  readonly isSharded: boolean;
  /** The final state of the upgraded cluster. */
  readonly state: unknown;
  /** Repeats the rehearsal's calls on a new cluster, and returns its state. */
  stateOfNewCluster(release: 'from' | 'to'): Promise<unknown>;
}

/** Prints the warnings on the console, and returns them. */
export async function warnAboutOldData(upgrade: RehearsedUpgrade): Promise<string[]> {
  const warnings = [
    ...(await addedRecordFields(upgrade)).map(
      (path) =>
        `Some records lack ${path} after the upgrade, but all have it in a new cluster. Give it to the existing records in a migration, unless your code handles its absence.`,
    ),
    ...(upgrade.isSharded ? [] : changedInitialValues(upgrade)).map(
      (path) =>
        `The initial value of ${path} has changed, but an existing cluster keeps its value. Set it in a migration, unless it is meant only for new clusters.`,
    ),
  ];

  for (const warning of warnings) logOf()('warn', warning, {});
  return warnings;
}

async function addedRecordFields(upgrade: RehearsedUpgrade): Promise<string[]> {
  const { from, to, state, isSharded, stateOfNewCluster } = upgrade;
  const initial = isSharded ? undefined : pathsOf(to)[0]!.initialValue;
  const missing = missingRecordFields(await stateOfNewCluster('to'), state, initial);
  if (missing.length === 0 || to.stateVersion > from.stateVersion) return missing;

  // A difference that the old code shows too comes from the repetition, in which generated IDs and times differ.
  const unrelated = missingRecordFields(await stateOfNewCluster('from'), state, initial);
  return missing.filter((path) => !unrelated.includes(path));
}

/** Returns the paths whose initial value has changed, except those that a migration may have converted. */
function changedInitialValues({ from, to, state }: RehearsedUpgrade): string[] {
  const oldValues = new Map(pathsOf(from).map(({ id, initialValue }) => [id, initialValue]));
  const isMigrated = to.stateVersion > from.stateVersion;

  return pathsOf(to).flatMap(({ id, keys, className, initialValue }) => {
    const isOld = (value: unknown): boolean => firstDifference(oldValues.get(id), value, '', to.types) === null;
    if (className === 'Object' || !oldValues.has(id) || isOld(initialValue)) return [];
    const finalValue = keys.reduce((parent, key) => Object(parent)[key], state);
    return isMigrated && !isOld(finalValue) ? [] : [expressionOf(keys)];
  });
}
