/**
 * Detects that snapshots were deleted behind the log's back, so that the log's owner can write them again. If their
 * folder is gone too, it recreates the folder.
 *
 * It acts after two consecutive misses, because a recursive deletion of the log's directory may start with this folder.
 * It never creates the log's directory, whose path may now be on another volume.
 */
import { dirname, join } from 'node:path';
import { MISSES_REQUIRED } from './directory-monitor.ts';
import { errorCode, type FileSystem } from './filesystem.ts';

export class SnapshotFolder {
  /** Number of times that the folder, or files in it, were lost. */
  losses = 0;
  /** The files that must exist. Add a file once it is in place, and delete it from this set before removing it. */
  readonly expected: Set<string> = new Set();
  private readonly files: FileSystem;
  private readonly path: string;
  private misses = 0;
  private isChecking = false;

  constructor(files: FileSystem, path: string) {
    this.files = files;
    this.path = path;
  }

  /** Whether a loss was found, and the folder is not known to be durable again. */
  get isLost(): boolean {
    return this.misses >= MISSES_REQUIRED;
  }

  /** Resolves to whether `losses` has risen. Call it only if the log's directory is the open one. */
  async check(): Promise<boolean> {
    if (this.isChecking) return false;

    this.isChecking = true;
    try {
      const hasFolder = await this.exists(this.path);
      const vanished = await this.vanishedFiles();
      if (!this.isLost) this.misses = hasFolder && vanished.length === 0 ? 0 : this.misses + 1;
      if (!this.isLost) return false;

      if (!hasFolder) await this.files.makeFolder(this.path, { recursive: false });
      await this.files.syncFolder(dirname(this.path));
      for (const name of vanished) this.expected.delete(name);
      this.misses = 0;
      this.losses++;
      return true;
    } catch {
      return false; // The disk may be full. The next check tries again.
    } finally {
      this.isChecking = false;
    }
  }

  /** Checks each file, because listing the folder would need a file descriptor. */
  private async vanishedFiles(): Promise<string[]> {
    const vanished: string[] = [];
    for (const name of [...this.expected]) {
      const exists = await this.exists(join(this.path, name));
      // The owner may have removed the file meanwhile.
      if (!exists && this.expected.has(name)) vanished.push(name);
    }
    return vanished;
  }

  private exists(path: string): Promise<boolean> {
    return this.files.identityOf(path).then(
      () => true,
      (error: unknown) => (errorCode(error) === 'ENOENT' ? false : Promise.reject(error)),
    );
  }
}
