/**
 * Records the digest of each entry with calls, so that a replay can be compared with the first run.
 *
 * Guarantee: the operating system has a call's record before this member returns the call's result, unless the write fails
 * or takes longer than `MAX_WAIT_MS`. That call is then unverified, but it does not fail.
 *
 * Guarantee: a start writes nothing until the cluster serves a new call. Otherwise, a member that has no record of a call
 * would record what wrong code makes of it, and then refuse the correct code.
 */
import type { SideFile } from '@dsys/wal';
import type { Clock } from '../../../driver/time/clock.ts';
import type { TimedEntry } from '../../../replicated/service-machine.ts';
import { DigestRecords, offsetOf, RECORD_BYTES, RING_RECORDS, sealOf } from './digest-records.ts';

/** The other members can commit calls while this one's disk hangs, so their results must not wait for long. */
export const MAX_WAIT_MS = 500;
/** A write costs about a tenth of a small call, so a member that answers none of the calls pauses between its writes. */
export const PAUSE_MS = 100;

export interface JournalParts {
  readonly file: SideFile;
  readonly diskId: string;
  readonly clock: Pick<Clock, 'wakeAfter'>;
  /** Called at the first read or write that fails. */
  readonly onError: (error: unknown) => void;
}

export class DigestJournal {
  /** The indexes of the first and the last entry that the member has replayed without a record, if any. */
  unverified: { readonly first: number; readonly last: number } | null = null;
  private readonly parts: JournalParts;
  /** The records of earlier processes. It is null once the member has caught up, and so has passed all of them. */
  private earlier: DigestRecords | null = null;
  /** The digests and seals of consecutive log indexes, from `firstUnwritten`. An entry without calls has two zeros. */
  private unwritten: number[] = [];
  private firstUnwritten = 0;
  /** The end of the last requested write. It never rejects, and is null while no write is in progress. */
  private writing: Promise<void> | null = null;
  /** Whether a write waits for the one in progress. It will take all records that are unwritten by then. */
  private isQueued = false;
  /** Whether a wait has timed out, and the disk has not completed a write since. */
  private isHung = false;
  /** It is set during the pause after `writeSoon`. */
  private cancelPause: (() => void) | null = null;
  /** Whether `writeSoon` was called during that pause. */
  private isDue = false;
  private hasFailed = false;
  private isClosed = false;

  static async open(parts: JournalParts): Promise<DigestJournal> {
    const journal = new DigestJournal(parts);
    const bytes = await parts.file.read().catch((error: unknown) => journal.report(error));
    journal.earlier = new DigestRecords(parts.diskId, bytes ?? new Uint8Array(0));
    return journal;
  }

  private constructor(parts: JournalParts) {
    this.parts = parts;
  }

  /** Whether a new call must start a write, or wait for one. */
  get isBehind(): boolean {
    return this.earlier === null && (this.unwritten.length > 0 || this.writing !== null);
  }

  /** Whether an earlier process has recorded another digest for this entry. It updates `unverified`. */
  contradicts(entry: TimedEntry, digest: number): boolean {
    const recorded = this.earlier?.find(entry);
    if (recorded === null) this.unverified = { first: this.unverified?.first ?? entry.index, last: entry.index };
    return (recorded ?? digest) !== digest;
  }

  add(entry: TimedEntry, digest: number): void {
    const position = entry.index - this.firstUnwritten;
    // The start of a run that is longer than the ring would be overwritten anyway.
    if (this.unwritten.length === 0 || position >= RING_RECORDS) {
      this.unwritten = [];
      this.firstUnwritten = entry.index;
    }

    const { unwritten } = this;
    while (unwritten.length < 2 * (entry.index - this.firstUnwritten)) unwritten.push(0);
    unwritten.push(digest, sealOf(this.parts.diskId, entry, digest));
  }

  onCaughtUp(): void {
    this.earlier = null;
  }

  /** Starts to write the records that have been added. */
  write(): void {
    if (this.unwritten.length === 0 || this.isQueued || this.isClosed) return;

    if (this.writing === null) {
      this.track(this.writeNow());
    } else {
      this.isQueued = true;
      this.track(this.writing.then(() => this.writeNow()));
    }
  }

  /** Like `write`, but it starts at most one write to a disk per `PAUSE_MS`. */
  writeSoon(): void {
    this.isDue = this.cancelPause !== null;
    if (this.isDue || this.isClosed) return;

    this.write();
    if (this.writing === null) return;
    this.cancelPause = this.parts.clock.wakeAfter(PAUSE_MS, () => {
      this.cancelPause = null;
      if (this.isDue) this.writeSoon();
    });
  }

  /** Resolves when the requested writes have ended, or after `MAX_WAIT_MS`. It returns no promise if there is no wait. */
  written(): Promise<void> | undefined {
    const { writing } = this;
    if (writing === null || this.isHung) return undefined;

    return new Promise((resolve) => {
      const cancel = this.parts.clock.wakeAfter(MAX_WAIT_MS, () => {
        this.isHung = true;
        resolve();
      });
      void writing.then(() => {
        cancel();
        resolve();
      });
    });
  }

  /** It waits like `written`, and never rejects. */
  close(): Promise<void> | undefined {
    const { file } = this.parts;
    this.cancelPause?.();
    if (this.isDue) this.write();
    this.isClosed = true;
    this.track(this.writing === null ? file.close() : this.writing.then(() => file.close()));
    return this.written();
  }

  private writeNow(): Promise<void> | undefined {
    const { file } = this.parts;
    const bytes = new Uint8Array(4 * this.unwritten.length);
    const view = new DataView(bytes.buffer);
    for (let i = 0; i < this.unwritten.length; i++) view.setInt32(4 * i, this.unwritten[i]!);
    this.unwritten = [];
    this.isQueued = false;

    const offset = offsetOf(this.firstUnwritten);
    const room = RING_RECORDS * RECORD_BYTES - offset;
    if (bytes.length <= room) return file.write(bytes, offset);

    const writeRest = (): Promise<void> | undefined => file.write(bytes.subarray(room), 0);
    return file.write(bytes.subarray(0, room), offset)?.then(writeRest) ?? writeRest();
  }

  private track(work: Promise<void> | undefined): void {
    if (work === undefined) return;

    const end = (): void => {
      this.isHung = false;
      if (this.writing === writing) this.writing = null;
    };
    const writing = work.then(end, (error: unknown) => {
      end();
      this.report(error);
    });
    this.writing = writing;
  }

  private report(error: unknown): undefined {
    if (!this.hasFailed) this.parts.onError(error);
    this.hasFailed = true;
  }
}
