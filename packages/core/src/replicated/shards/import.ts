/**
 * A shard's part in an import. It starts only on an empty shard, which then refuses calls until the import has ended. So
 * an import never overwrites or deletes a value that a command has written.
 *
 * The progress is stored in the same command as the values, so an importer can resume after a crash at any point. Each
 * attempt gets a fencing token, which excludes the late requests of earlier attempts.
 */
import { isUint8Array, wrongType } from '@dsys/codec';
import { checkSize, MAX_VALUE_BYTES } from './limits.ts';
import {
  type EntryContext,
  holdsWrites,
  type ImportProgress,
  isImporting,
  type KeyValue,
  type ShardState,
} from './state.ts';
import { checkOwned, countKeys, writeValues } from './store.ts';

/** The reason why a command of an import had no effect. */
export type ImportRefusal = 'in-use' | 'frozen' | 'superseded' | 'migrating' | 'other-state-version';

export interface ImportStart extends ImportProgress {
  /** Whether the shard's format level allows Temporal values. */
  readonly hasTemporal?: true;
}

export interface ImportBatch {
  readonly attempt: number;
  readonly stateVersion: number;
  readonly values: readonly KeyValue[];
  /** The checksum of all entries so far, including these. */
  readonly checksum: number;
}

const isCurrent = (state: ShardState, attempt: number): boolean =>
  isImporting(state) && state.imported!.attempt === attempt;

/** Starts an attempt, and returns the progress of the earlier ones. */
export function beginImport(state: ShardState, { index, hasTemporal }: EntryContext): ImportStart | ImportRefusal {
  if (state.frozenAt !== undefined) return 'frozen';
  if (state.imported === undefined && (countKeys(state) > 0 || state.locks.size > 0)) return 'in-use';
  state.imported = { entries: 0, checksum: 0, isComplete: false, ...state.imported, attempt: index };
  return hasTemporal ? { ...state.imported, hasTemporal } : state.imported;
}

export function importValues(state: ShardState, context: EntryContext, batch: ImportBatch): ImportRefusal | null {
  const { attempt, stateVersion, values, checksum } = batch;
  if (!isCurrent(state, attempt)) return 'superseded';
  if (holdsWrites(state, context)) return 'migrating';
  if (stateVersion !== context.release.stateVersion) return 'other-state-version';

  for (const [key, value] of values) {
    checkOwned(state, [key]);
    if (!isUint8Array(value)) throw wrongType('value', 'an encoded value', value);
    checkSize('a value', value.length, MAX_VALUE_BYTES);
  }

  writeValues(state, values);
  state.imported = { ...state.imported!, entries: state.imported!.entries + values.length, checksum };
  return null;
}

/** The progress stays, because the importer may crash before it has ended the import on the other shards. */
export function endImport(state: ShardState, _: EntryContext, attempt: number): ImportRefusal | null {
  if (!isCurrent(state, attempt)) return 'superseded';
  state.imported = { ...state.imported!, isComplete: true };
  return null;
}

export function abortImport(state: ShardState, context: EntryContext, attempt: number): ImportRefusal | null {
  if (!isCurrent(state, attempt)) return 'superseded';
  if (holdsWrites(state, context)) return 'migrating';
  state.buckets.clear();
  delete state.imported;
  return null;
}
