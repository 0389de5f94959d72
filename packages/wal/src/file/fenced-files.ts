/** Applies rule 2 of `lease.ts` to every call that changes a log's directory: segments, spares and snapshots alike. */
import type { DiskFile, FileSystem } from './filesystem.ts';
import type { Lease } from './lease.ts';
import { durably } from './pool.ts';

/** Returns a file system whose changes start, and are reported as complete, only while the lease is valid. */
export function fencedFiles(files: FileSystem, lease: Lease): FileSystem {
  async function fenced(change: () => Promise<void>): Promise<void> {
    await lease.confirmed();
    await change();
    await lease.confirmed();
  }

  const fencedFile = (file: DiskFile): DiskFile => ({
    identity: () => file.identity(),
    size: () => file.size(),
    read: (target, position) => file.read(target, position),
    close: () => file.close(),
    write: (bytes, position) => fenced(() => file.write(bytes, position)),
    sync: () => fenced(() => file.sync()),
    writeDurably: (bytes, position, done) =>
      void fenced(() => durably(file, bytes, position)).then(() => done(null), done),
  });

  return {
    get sharesThreadPool() {
      return files.sharesThreadPool === true;
    },
    list: (folder) => files.list(folder),
    readSymlink: (path) => files.readSymlink(path),
    realPath: (path) => files.realPath(path),
    identityOf: (path) => files.identityOf(path),
    typeOf: (folder) => files.typeOf(folder),
    async open(path, how) {
      // A new file is empty, so there is nothing to acknowledge afterwards.
      if (how === 'create') await lease.confirmed();
      return fencedFile(await files.open(path, how));
    },
    makeFolder: (folder, options) => fenced(() => files.makeFolder(folder, options)),
    rename: (from, to) => fenced(() => files.rename(from, to)),
    link: (from, to) => fenced(() => files.link(from, to)),
    makeSymlink: (text, path) => fenced(() => files.makeSymlink(text, path)),
    remove: (path) => fenced(() => files.remove(path)),
    syncFolder: (folder) => fenced(() => files.syncFolder(folder)),
  };
}
