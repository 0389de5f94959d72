/** The log entries and the snapshot field of releases. They belong to format level 3, unless noted otherwise. */
import * as f from '@dsys/codec/schema';
import type { NodeId } from '@dsys/transport';
import { MAX_TYPES } from '../../values/value-format.ts';
import { NAME, PAYLOAD, RANDOM_ID } from '../wire-format.ts';

/** The format level from which releases are activated through the log. */
export const RELEASES_LEVEL = 3;
export const MAX_PATHS = 1_000;

/** One function of a definition. A query has only version 1. */
export interface Implementation {
  readonly name: string;
  readonly version: number;
  readonly signature: number;
}

/** The versions that a cluster runs. A command has one version, with one or more signatures. */
export interface Versions {
  readonly stateVersion: number;
  readonly commands: readonly Implementation[];
  /** The names of registered types, from format level 5. It is absent if there are none. */
  readonly types?: readonly string[] | undefined;
  /**
   * The IDs of the paths in `state`, from format level 6; see `state-paths.ts`. A member publishes them only for its
   * newest state version. The active versions have them once all members have done so.
   */
  readonly paths?: readonly number[] | undefined;
}

/** The functions that a member has for one version of the state. */
export interface Manifest extends Versions {
  readonly queries: readonly Implementation[];
}

/** The code that a member has published. */
export interface Deployment {
  readonly id: NodeId;
  readonly diskId: string;
  /** Newest state version first. */
  readonly manifests: readonly Manifest[];
  readonly isManual: boolean;
  /** The outcome of running the pending migrations on a copy. It is `passed` if there are none. */
  readonly dryRun: 'passed' | 'failed' | 'requested';
  /** Empty unless the dry run has failed. */
  readonly error: string;
}

/** The releases' part of the registry. */
export interface Releases {
  readonly active: Versions;
  readonly deployments: readonly Deployment[];
  /** Whether an operator has requested an activation that has not happened yet. */
  readonly isRequested: boolean;
}

export type ReleaseCommand =
  /** Replaces `initialize` for a definition that the entries of level 1 cannot describe. It raises the format level. */
  | { readonly type: 'createRelease'; readonly state: Uint8Array; readonly active: Versions }
  | { readonly type: 'deploy'; readonly deployment: Deployment; readonly epoch: number }
  /** Like `createRelease`, for registered types or a deep initial state. It raises the format level to 5. */
  | { readonly type: 'createWithTypes'; readonly state: Uint8Array; readonly active: Versions }
  /** Like `deploy`, for a definition with registered types. It requires format level 5. */
  | { readonly type: 'deployWithTypes'; readonly deployment: Deployment; readonly epoch: number }
  /** Like `deployWithTypes`, with the paths of the state. It requires format level 6. */
  | { readonly type: 'deployWithPaths'; readonly deployment: Deployment; readonly epoch: number }
  | { readonly type: 'requestActivation'; readonly epoch: number }
  /** Migrates the state, and activates the pending versions. From format level 5, attempts replace it and the next. */
  | { readonly type: 'migrate'; readonly epoch: number }
  | { readonly type: 'failMigration'; readonly error: string; readonly epoch: number };

export const MAX_ERROR_LENGTH = 200;
export const ERROR: f.Plain<string> = f.string(3 * MAX_ERROR_LENGTH);
const listOf = <T>(item: f.Plain<T>): f.Plain<readonly T[]> => f.list(item, { maxCount: 2 ** 20, minItemBytes: 3 });
const IMPLEMENTATIONS = listOf(f.struct<Implementation>({ name: NAME, version: f.positive, signature: f.positive }));
const TYPE_NAMES = f.list(NAME, { maxCount: MAX_TYPES, minItemBytes: 2 });
/** The version of the registry's snapshot that added the names of types. */
const TYPES_VERSION = 5;
const TYPES = f.since<Versions['types'], unknown>(TYPES_VERSION, {
  write: (writer, names) => TYPE_NAMES.write(writer, names ?? []),
  read(reader, field) {
    const names = TYPE_NAMES.read(reader, field);
    return names.length > 0 ? names : undefined;
  },
});
const PATH_IDS = f.nullable(f.list(f.varint, { maxCount: MAX_PATHS, minItemBytes: 1 }));
const PATHS_VERSION = 6;
const PATHS = f.since<Versions['paths'], unknown>(PATHS_VERSION, {
  write: (writer, ids) => PATH_IDS.write(writer, ids ?? null),
  read: (reader, field) => PATH_IDS.read(reader, field) ?? undefined,
});

/** Log entries have no version byte, so an entry's kind selects the version of its remaining fields. */
const inVersion = <T>(version: number, { write, read }: f.Plain<T>): f.Plain<T> => ({
  write(writer, value) {
    writer.formatVersion = version;
    write(writer, value);
  },
  read(reader, field) {
    reader.formatVersion = version;
    return read(reader, field);
  },
});

export const VERSIONS: f.Plain<Versions> = f.struct<Versions>({
  stateVersion: f.positive,
  commands: IMPLEMENTATIONS,
  types: TYPES,
  paths: PATHS,
});
const MANIFEST = f.struct<Manifest>({
  stateVersion: f.positive,
  commands: IMPLEMENTATIONS,
  queries: IMPLEMENTATIONS,
  types: TYPES,
  paths: PATHS,
});
const DEPLOYMENT = f.struct<Deployment>({
  id: NAME,
  diskId: RANDOM_ID,
  manifests: listOf(MANIFEST),
  isManual: f.bool,
  dryRun: f.oneOf(['passed', 'failed', 'requested']),
  error: ERROR,
});

export const RELEASES: f.Plain<Releases> = f.struct<Releases>({
  active: VERSIONS,
  deployments: listOf(DEPLOYMENT),
  isRequested: f.bool,
});

export const RELEASE_COMMANDS: { readonly [C in ReleaseCommand as C['type']]: f.Kind<C, unknown> } = {
  createRelease: { kind: 30, fields: { state: PAYLOAD, active: VERSIONS } },
  deploy: { kind: 31, fields: { deployment: DEPLOYMENT, epoch: f.varint } },
  createWithTypes: { kind: 60, fields: { state: PAYLOAD, active: inVersion(TYPES_VERSION, VERSIONS) } },
  deployWithTypes: { kind: 61, fields: { deployment: inVersion(TYPES_VERSION, DEPLOYMENT), epoch: f.varint } },
  deployWithPaths: { kind: 90, fields: { deployment: inVersion(PATHS_VERSION, DEPLOYMENT), epoch: f.varint } },
  requestActivation: { kind: 32, fields: { epoch: f.varint } },
  migrate: { kind: 33, fields: { epoch: f.varint } },
  failMigration: { kind: 34, fields: { error: ERROR, epoch: f.varint } },
};

export const isReleaseCommand = (command: { readonly type: string }): command is ReleaseCommand =>
  command.type in RELEASE_COMMANDS;

export const isReleaseCreation = (command: {
  readonly type: string;
}): command is Extract<ReleaseCommand, { readonly state: Uint8Array }> =>
  command.type === 'createRelease' || command.type === 'createWithTypes';
