/** Snapshot I/O of a simulated node. Tasks complete one at a time. */
import type { Executor, ProtocolTypes, WriteSnapshot } from '@dsys/core';
import type { MemoryDisk } from '@dsys/wal';
import { digestOf } from '../runs/digest.ts';

/** A pending snapshot task. */
export type SnapshotJob =
  | { readonly type: 'read'; readonly name: string; readonly offset: number; readonly maxBytes: number }
  | { readonly type: 'write'; readonly chunk: WriteSnapshot }
  | { readonly type: 'take'; readonly name: string; readonly index: number; readonly bytes: Uint8Array };

/** Returns the task's fingerprint. */
export function jobText(job: SnapshotJob): string {
  switch (job.type) {
    case 'read':
      return `read ${job.name} ${job.offset}+${job.maxBytes}`;
    case 'write': {
      const { name, offset, bytes, isLast } = job.chunk;
      return `write ${name} ${offset}=${digestOf(bytes)}${isLast ? ' last' : ''}`;
    }
    case 'take':
      return `take ${job.name} ${job.index}=${digestOf(job.bytes)}`;
  }
}

/** Executes the task and notifies the executor. No flush may be pending. */
export function doJob<V extends ProtocolTypes>(
  job: SnapshotJob,
  disk: MemoryDisk,
  executor: Executor<V>,
  now: number,
): void {
  const { snapshots } = disk;
  switch (job.type) {
    case 'read': {
      const { name, offset, maxBytes } = job;
      try {
        const bytes = snapshots.read(name, offset, maxBytes);
        const isLast = snapshots.read(name, offset + bytes.length, 1).length === 0;
        executor.snapshotRead(now, name, offset, bytes, isLast);
      } catch {
        executor.snapshotRead(now, name, offset, null, false);
      }
      break;
    }
    case 'write': {
      const { name, offset, bytes, isLast } = job.chunk;
      if (offset === 0) {
        snapshots.abort(name);
        if (snapshots.list().some((each) => each.name === name)) snapshots.remove(name);
        snapshots.begin(name);
      }

      snapshots.write(name, bytes);
      const info = isLast ? snapshots.finish(name) : null;
      if (isLast) flushSnapshots(disk);
      executor.snapshotWritten(now, name, offset + bytes.length, info);
      break;
    }
    case 'take': {
      const { name, index, bytes } = job;
      snapshots.begin(name);
      snapshots.write(name, bytes);
      const info = snapshots.finish(name);
      flushSnapshots(disk);
      executor.snapshotted(now, name, index, info);
      break;
    }
  }
}

function flushSnapshots(disk: MemoryDisk): void {
  if (disk.flush()) disk.flushed();
}
