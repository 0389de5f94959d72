import { join } from 'node:path';
import { resolveOptions } from '@dsys/codec';
import { WalError } from '../errors.js';
import type { WalkEnd, WalkEvent } from '../format/walk.js';
import { walkLog } from '../format/walk.js';
import type { SnapshotInfo } from '../snapshot.js';
import { pathOf, readFolder, SNAPSHOTS } from './folder.js';
import { nodeFiles } from './node-files.js';
import { sourceOf } from './scan.js';
import { FileSnapshots } from './snapshots.js';

/** The contents of a log's folder, in the order in which they are found. */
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
      readonly snapshot: SnapshotInfo /** The snapshot's fault; `null` when all of it verifies. */;
      readonly fault: string | null;
    };

export interface InspectOptions {
  /** Whether to verify all bytes of each snapshot, and not its last ones only. Default true. */
  readonly verifySnapshots?: boolean;
}

/**
 * Reads all of a log and changes nothing: no lock is taken, nothing is cut. It gives every record that verifies, also
 * behind damage. If the log is in use, the last flushes may be missing or look torn. Rejects as `openLog` does for a
 * folder that is no log.
 */
export async function* inspectLog(folder: string, options: InspectOptions = {}): AsyncGenerator<InspectEvent> {
  const { verifySnapshots = true } = resolveOptions('inspectLog', options, { verifySnapshots: true });
  const path = pathOf(folder);
  const contents = await readFolder(nodeFiles, path);
  if (contents?.manifest == null) throw new WalError('log-missing', `there is no log in ${path}`);
  const { manifest, segments, spares } = contents;
  const logId = [...manifest.logId].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  yield {
    type: 'log',
    folder: path,
    logId,
    segmentBytes: manifest.segmentBytes,
    segments: segments.length,
    spareSegments: spares.length,
  };

  // The walk reports events synchronously, and reads on only when they have been taken.
  let events: WalkEvent[] = [];
  let wake: () => void = () => undefined;
  let goOn: () => void = () => undefined;
  const source = sourceOf(nodeFiles, path, manifest, segments);
  const paced = {
    ...source,
    async read(segment: (typeof segments)[number]) {
      wake();
      if (events.length > 0) await new Promise<void>((taken) => (goOn = taken));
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
    goOn();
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
      fault = error instanceof Error ? error.message : String(error);
    }
    yield { type: 'snapshot', snapshot, fault };
  }
}
