/**
 * A backup is an ordinary snapshot that contains everything committed before the backup was requested, so it costs as
 * much as a snapshot. Any node that serves reads can make one, which offloads the leader.
 */
import { resolveOptions, wrongType } from '@dsys/codec';
import type { SnapshotStore } from '@dsys/wal';
import { refusedReads } from '../../executor/failure-marks.ts';
import type { SnapshotHead } from '../../snapshots/snapshot-head.ts';
import { CALL_OPTION_NAMES } from '../configuration/option-names.ts';
import type { ReadResult } from '../log-node.ts';
import type { CallOptions } from '../requests/admission.ts';
import type { DriverStatus } from '../telemetry/status.ts';
import { type Clock, systemClock } from '../time/clock.ts';
import { BackupStream } from './backup-stream.ts';

/** A read times out after one election timeout, so this allows a minute with the default options. */
const MAX_READ_ATTEMPTS = 100;

/** The parts of a node that {@link backUpLog} uses. */
export interface BackupParts<S extends SnapshotHead> {
  /** The running node. */
  readonly node: {
    /** Resolves once the state machine has applied everything that was committed before the call. */
    read(options: CallOptions): Promise<ReadResult>;
    /** Returns the state machine's backlog. A read that times out behind a backlog is repeated. */
    status?(): Pick<DriverStatus, 'state' | 'lag'>;
    /** Requests a snapshot of the applied state. A `snapshot` event reports the result. */
    takeSnapshot(): void;
    /** Subscribes to snapshot events, and returns a function that unsubscribes. */
    on(
      name: 'snapshot',
      listener: (event: { readonly what: 'taken' | 'failed' | 'installed' | 'sent' }) => void,
    ): () => void;
  };
  /** Returns the node's newest snapshot. */
  readonly newest: () => S | null;
  /** The store from which the snapshot is read. */
  readonly snapshots: Pick<SnapshotStore, 'read'>;
  /** Returns the header that precedes the snapshot in the backup file. */
  readonly headOf: (snapshot: S) => Uint8Array;
  /** @internal Called if the snapshot cannot be read, so that the node can replace it before the next backup. */
  readonly onUnreadable?: (name: string) => void;
  /** Resolves when the node has stopped. */
  readonly ended: Promise<void>;
  /** @internal The node's clock. */
  readonly clock?: Clock;
}

const PARTS_NAMES = {
  node: true,
  newest: true,
  snapshots: true,
  headOf: true,
  onUnreadable: true,
  ended: true,
  clock: true,
} as const;

/** A backup that is ready to read, or the reason why there is none. */
export type LogBackup<S extends SnapshotHead> =
  | {
      readonly outcome: 'backed-up';
      readonly snapshot: S;
      readonly byteLength: number;
      /**
       * The backup file. Read errors are thrown, so a stream that ends normally is complete. Start to read it within a
       * minute: after that, it is readable only until a newer snapshot replaces its own.
       */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** No snapshot could be taken, because nothing is committed or the disk is full or failing. Try another node. */
  | { readonly outcome: 'no-snapshot' }
  | Exclude<ReadResult, { outcome: 'readable' }>;

/**
 * Makes an online backup that contains everything committed before the call. It takes a new snapshot if the newest one
 * is too old.
 *
 * @example
 * ```ts
 * import { createWriteStream } from 'node:fs';
 * import { pipeline } from 'node:stream/promises';
 * import { type BackupParts, backUpLog } from '@dsys/core/driver';
 * import type { SnapshotHead } from '@dsys/core/snapshots';
 *
 * declare const parts: BackupParts<SnapshotHead>;
 * const backup = await backUpLog(parts, {});
 * if (backup.outcome === 'backed-up') await pipeline(backup.bytes, createWriteStream('cluster.backup', { mode: 0o600 }));
 * ```
 */
export async function backUpLog<S extends SnapshotHead>(
  parts: BackupParts<S>,
  options: CallOptions,
): Promise<LogBackup<S>> {
  const { node, newest, snapshots, headOf, ended } = resolveOptions('backUpLog', parts, PARTS_NAMES);
  resolveOptions('backUpLog', options, CALL_OPTION_NAMES);
  if (typeof node?.read !== 'function') throw wrongType('parts.node', 'a node that keeps a log', node);

  const read = await readBehindBacklog(node, options);
  const { signal } = options;
  if (read.outcome !== 'readable') return read;

  const found = await snapshotFrom(read.index);
  if (found === 'failed') return { outcome: 'no-snapshot' };
  if (found === 'ended') return { outcome: 'unknown' };

  const head = headOf(found);
  const file = new BackupStream(head, () => chunksOf(found.name));
  await file.holdSnapshot(parts.clock ?? systemClock(), ended);
  return { outcome: 'backed-up', snapshot: found, byteLength: head.length + found.bytes, bytes: file };

  async function* chunksOf(name: string): AsyncGenerator<Uint8Array> {
    try {
      yield* snapshots.read(name);
    } catch (error) {
      if (!refusedReads.has(error as object) && node.status?.().state === 'running') parts.onUnreadable?.(name);
      throw error;
    }
  }

  async function snapshotFrom(index: number): Promise<S | 'failed' | 'ended'> {
    for (;;) {
      const snapshot = newest();
      if (snapshot !== null && snapshot.index >= index) return snapshot;
      if (index === 0) return 'failed'; // Nothing is committed yet.
      if (signal?.aborted) return 'ended';

      let stop: () => void = () => undefined;
      const reported = new Promise<'failed' | 'taken' | 'ended'>((resolve) => {
        const stopListening = node.on('snapshot', ({ what }) => {
          if (what !== 'sent') resolve(what === 'failed' ? 'failed' : 'taken');
        });
        const giveUp = () => resolve('ended');
        signal?.addEventListener('abort', giveUp);
        stop = () => {
          stopListening();
          signal?.removeEventListener('abort', giveUp);
        };
      });

      node.takeSnapshot();
      const what = await Promise.race([reported, ended.then(() => 'ended' as const)]).finally(stop);
      if (what !== 'taken') return what;
    }
  }
}

/** A state machine that hashes or encodes a large state applies nothing for longer than one read waits. */
async function readBehindBacklog(node: BackupParts<SnapshotHead>['node'], options: CallOptions): Promise<ReadResult> {
  const hasBacklog = (): boolean => (node.status?.().lag.entries ?? 0) > 0;
  for (let attempt = 1; ; attempt++) {
    const hadBacklog = hasBacklog();
    const read = await node.read(options);
    if (read.outcome !== 'unknown' || options.signal?.aborted || attempt === MAX_READ_ATTEMPTS) return read;
    if (node.status?.().state !== 'running' || !(hadBacklog || hasBacklog())) return read;
  }
}
