/**
 * Suspends a node while its data directory is missing. The driver then exchanges no messages and accepts no requests, so
 * the node neither leads, votes nor acknowledges. To the protocol, this is a network partition, which it tolerates.
 *
 * The node stays live, because its memory may be the last copy of the data. The suspension ends when the storage finds
 * its files again.
 *
 * `docs/decisions/0122-missing-directories.md` has the reasons.
 */
import type { Storage } from '@dsys/wal';
import type { Log } from '../telemetry/hooks.ts';

/** Returns full sentences that tell an operator what to do if this directory is lost. */
type DirectoryRemedy = (directory: string) => string;

export class Suspension {
  isActive = false;
  /** The protocol's remedy, followed by the additions of the layers above it. */
  readonly remedies: DirectoryRemedy[] = [];
  private readonly storage: Storage;
  private unsubscribe: (() => void) | undefined;

  constructor(storage: Storage) {
    this.storage = storage;
  }

  begin(log: (level: Parameters<Log>[0], message: string) => void, onChange: () => void): void {
    const update = (): void => {
      const detail = this.detail();
      if (this.isActive === (detail !== null)) return;

      this.isActive = detail !== null;
      onChange();
      log(this.isActive ? 'error' : 'info', detail ?? 'the data directory is back, so the node has resumed');
    };

    this.unsubscribe = this.storage.onDirectoryChange?.(update);
    update();
  }

  stop(): void {
    this.unsubscribe?.();
  }

  /** Returns the problem and its remedies, or null if the directory is in place. */
  detail(): string | null {
    const directory = this.storage.status().missingDirectory;
    if (directory === undefined) return null;

    return [
      `the data directory ${directory} was deleted, moved or replaced by a copy, so this member acknowledges nothing.`,
      'Do not stop it yet: its memory may be the last copy of the data. If the original directory exists, move it back, and the member resumes.',
      'Never restart on a copy, which can lack acknowledged writes.',
      ...this.remedies.map((remedy) => remedy(directory)),
      'See the guide "Backups and recovery".',
    ].join(' ');
  }
}
