/** Gathers the contents of a log's folder. Its memory grows with the segments and faults, not with the records. */
import { existsSync } from 'node:fs';
import { type InspectEvent, inspectLog } from '@dsys/wal/file';
import type { Context } from '../../shared/context.ts';
import { CommandError, EXIT, inputError } from '../../shared/exit.ts';
import { cannotRead } from '../../shared/file.ts';
import { startProgress } from '../../shared/progress.ts';

export type RecordEvent = Extract<InspectEvent, { type: 'record' }>;
type WalkEnd = Extract<InspectEvent, { type: 'end' }>['end'];

/** The records of one segment. */
export interface SegmentShare {
  readonly name: string;
  first: number;
  last: number;
  records: number;
  /** Bytes of the records' payloads. */
  bytes: number;
  /** The boots that wrote into the segment. */
  readonly boots: Set<number>;
}

/** The contents of a log, without the records. */
export interface LogScan {
  readonly log: Extract<InspectEvent, { type: 'log' }>;
  readonly segments: readonly SegmentShare[];
  readonly faults: readonly Extract<InspectEvent, { type: 'fault' }>['fault'][];
  readonly end: WalkEnd;
  readonly snapshots: readonly Extract<InspectEvent, { type: 'snapshot' }>[];
}

export interface ScanOptions {
  /** Whether to verify all bytes of the snapshots. */
  readonly verifySnapshots: boolean;
  readonly onRecord?: (record: RecordEvent) => void | Promise<void>;
}

/**
 * Reads a whole log, with progress on stderr. Throws `Stopped` after Ctrl-C, and an input error for a folder
 * without a log.
 */
export async function scanLog(context: Context, folder: string, options: ScanOptions): Promise<LogScan> {
  const { verifySnapshots, onRecord } = options;
  const segments = new Map<string, SegmentShare>();
  const faults: LogScan['faults'][number][] = [];
  const snapshots: LogScan['snapshots'][number][] = [];
  let log: LogScan['log'] | undefined;
  let end: WalkEnd | undefined;
  let records = 0;
  let progress = startProgress(context.io, { name: folder, unit: 'records', totalBytes: undefined });

  const shareOf = (name: string): SegmentShare => {
    const known = segments.get(name);
    if (known !== undefined) return known;
    const share = { name, first: 0, last: 0, records: 0, bytes: 0, boots: new Set<number>() };
    segments.set(name, share);
    return share;
  };

  try {
    for await (const event of inspectLog(folder, { verifySnapshots })) {
      context.throwIfStopped();
      switch (event.type) {
        case 'log':
          log = event;
          progress.stop();
          progress = startProgress(context.io, {
            name: folder,
            unit: 'records',
            totalBytes: event.segments * event.segmentBytes,
          });
          break;
        case 'record': {
          const share = shareOf(event.segment.name);
          if (share.records === 0) share.first = event.position;
          share.last = event.position;
          share.records++;
          share.bytes += event.bytes.length;
          share.boots.add(event.boot);
          records++;
          progress.update((segments.size - 1) * log!.segmentBytes + event.endOffset, records);
          await onRecord?.(event);
          break;
        }
        case 'mark':
          shareOf(event.segment.name).boots.add(event.boot);
          break;
        case 'fault':
          faults.push(event.fault);
          break;
        case 'end':
          end = event.end;
          break;
        case 'snapshot':
          snapshots.push(event);
          break;
        default:
          event satisfies never;
      }
    }
  } catch (error) {
    throw cannotReadLog(folder, error);
  } finally {
    progress.stop();
  }

  return { log: log!, segments: [...segments.values()], faults, end: end!, snapshots };
}

/** Maps a missing log to an input error, and a corrupted manifest to exit code 1. Returns other errors unchanged. */
export function cannotReadLog(folder: string, error: unknown): unknown {
  switch ((error as { code?: unknown } | null)?.code) {
    case 'log-missing':
      if (!existsSync(folder)) {
        return inputError(
          `${folder}: the folder does not exist`,
          'Check the path; relative paths begin at the current folder.',
        );
      }
      return inputError(`${folder}: there is no log in it`, 'Pass the folder that was passed to openLog.');
    case 'log-other-kind':
      return inputError((error as Error).message, 'Pass the folder that was passed to openLog.');
    case 'log-damaged':
      return new CommandError(EXIT.finding, (error as Error).message, 'Bring the node up to date from its peers.');
    case 'log-newer-version':
      return inputError(`${folder}: a later release wrote this log`, 'Upgrade @dsys/cli: npm install -g @dsys/cli.');
    default:
      return cannotRead(folder, error);
  }
}
