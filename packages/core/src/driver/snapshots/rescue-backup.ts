/**
 * A rescue backup has the format of a backup, but comes from a node's memory, and needs neither a disk nor a quorum.
 *
 * A node applies only committed entries, and acknowledges a write only after applying it. So once a cluster has stopped
 * committing, the rescue backup with the highest index among all its nodes contains every acknowledged write.
 */
import { SnapshotDigest } from '@dsys/wal';
import { SnapshotRefused } from '../../executor/failure-marks.ts';
import type { SnapshotHead } from '../../snapshots/snapshot-head.ts';
import type { Clock } from '../time/clock.ts';

/** A rescue backup that is ready to read, or the reason why there is none. */
export type RescueResult =
  | {
      readonly outcome: 'backed-up';
      /** The backup contains all entries up to this index. */
      readonly index: number;
      readonly byteLength: number;
      /** The backup file. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The state is empty, is stuck in an update, has diverged or cannot be serialized, as `message` explains. */
  | { readonly outcome: 'no-state'; readonly message: string }
  /** The call was aborted, or the node has stopped. */
  | { readonly outcome: 'unknown' };

/** @internal The protocol's part of a rescue backup. */
export interface RescueSource<Point extends { readonly index: number }> {
  /** The core's live state, with the last indexes that the state machine was given and has finished. */
  readonly state: { readonly applyingIndex: number; readonly appliedIndex: number };
  /** Returns the log's metadata at the applied index, or null if the log does not have that index. */
  point(): Point | null;
  /** Returns the header that precedes the snapshot in the backup file. */
  headOf(snapshot: Point & Pick<SnapshotHead, 'bytes' | 'checksum'> & { readonly name: string }): Uint8Array;
}

/** The driver's part of a rescue backup. */
export interface RescueHost {
  readonly clock: Clock;
  isCancelled(): boolean;
  /** The stream captures the state in its first `next()`. */
  readState(index: number): AsyncIterable<Uint8Array>;
}

const POLL_MS = 10;
/** Time without progress after which a rescue gives up. */
const STALL_MS = 10_000;
const STALLED = `the state machine has not finished applying entries or installing a snapshot for ${STALL_MS / 1_000} s`;

const NO_STATE_REMEDY =
  "Keep this node running, and retry. If that fails too, use the other nodes' rescue backup with the highest index";

function noState(reason: string, appliedIndex: number): RescueResult {
  const risk =
    appliedIndex > 0 ? `. If that index is below ${appliedIndex}, the backup may lack acknowledged writes` : '';
  return { outcome: 'no-state', message: `${reason.replace(/\.$/, '')}. ${NO_STATE_REMEDY}${risk}` };
}

export async function rescueBackup<Point extends { readonly index: number }>(
  source: RescueSource<Point>,
  { clock, isCancelled, readState }: RescueHost,
): Promise<RescueResult> {
  const { state } = source;

  // Wait at least once, because the caller may be an event listener that runs inside a step.
  let progressAt = clock.now();
  do {
    const { appliedIndex } = state;
    if (clock.now() - progressAt >= STALL_MS) return noState(STALLED, appliedIndex);

    await new Promise<void>((resolve) => clock.wakeAfter(POLL_MS, resolve));
    if (isCancelled()) return { outcome: 'unknown' };
    if (state.appliedIndex > appliedIndex) progressAt = clock.now();
  } while (state.appliedIndex < state.applyingIndex);

  const point = state.appliedIndex === 0 ? null : source.point();
  if (point === null) return noState('the node has not caught up with the log', state.appliedIndex);

  // The chunks are buffered, because the header that precedes them has their size and checksum.
  const { index } = point;
  const chunks: Uint8Array[] = [];
  const digest = new SnapshotDigest();
  try {
    for await (const chunk of readState(index)) {
      if (isCancelled()) return { outcome: 'unknown' };
      digest.update(chunk, ignore);
      chunks.push(chunk);
    }
  } catch (error) {
    if (error instanceof SnapshotRefused) return noState(error.message, index);
    throw error;
  }

  const { bytes } = digest;
  const head = source.headOf({ ...point, name: `rescued-${index}`, bytes, checksum: digest.finish(ignore) });
  return { outcome: 'backed-up', index, byteLength: head.length + bytes, bytes: streamOf([head, ...chunks]) };
}

const ignore = (): void => undefined;

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

/** The remedy for a lost directory. `family` names the protocol's commands in the CLI. */
export const rescueRemedy = (family: string): string =>
  `If a majority of the voters still have their directories, restart a service's member on an empty directory. ` +
  `Otherwise, run "dsys ${family} backup FILE --rescue --url URLS" with all members' admin URLs, stop them, and run ` +
  `"dsys ${family} restore FILE NEW_DIR --cluster NEW_NAME --id ID --address ADDRESS".`;
