import { join } from 'node:path';
import { isError, resolveOptions } from '@dsys/codec';
import { WalError } from '../errors.ts';
import type { WalkEnd, WalkEvent } from '../format/walk.ts';
import { walkLog } from '../format/walk.ts';
import type { SnapshotInfo } from '../snapshot.ts';
import { pathOf, readFolder, SNAPSHOTS } from './folder.ts';
import { nodeFiles } from './node-files.ts';
import { sourceOf } from './scan.ts';
import { FileSnapshots } from './snapshots.ts';

/**
 * An item yielded by {@link inspectLog}: first the log's metadata, then its records, marks and faults, then its end,
 * and finally its snapshots.
 */
export type InspectEvent =
  | {
      readonly type: 'log';
      readonly folder: string;
      readonly logId: string;
      readonly segmentBytes: number;
      readonly segments: number;
      readonly spareSegments: number;
    }
  | WalkEvent
  | { readonly type: 'end'; readonly end: WalkEnd }
  | {
      readonly type: 'snapshot';
      readonly snapshot: SnapshotInfo /** Description of the corruption, or `null` if none was found. */;
      readonly fault: string | null;
    };

/** Options of {@link inspectLog}. */
export interface InspectOptions {
  /**
   * Whether to verify every block of each snapshot. If `false`, only the trailer is checked.
   *
   * @defaultValue `true`
   */
  readonly verifySnapshots?: boolean;
}

/**
 * Lists the contents of a log for diagnosis, without locking or modifying it. It yields every record with a valid
 * checksum, including records after a corrupted region. If the log is in use, the latest flushes may be missing or
 * appear torn. Rejects like {@link openLog} if the directory is not a log.
 *
 * @example
 * ```ts
 * import { inspectLog } from '@dsys/wal/file';
 *
 * for await (const event of inspectLog('data/log')) {
 *   if (event.type === 'fault') console.log(event.fault.reason);
 * }
 * ```
 */
export async function* inspectLog(folder: string, options: InspectOptions = {}): AsyncGenerator<InspectEvent> {
  const { verifySnapshots = true } = resolveOptions('inspectLog', options, { verifySnapshots: true });
  const path = pathOf(folder);
  const contents = await readFolder(nodeFiles, path);
  if (contents?.manifest == null) throw new WalError('log-missing', `there is no log in ${path}`);

  const { manifest, segments, spares } = contents;
  const logId = manifest.logId.toHex();
  yield {
    type: 'log',
    folder: path,
    logId,
    segmentBytes: manifest.segmentBytes,
    segments: segments.length,
    spareSegments: spares.length,
  };

  // `walkLog` reports events synchronously. For backpressure, delay its next read until they have been consumed.
  let events: WalkEvent[] = [];
  let wake: () => void = () => undefined;
  let resume: () => void = () => undefined;
  const source = sourceOf(nodeFiles, path, manifest, segments);
  const paced = {
    ...source,
    async read(segment: (typeof segments)[number]) {
      wake();
      if (events.length > 0) await new Promise<void>((taken) => (resume = taken));
      return source.read(segment);
    },
  };

  let ended: { end: WalkEnd } | { error: unknown } | null = null;
  void walkLog(paced, (event) => events.push(event))
    .then(
      (end) => (ended = { end }),
      (error: unknown) => (ended = { error }),
    )
    .then(() => wake());

  for (;;) {
    const taken = events;
    events = [];
    yield* taken;
    resume();

    const outcome = ended as { end: WalkEnd } | { error: unknown } | null;
    if (outcome !== null && events.length === 0) {
      if ('error' in outcome) throw outcome.error;
      yield { type: 'end', end: outcome.end };
      break;
    }

    if (events.length === 0) await new Promise<void>((resolveWake) => (wake = resolveWake));
  }

  if (!(await nodeFiles.list(path)).includes(SNAPSHOTS)) return;

  const snapshots = FileSnapshots.inspect(nodeFiles, join(path, SNAPSHOTS));
  for (const snapshot of await snapshots.list()) {
    let fault: string | null = snapshot.damaged ? 'its end is missing or bad' : null;
    try {
      if (verifySnapshots) for await (const _ of snapshots.read(snapshot.name)) void _;
    } catch (error) {
      fault = isError(error) ? error.message : String(error);
    }
    yield { type: 'snapshot', snapshot, fault };
  }
}
