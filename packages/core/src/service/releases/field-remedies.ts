/** The texts of the warning `field-missing`. */
import type { Handlers } from '../../replicated/definition.js';
import { listPaths, statementsFor } from '../../replicated/releases/path-text.js';
import type { MissingPath } from '../../replicated/releases/state-paths.js';

const optionOf = ({ shard }: Handlers): string => (shard === undefined ? 'the state option' : 'initial()');

function holdNoticeOf({ shard }: Handlers): string {
  const reads = shard === undefined ? ' Meanwhile, db.read rejects on the members that have this code.' : '';
  return `The release is held back.${reads}`;
}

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

/** @param isCollectionReplaced - Whether the object that lacks a field takes the place of a stored collection. */
export function missingFromMigration(
  missing: readonly MissingPath[],
  handlers: Handlers,
  isHeld: boolean,
  isCollectionReplaced: boolean,
): string {
  // In both cases, a conversion has probably lost a stored value, and a statement would put the initial one in its place.
  const mayHideLoss = isCollectionReplaced || missing.some(({ found }) => found === 'NaN');
  const statements = mayHideLoss ? null : statementsFor(missing);
  const example = statements === null ? '' : ` If its result is named state, add \`${statements}\` before it returns.`;

  return [
    `The result of migrate lacks ${listPaths(missing)}, which ${optionOf(handlers)} has.`,
    ...(isHeld ? [holdNoticeOf(handlers)] : []),
    `Correct migrate before the activation, so that it sets every missing field.${example}`,
    ...(isCollectionReplaced ? ['A spread loses the stored collection, so put that collection into a field.'] : []),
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
  // A spread repairs no NaN or wrong class, and would erase a state that is a Map.
  const cause = erased.some(({ found }) => found === 'nothing')
    ? 'The usual cause is a missing spread, in the result or in a nested object: `migrate: (state) => ({ ...state, NEW_FIELDS })`.'
    : 'Check what it converts the stored value to.';

  return [
    `The result of migrate lacks ${listPaths(erased)}, so the migration would erase the stored data there.`,
    isHeld ? holdNoticeOf(handlers) : 'The release is not held back, so stop the deployment, and do not activate it.',
    `If migrate gives that data another name or class on purpose, only update ${optionOf(handlers)}.`,
    'Otherwise, correct migrate, so that it keeps that data.',
    cause,
    ...(others.length > 0
      ? [`The result also lacks ${listPaths(others)}, which migrate must set before any activation.`]
      : []),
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
    `If the data is still there under another name or class, update ${optionOf(handlers)}, or convert it back with another migration.`,
    'Otherwise, only a backup from before the migration has that data.',
    `To get it back, correct migrate, and restore that backup, which loses all later writes. See ${guide}.`,
    'If you erased the data on purpose, call activate(), which ends this warning.',
  ].join(' ');
}
