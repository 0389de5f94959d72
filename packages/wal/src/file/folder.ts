/**
 * Layout of a log directory:
 *
 *     dsys-wal                 manifest: kind, version, log ID, segment size, checksum; created last
 *     0000000000000007.wal     segments, by number
 *     spare-3.wal              preallocated files for future segments
 *     spare-0.tmp              reserves space for the next lock file, in case the disk fills up
 *     snapshots/               finished snapshots, NAME.snap
 *     lock, lock-…             the owner and the contenders; see lock.ts
 *     unfinished-restore/      a log that is being restored; see restore.ts
 *     *.tmp                    incomplete files, removed when the log is opened
 */
import { join, resolve } from 'node:path';
import { wrongType } from '@dsys/codec';
import { xxh64Bytes } from '@dsys/hash';
import { WalError } from '../errors.ts';
import { FORMAT_VERSION } from '../format/segment.ts';
import type { SegmentFile } from '../format/walk.ts';
import { errorCode, type FileSystem, readEntireFile } from './filesystem.ts';

export const MANIFEST = 'dsys-wal';
export const DRAFT = 'dsys-wal.tmp';
export const SNAPSHOTS = 'snapshots';
export const UNFINISHED_RESTORE = 'unfinished-restore';
/** A new file system has this directory. */
export const LOST_AND_FOUND = 'lost+found';
/** Earlier releases treat this file as an incomplete spare and remove it. */
export const LOCK_RESERVE = 'spare-0.tmp';

/** The contents of the file `dsys-wal`. */
export interface Manifest {
  readonly logId: Uint8Array;
  readonly segmentBytes: number;
}

export interface FolderContents {
  /** `null` if the directory has no log, or its creation was interrupted. */
  readonly manifest: Manifest | null;
  /** Sorted by number, the lowest first. */
  readonly segments: readonly SegmentFile[];
  readonly spares: readonly string[];
  /** Incomplete temporary files. */
  readonly unfinished: readonly string[];
}

/** Validates a directory argument and returns its absolute path. */
export function pathOf(folder: string): string {
  if (typeof folder !== 'string') throw wrongType('folder', 'a string', folder);
  return resolve(folder);
}

/** The name of a segment's file. */
export function segmentName(number: number): string {
  return `${String(number).padStart(16, '0')}.wal`;
}

/** Scans a log directory. Returns `null` if it does not exist. Rejects with `log-other-kind` or `log-newer-version`. */
export async function readFolder(files: FileSystem, folder: string): Promise<FolderContents | null> {
  let names: string[];
  try {
    names = await files.list(folder);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    if (errorCode(error) === 'ENOTDIR') throw new WalError('log-other-kind', `${folder} is a file, not a folder`);
    throw error;
  }

  const segments: SegmentFile[] = [];
  const spares: string[] = [];
  const unfinished: string[] = [];
  const foreign: string[] = [];
  for (const name of names.sort()) {
    if (name === LOCK_RESERVE || name === LOST_AND_FOUND) continue;

    if (/^\d{16}\.wal$/.test(name)) {
      segments.push({ name, number: Number(name.slice(0, 16)) });
    } else if (/^spare-\d+\.wal$/.test(name)) {
      spares.push(name);
    } else if (/^(?:spare-\d+|dsys-wal)\.tmp$/.test(name)) {
      unfinished.push(name);
    } else if (!/^(?:dsys-wal|snapshots|lock|lock-[0-9a-f]{16}\.(?:tmp|socket)|lock-after-[0-9a-f]{16})$/.test(name)) {
      foreign.push(name);
    }
  }

  if (names.includes(UNFINISHED_RESTORE) && !names.includes(MANIFEST)) {
    throw new WalError(
      'log-other-kind',
      `the restore into ${folder} has not finished; if it was interrupted, delete the directory's contents and restore again`,
    );
  }

  const isOurs = names.includes(MANIFEST) || names.includes(DRAFT);
  const unexpected = foreign[0] ?? segments[0]?.name ?? spares[0];
  if (!isOurs && unexpected !== undefined) {
    throw new WalError(
      'log-other-kind',
      `${folder} contains ${unexpected} but no log; use an empty directory for a new log`,
    );
  }

  const manifest = names.includes(MANIFEST)
    ? parseManifest(new TextDecoder().decode(await readEntireFile(files, join(folder, MANIFEST))), folder)
    : null;
  return { manifest, segments, spares, unfinished };
}

/** Writes the line of the manifest. */
export function manifestLine({ logId, segmentBytes }: Manifest): string {
  const id = logId.toHex();
  const line = `dsys-wal ${FORMAT_VERSION} ${id} ${segmentBytes}`;
  return `${line} ${checksum(line)}\n`;
}

/** Parses the manifest. Throws if it is corrupted or is not a manifest. */
export function parseManifest(text: string, folder: string): Manifest {
  const [, line, version, id, segmentBytes, sum] =
    /^(dsys-wal (\d{1,9}) ([0-9a-f]{32}) (\d{1,10})) ([0-9a-f]{16})\n$/.exec(text) ?? [];
  if (/^dsys-wal \d+ /.test(text) && Number(text.split(' ')[1]) > FORMAT_VERSION) {
    throw new WalError(
      'log-newer-version',
      `the log in ${folder} was written by a newer release; upgrade @dsys/wal to open it`,
    );
  }

  if (line === undefined || sum !== checksum(line)) {
    const damaged = text.startsWith('dsys-wal');
    throw new WalError(
      damaged ? 'log-damaged' : 'log-other-kind',
      `${join(folder, MANIFEST)} is ${damaged ? 'damaged' : 'not a log manifest'}`,
    );
  }

  if (version !== String(FORMAT_VERSION)) {
    throw new WalError('log-other-kind', `the log has the invalid format version ${version}`);
  }
  return { logId: Uint8Array.fromHex(id!), segmentBytes: Number(segmentBytes) };
}

function checksum(line: string): string {
  const bytes = new TextEncoder().encode(line);
  const sum = new Uint32Array(2);
  xxh64Bytes(bytes, 0, bytes.length, sum);
  return sum[1]!.toString(16).padStart(8, '0') + sum[0]!.toString(16).padStart(8, '0');
}
