/**
 * Recreates the folder of snapshots if only it was deleted, so that the log's owner can write its files again.
 *
 * It acts after two consecutive misses, because a recursive deletion of the log's directory may start with this folder.
 * It never creates the log's directory, whose path may now be on another volume.
 */
import { dirname } from 'node:path';
import { MISSES_REQUIRED } from './directory-monitor.js';
import { errorCode, type FileSystem } from './filesystem.js';

export class SnapshotFolder {
  /** Number of times that the folder was lost and recreated. */
  losses = 0;
  private readonly files: FileSystem;
  private readonly path: string;
  private misses = 0;
  private isChecking = false;

  constructor(files: FileSystem, path: string) {
    this.files = files;
    this.path = path;
  }

  /** Whether the folder is gone, or its replacement is not durable yet. */
  get isLost(): boolean {
    return this.misses >= MISSES_REQUIRED;
  }

  /** Resolves to whether it has recreated the folder. Call it only if the log's directory is the open one. */
  async check(): Promise<boolean> {
    if (this.isChecking) return false;

    this.isChecking = true;
    try {
      const exists = await this.exists();
      if (!this.isLost) this.misses = exists ? 0 : this.misses + 1;
      if (!this.isLost) return false;

      if (!exists) await this.files.makeFolder(this.path, { recursive: false });
      await this.files.syncFolder(dirname(this.path));
      this.misses = 0;
      this.losses++;
      return true;
    } catch {
      return false; // The disk may be full. The next check tries again.
    } finally {
      this.isChecking = false;
    }
  }

  private exists(): Promise<boolean> {
    return this.files.identityOf(this.path).then(
      () => true,
      (error: unknown) => (errorCode(error) === 'ENOENT' ? false : Promise.reject(error)),
    );
  }
}
