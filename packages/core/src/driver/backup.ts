/**
 * A backup is a snapshot with everything that was decided when it was asked for. So it comes from the same machinery as any other
 * snapshot, and costs as much. Any node that answers reads can make it, which spares the leader.
 */
import { requireOptions, wrongType } from '@dsys/codec';
import type { SnapshotStore } from '@dsys/wal';
import type { SnapshotHead } from '../snapshots/snapshot-head.js';
import type { CallOptions } from './admission.js';
import type { ReadResult } from './log-node.js';

/** The parts of a node that a backup needs. */
export interface BackupParts<S extends SnapshotHead> {
  readonly node: {
    /** Resolves once the state machine has applied all that was chosen when this was asked. */
    read(options: CallOptions): Promise<ReadResult>;
    /** Asks for a snapshot of what is applied. An event says what came of it. */
    takeSnapshot(): void;
    /** Hears of snapshots. The function that it returns ends that. */
    on(
      name: 'snapshot',
      listener: (event: { readonly what: 'taken' | 'failed' | 'installed' | 'sent' }) => void,
    ): () => void;
  };
  /** The newest snapshot on this disk. */
  readonly newest: () => S | null;
  readonly snapshots: Pick<SnapshotStore, 'read'>;
  /** The bytes in front of the snapshot's. */
  readonly headOf: (snapshot: S) => Uint8Array;
  /** Resolves when the node steps nothing any more. */
  readonly ended: Promise<void>;
}

/** A backup that can be read now, or why there is none. */
export type LogBackup<S extends SnapshotHead> =
  | {
      readonly outcome: 'backed-up';
      readonly snapshot: S;
      readonly byteLength: number;
      /** The file. An error while it is read is thrown, so a stream that ends is whole. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The disk took no snapshot: it is full, or fails. Ask another node. */
  | { readonly outcome: 'no-snapshot' }
  | Exclude<ReadResult, { outcome: 'readable' }>;

/** Asks for everything that is decided now, and for a snapshot that has it. */
export async function backUpLog<S extends SnapshotHead>(
  parts: BackupParts<S>,
  options: CallOptions,
): Promise<LogBackup<S>> {
  const { node, newest, snapshots, headOf, ended } = requireOptions(parts);
  if (typeof node?.read !== 'function') throw wrongType('parts.node', 'a node that keeps a log', node);
  const read = await node.read(options);
  const { signal } = options;
  if (read.outcome !== 'readable') return read;
  const found = await snapshotFrom(read.index);
  if (found === 'failed') return { outcome: 'no-snapshot' };
  if (found === 'ended') return { outcome: 'unknown' };
  // Reading begins at once, so the snapshot is read to its end even if the next one takes its place meanwhile.
  const chunks = snapshots.read(found.name)[Symbol.asyncIterator]();
  const first = await chunks.next();
  const head = headOf(found);
  const byteLength = head.length + found.bytes;
  return { outcome: 'backed-up', snapshot: found, byteLength, bytes: fileOf(head, first, chunks) };

  async function snapshotFrom(index: number): Promise<S | 'failed' | 'ended'> {
    for (;;) {
      const snapshot = newest();
      if (snapshot !== null && snapshot.index >= index) return snapshot;
      if (index === 0) return 'failed'; // Nothing was decided yet.
      if (signal?.aborted) return 'ended';
      let stop: () => void = () => undefined;
      const told = new Promise<'failed' | 'taken' | 'ended'>((resolve) => {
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
      const what = await Promise.race([told, ended.then(() => 'ended' as const)]).finally(stop);
      if (what !== 'taken') return what;
    }
  }
}

/** The head, and the chunks behind it. A generator alone would not let go of the snapshot where its reader leaves before the first chunk. */
function fileOf(
  head: Uint8Array,
  first: IteratorResult<Uint8Array>,
  chunks: AsyncIterator<Uint8Array>,
): AsyncIterableIterator<Uint8Array> {
  const file = (async function* () {
    yield head;
    for (let next = first; !next.done; next = await chunks.next()) yield next.value;
  })();
  return {
    [Symbol.asyncIterator]() {
      return this;
    },
    next: () => file.next(),
    async return() {
      await chunks.return?.();
      return file.return(undefined);
    },
  };
}
