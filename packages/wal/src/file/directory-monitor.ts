/**
 * Detects that the directory of an open log was deleted, moved or replaced by a copy. Writes to an open file still
 * succeed after that, but the next start would not find them.
 *
 * Once a second, the monitor checks that the path of the current segment leads to the open file. The directory is
 * *missing* after two consecutive checks have found no file or another one, and until a check finds the open file again.
 * Other errors prove nothing, and change nothing.
 *
 * `docs/decisions/0122-missing-directories.md` has the reasons.
 */
import { join } from 'node:path';
import { errorCode } from './filesystem.ts';
import type { Machine } from './machine.ts';
import type { OpenSegment } from './pool.ts';

export const CHECK_MS = 1_000;
export const MISSES_REQUIRED = 2;

type Finding = 'present' | 'absent' | 'unknown';

export class DirectoryMonitor {
  /** Called whenever `isMissing` has changed, and by `notify`. */
  readonly listeners: Set<() => void> = new Set();
  /** Called after each periodic check that has found the open file. */
  onPresent: (() => void) | undefined;
  private readonly machine: Machine;
  private readonly folder: string;
  private currentSegment: () => OpenSegment | null = () => null;
  /** The identity of the segment that was checked last. It saves a system call per check. */
  private known: { readonly segment: OpenSegment; readonly identity: string } | null = null;
  private misses = 0;
  /** Null unless the monitor is running. */
  private cancelTimer: (() => void) | null = null;

  constructor(machine: Machine, folder: string) {
    this.machine = machine;
    this.folder = folder;
  }

  get isMissing(): boolean {
    return this.misses >= MISSES_REQUIRED;
  }

  start(currentSegment: () => OpenSegment | null): void {
    this.currentSegment = currentSegment;
    this.schedule();
  }

  stop(): void {
    this.cancelTimer?.();
    this.cancelTimer = null;
  }

  /** Checks the path now, without affecting `isMissing`. It never rejects. */
  async check(): Promise<Finding> {
    const segment = this.currentSegment();
    if (segment === null) return 'unknown';

    const finding = await this.compare(segment).catch((error: unknown) =>
      errorCode(error) === 'ENOENT' ? ('absent' as const) : ('unknown' as const),
    );

    // After a rollover, the log itself may have closed and recycled that segment.
    return segment === this.currentSegment() ? finding : this.check();
  }

  private async compare(segment: OpenSegment): Promise<Finding> {
    const atPath = await this.machine.files.identityOf(join(this.folder, segment.name));
    if (this.known?.segment === segment && this.known.identity === atPath) return 'present';

    const identity = await segment.file.identity();
    this.known = { segment, identity };
    return identity === atPath ? 'present' : 'absent';
  }

  private schedule(): void {
    this.cancelTimer = this.machine.after(CHECK_MS, () => void this.tick());
  }

  private async tick(): Promise<void> {
    const finding = await this.check();
    if (this.cancelTimer === null) return;
    this.schedule();

    const wasMissing = this.isMissing;
    if (finding === 'present') this.misses = 0;
    if (finding === 'absent') this.misses++;
    if (this.isMissing !== wasMissing) this.notify();
    if (finding === 'present') this.onPresent?.();
  }

  notify(): void {
    for (const listener of [...this.listeners]) listener();
  }
}
