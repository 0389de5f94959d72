/** The texts of the warning `field-missing`. */
import type { Handlers } from '../../replicated/definition.js';
import { listPaths, statementsFor } from '../../replicated/releases/path-text.js';
import type { MissingPath } from '../../replicated/releases/state-paths.js';

const optionOf = ({ shard }: Handlers): string => (shard === undefined ? 'the state option' : 'initial()');

function holdNoticeOf({ shard }: Handlers): string {
  const reads = shard === undefined ? ' Meanwhile, db.read rejects on the members that have this code.' : '';
  return `The release is held back.${reads}`;
}

/** A correct migration also lacks a field if it renames or converts it, and the initial state is outdated. */
const outdatedOptionOf = (handlers: Handlers): string =>
  `If the result of migrate has that data under another name or class, only update ${optionOf(handlers)}.`;

const RENAMED = 'If you renamed a field, copy its old value there instead.';
const OVERRIDE =
  'If your commands create or delete the field themselves, or its name is a generated ID, do not add it: call activate() once all members have this code, which ends this warning.';

export function missingFromState(missing: readonly MissingPath[], handlers: Handlers, isHeld: boolean): string {
  const statements = statementsFor(missing);
  const version = `stateVersion: ${handlers.stateVersion + 1}`;
  const remedy =
    statements === null
      ? `Give the definition ${version}, the active definition as previous, and a migrate function that adds every new field.`
      : `Add this migration to the definition, and fill in the names in capitals: \`${version}, previous: ACTIVE_DEFINITION, migrate(state) { ${statements} return state; }\`.`;

  return [
    `The cluster's state lacks ${listPaths(missing)}, because ${optionOf(handlers)} applies only to a new cluster.`,
    ...(isHeld ? ['New commands and versions are held back.'] : []),
    remedy,
    RENAMED,
    OVERRIDE,
  ].join(' ');
}

export function missingFromMigration(missing: readonly MissingPath[], handlers: Handlers, isHeld: boolean): string {
  // A NaN is usually a failed conversion of a stored value, which a statement would replace with the initial value.
  const statements = missing.some(({ found }) => found === 'NaN') ? null : statementsFor(missing);
  const example = statements === null ? '' : ` If its result is named state, add \`${statements}\` before it returns.`;

  return [
    `The result of migrate lacks ${listPaths(missing)}, which ${optionOf(handlers)} has.`,
    ...(isHeld ? [holdNoticeOf(handlers)] : []),
    `Correct migrate before the activation, so that it sets every missing field.${example}`,
    RENAMED,
    OVERRIDE,
  ].join(' ');
}

/**
 * It prints no statements that add fields, because their initial values would replace the data, and end the warning and
 * any hold. `dsys raft activate` looks for the words "would erase".
 *
 * @param others - The missing paths that have no stored value to lose.
 */
export function erasedByMigration(
  erased: readonly MissingPath[],
  others: readonly MissingPath[],
  handlers: Handlers,
  isHeld: boolean,
): string {
  return [
    `The result of migrate lacks ${listPaths(erased)}, so the migration would erase the stored data there.`,
    isHeld ? holdNoticeOf(handlers) : 'The release is not held back, so stop the deployment, and do not activate it.',
    outdatedOptionOf(handlers),
    'Otherwise, correct migrate, so that it keeps that data.',
    'The usual cause is a missing spread, in the result or in a nested object: `migrate: (state) => ({ ...state, NEW_FIELDS })`.',
    ...(others.length > 0 ? [`The result also lacks ${listPaths(others)}, which ${optionOf(handlers)} has.`] : []),
    'Deploy the corrected migration to every member, with the same stateVersion. Begin with the members that have this code.',
    'To erase the data on purpose, call activate() once all members have this code.',
  ].join(' ');
}

/** The warning that follows {@link erasedByMigration} if the migration has run. */
export function lostInMigration(lost: readonly MissingPath[], handlers: Handlers): string {
  const guide =
    handlers.shard === undefined
      ? '"Restore" in the guide "Backups and recovery"'
      : '"Back up and restore shards" in the guide "Shards and transactions"';

  return [
    `The cluster's state lacks ${listPaths(lost)}, because the migration has erased the stored data there.`,
    outdatedOptionOf(handlers),
    'Otherwise, only a backup from before the migration has that data.',
    `To get it back, correct migrate, and restore that backup, which loses all later writes. See ${guide}.`,
    'If you erased the data on purpose, call activate(), which ends this warning.',
  ].join(' ');
}
