/** A durable flag with a log index: an empty file in the snapshot store, whose name ends with that index. */
import type { SnapshotStore } from '@dsys/wal';
import { writeFile } from './files.ts';

export class Marker {
  /** The log index, or null if the flag is not set. `store` makes a change durable. */
  index: number | null = null;
  private readonly files: SnapshotStore;
  private readonly prefix: string;
  private stored: number | null | 'unknown' = null;
  private storing: Promise<unknown> = Promise.resolve();

  constructor(files: SnapshotStore, prefix: string) {
    this.files = files;
    this.prefix = prefix;
  }

  /** Whether a crash could lose the flag. */
  get isVolatile(): boolean {
    return this.index !== null && this.index !== this.stored;
  }

  /** Whether the disk has the present value, be it set or cleared. */
  get isStored(): boolean {
    return this.index === this.stored;
  }

  async load(): Promise<void> {
    const indexes = await this.indexesOnDisk();
    this.index = indexes.length === 0 ? null : Math.max(...indexes);
    this.stored = this.index;
  }

  /** Writes or removes the file, if necessary. Resolves with the index that it wrote, and rejects if the disk fails. */
  store(): Promise<number | null> {
    const update = async (): Promise<number | null> => {
      const { files, index, prefix } = this;
      if (index === this.stored) return null;
      this.stored = 'unknown';
      const found = await this.indexesOnDisk();
      if (index !== null && !found.includes(index)) await writeFile(files, prefix + index);
      for (const other of found) if (other !== index) await files.remove(prefix + other);
      this.stored = index;
      return index;
    };

    const storing = this.storing.then(update, update);
    this.storing = storing;
    return storing;
  }

  /** Like `store`, after the file may have been deleted. */
  async rewrite(): Promise<void> {
    if (this.index !== null) this.stored = 'unknown';
    await this.store();
  }

  private async indexesOnDisk(): Promise<number[]> {
    const own = (await this.files.list()).filter(({ name }) => name.startsWith(this.prefix));
    return own.map(({ name }) => Number(name.slice(this.prefix.length)));
  }
}
