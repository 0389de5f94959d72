/**
 * Refuses code that has added a field to `state` without a migration. That option applies only to a new cluster, so an
 * existing cluster lacks the field, and a command would compute with `undefined`.
 *
 * Guarantee: code that has run in the cluster always starts again. A command may have deleted a field on purpose, so a path
 * is new only if the log has a record of the active release's paths, and neither that record nor any member's publication
 * has it. Generated keys are exempt; see `generated-keys.ts`.
 *
 * `docs/decisions/0117-mistakes-in-service-code.md` has the reasons, and the mistakes that cannot be detected.
 */
import { applicationOf, type Handlers } from '../definition.ts';
import { StartupFailed } from '../errors.ts';
import type { Registry } from '../registry.ts';
import { activeVersions } from './activation.ts';
import type { Releases } from './format.ts';
import { isFieldName, looksLikeName } from './generated-keys.ts';
import { listPaths, statementsFor } from './path-text.ts';
import { type MissingPath, missingIn, pathsOf, type StatePath, undefinedInTexts } from './state-paths.ts';
import { manifestFor } from './versions.ts';

/** The code of the refusal and of its log line. PBFT also reports it in `health()`. */
export const FIELD_MISSING = 'field-missing';

/**
 * Compares a definition with the state of a member that has caught up. If a migration is pending, its dry run does that.
 *
 * @returns A warning about the missing fields that the log does not prove to be new, or null.
 * @throws StartupFailed if the state lacks a new field.
 */
export function checkNewFields(handlers: Handlers, state: unknown, registry: Registry): string | null {
  const { stateVersion, paths: recorded } = activeVersions(registry);
  if (handlers.stateVersion !== stateVersion) return null;

  const application = applicationOf(handlers);
  const paths = pathsOf(application);
  const unrecorded = paths.filter(({ id }) => !recorded?.includes(id));
  const live = handlers.shard?.initialValueOf(state) ?? state;
  const missing = missingIn(live, unrecorded);

  if (recorded !== undefined) {
    // Users' text may contain "undefined" too, so it is evidence only in a new field.
    const candidates = [...missing, ...undefinedInTexts(live, unrecorded)];
    const added = provenNew(candidates, paths, application, registry.releases!);
    if (added.length > 0) throw new StartupFailed(FIELD_MISSING, describeMissing(added, handlers));
  }

  const suspects = missing.filter(({ keys, found }) => found !== 'nothing' || looksLikeName(keys.at(-1)!));
  return suspects.length === 0 ? null : describeMissing(suspects, handlers);
}

function provenNew(
  missing: readonly MissingPath[],
  ownPaths: readonly StatePath[],
  application: Handlers,
  { active, deployments }: Releases,
): MissingPath[] {
  const published = new Set(
    deployments.flatMap(({ manifests }) => manifestFor(manifests, active.stateVersion)?.paths ?? []),
  );

  // The record has only the paths that all members share, so only their publications show a key that has disappeared.
  const own = new Set(ownPaths.map(({ id }) => id));
  const mayBeRegenerated = published.size === 0 || [...published].some((id) => !own.has(id));

  return missing.filter(
    ({ id, keys, found }) =>
      !published.has(id) && (found !== 'nothing' || isFieldName(keys.at(-1)!, application, mayBeRegenerated)),
  );
}

function describeMissing(missing: readonly MissingPath[], { shard, stateVersion }: Handlers): string {
  const option = shard === undefined ? 'the state option' : 'initial()';
  const statements = statementsFor(missing);
  const version = `stateVersion: ${stateVersion + 1}`;
  const remedy =
    statements === null
      ? `Give the definition ${version}, the active definition as previous, and a migrate function that adds every new field.`
      : `Add this migration to the definition, and fill in the names in capitals: \`${version}, previous: ACTIVE_DEFINITION, migrate(state) { ${statements} return state; }\`.`;

  return [
    `The cluster's state lacks ${listPaths(missing)}, because ${option} applies only to a new cluster.`,
    remedy,
    'If you renamed a field, copy its old value there instead.',
    `If your commands create the field themselves, omit it from ${option}.`,
  ].join(' ');
}
