/** The log entries and the snapshot field of migration attempts. All of them belong to format level 5. */
import * as f from '@dsys/codec/schema';
import type { NodeId } from '@dsys/transport';
import { memberList, NAME } from '../wire-format.ts';
import { ERROR, VERSIONS, type Versions } from './format.ts';

/** The format level from which members compare their results before a migration is activated. */
export const ATTEMPTS_LEVEL = 5;

/** One attempt at a migration. */
export interface Attempt {
  /** The epoch that its first entry began. It is also the seed of the migration's `this.random()`. */
  readonly number: number;
  /** The migration's `this.now`. */
  readonly now: number;
  readonly target: Versions;
  /** The ID of the two-phase commit among shards that decides the attempt, or null if this cluster decides alone. */
  readonly round: string | null;
  /** The checksum that all members have reported, or null until then. It is the shard's vote to commit. */
  readonly vote: string | null;
}

/** The outcome of one member's dry run. */
export interface DryRunReport {
  readonly id: NodeId;
  /** Null if the dry run has failed. */
  readonly checksum: string | null;
  readonly error: string;
}

/** The migrations' part of the registry. */
export interface Migrations {
  readonly attempt: Attempt | null;
  /** The reports of the latest attempt, except those of members that have restarted or left since. */
  readonly reports: readonly DryRunReport[];
  /** The failure of another shard that ended the latest request for an activation, or null. */
  readonly rejection: string | null;
}

export const NO_MIGRATIONS: Migrations = { attempt: null, reports: [], rejection: null };

/** A duplicate or late entry has no effect, because it names an earlier epoch or attempt. */
export type AttemptCommand =
  | { readonly type: 'startAttempt'; readonly now: number; readonly round: string | null; readonly epoch: number }
  | ({ readonly type: 'reportDryRun'; readonly attempt: number } & DryRunReport)
  /** Aborts an attempt that still lacks a report. */
  | { readonly type: 'expireAttempt'; readonly attempt: number }
  /** This entry and the next apply the decision of a round. */
  | { readonly type: 'commitAttempt'; readonly attempt: number; readonly checksum: string }
  | { readonly type: 'abortAttempt'; readonly attempt: number }
  | { readonly type: 'rejectActivation'; readonly rejection: string; readonly epoch: number };

const CHECKSUM = f.string(64);
const ROUND = f.nullable(f.string(128));
const REJECTION = f.string(1_024);
const REPORT_FIELDS = { id: NAME, checksum: f.nullable(CHECKSUM), error: ERROR };

export const MIGRATIONS: f.Plain<Migrations> = f.struct<Migrations>({
  attempt: f.nullable(
    f.struct<Attempt>({ number: f.varint, now: f.varint, target: VERSIONS, round: ROUND, vote: f.nullable(CHECKSUM) }),
  ),
  reports: memberList(f.struct<DryRunReport>(REPORT_FIELDS)),
  rejection: f.nullable(REJECTION),
});

export const ATTEMPT_COMMANDS: { readonly [C in AttemptCommand as C['type']]: f.Kind<C, unknown> } = {
  startAttempt: { kind: 50, fields: { now: f.varint, round: ROUND, epoch: f.varint } },
  reportDryRun: { kind: 51, fields: { attempt: f.varint, ...REPORT_FIELDS } },
  expireAttempt: { kind: 52, fields: { attempt: f.varint } },
  commitAttempt: { kind: 53, fields: { attempt: f.varint, checksum: CHECKSUM } },
  abortAttempt: { kind: 54, fields: { attempt: f.varint } },
  rejectActivation: { kind: 55, fields: { rejection: REJECTION, epoch: f.varint } },
};

export const isAttemptCommand = (command: { readonly type: string }): command is AttemptCommand =>
  command.type in ATTEMPT_COMMANDS;
