/**
 * An in-memory file system that loses unsynced data. The caller of `crash` decides which unsynced sectors and directory
 * changes survive.
 */
import type { DiskFile, FileSystem } from '../src/file/filesystem.ts';
import type { Machine } from '../src/file/machine.ts';

const SECTOR = 512;
const BLOCK = 4096;

let inodeCount = 0;

class Inode {
  readonly identity = `${++inodeCount}`;
  durable: Uint8Array = new Uint8Array(0);
  cached: Uint8Array = new Uint8Array(0);
  readonly dirty = new Set<number>();

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length;
    if (end > this.cached.length) {
      const larger = new Uint8Array(end);
      larger.set(this.cached);
      this.cached = larger;
    }
    this.cached.set(bytes, position);
    for (let sector = Math.floor(position / SECTOR); sector * SECTOR < end; sector++) this.dirty.add(sector);
  }

  sync(): void {
    this.durable = this.cached.slice();
    this.dirty.clear();
  }

  /** A durable write syncs only its own sectors. */
  syncRange(position: number, length: number): void {
    if (this.durable.length < this.cached.length) {
      const grown = new Uint8Array(this.cached.length);
      grown.set(this.durable);
      this.durable = grown;
    }
    for (let sector = Math.floor(position / SECTOR); sector * SECTOR < position + length; sector++) {
      const [from, to] = [sector * SECTOR, (sector + 1) * SECTOR];
      this.durable.set(this.cached.subarray(from, to), from);
      this.dirty.delete(sector);
    }
  }

  settle(keep: (sector: number) => boolean): void {
    const grown = new Uint8Array(this.cached.length);
    grown.set(this.durable.subarray(0, grown.length));
    for (const sector of this.dirty) {
      const [from, to] = [sector * SECTOR, Math.min((sector + 1) * SECTOR, grown.length)];
      if (keep(sector)) grown.set(this.cached.subarray(from, to), from);
    }
    this.cached = grown;
    this.sync();
  }

  clone(): Inode {
    const copy = new Inode();
    copy.durable = this.durable.slice();
    copy.cached = this.cached.slice();
    for (const sector of this.dirty) copy.dirty.add(sector);
    return copy;
  }
}

/** Removes the drive and the backslashes that `node:path` adds on Windows, so that tests can name files as `/log/lock`. */
const normalize = (path: string): string => path.replace(/^[a-z]:/i, '').replaceAll('\\', '/');

type NameChange = (names: Map<string, Inode>) => void;

/** Thrown by every call once the power is gone. */
export class PowerCut extends Error {
  override readonly name = 'PowerCut';
}

export class CrashFiles implements FileSystem {
  private durableNames = new Map<string, Inode>();
  private names = new Map<string, Inode>();
  private changes: NameChange[] = [];
  private readonly folders = new Set<string>();
  /** Number of mutating calls so far. */
  steps = 0;
  /** The step at which the power fails. That call is skipped or only partly applied. */
  cutAt = Number.POSITIVE_INFINITY;
  /** After this many more durable writes, further ones reach only the cache and never complete. */
  hangsAfter = Number.POSITIVE_INFINITY;
  /** Errors to inject, by kind of call. */
  readonly failing = new Map<string, NodeJS.ErrnoException>();
  readonly calls: string[] = [];
  /** Bytes that all files together may have. */
  capacity = Number.POSITIVE_INFINITY;
  /** Bytes that may still be written. Overwrites count too, as on a copy-on-write file system. */
  room = Number.POSITIVE_INFINITY;

  /** The `f_type` of statfs(2). The default is that of ext4. */
  type = 0xef53;

  private step(kind: string, path: string): void {
    if (this.steps >= this.cutAt) throw new PowerCut();
    this.steps++;
    this.calls.push(`${kind} ${path}`);
    const error = this.failing.get(kind);
    if (error !== undefined) throw error;
  }

  private change(change: NameChange): void {
    change(this.names);
    this.changes.push(change);
  }

  async list(folder: string): Promise<string[]> {
    folder = normalize(folder);
    if (!this.folders.has(folder)) throw systemError('ENOENT');
    const prefix = `${folder}/`;
    const inside = [...this.names.keys(), ...this.folders].filter((name) => name.startsWith(prefix));
    return [...new Set(inside.map((name) => name.slice(prefix.length).split('/')[0]!))];
  }

  async makeFolder(folder: string): Promise<void> {
    this.folders.add(normalize(folder));
  }

  async open(path: string, how: 'create' | 'read' | 'write'): Promise<DiskFile> {
    path = normalize(path);
    if (this.failing.has('open')) throw this.failing.get('open');
    const there = this.names.get(path);
    if (how !== 'create') {
      if (there === undefined) throw systemError('ENOENT');
      return this.file(path, there);
    }
    if (there !== undefined) throw systemError('EEXIST');
    this.step('create', path);
    const inode = new Inode();
    this.change((names) => names.set(path, inode));
    return this.file(path, inode);
  }

  async rename(from: string, to: string): Promise<void> {
    [from, to] = [normalize(from), normalize(to)];
    this.step('rename', `${from} ${to}`);
    const inode = this.names.get(from);
    if (inode === undefined) throw systemError('ENOENT');
    this.change((names) => {
      if (names.get(from) !== inode) return;
      names.delete(from);
      names.set(to, inode);
    });
  }

  async link(from: string, to: string): Promise<void> {
    [from, to] = [normalize(from), normalize(to)];
    this.step('link', `${from} ${to}`);
    const inode = this.names.get(from);
    if (inode === undefined) throw systemError('ENOENT');
    if (this.names.has(to)) throw systemError('EEXIST');
    this.change((names) => names.set(to, inode));
  }

  async makeSymlink(): Promise<void> {
    throw systemError('ENOSYS');
  }

  async readSymlink(): Promise<string> {
    throw systemError('ENOENT');
  }

  async remove(path: string): Promise<void> {
    path = normalize(path);
    if (!this.names.has(path)) throw systemError('ENOENT');
    this.step('remove', path);
    this.room += this.names.get(path)!.cached.length;
    this.change((names) => names.delete(path));
  }

  async syncFolder(folder: string): Promise<void> {
    this.step('syncFolder', normalize(folder));
    for (const change of this.changes) change(this.durableNames);
    this.changes = [];
  }

  async realPath(path: string): Promise<string> {
    return path;
  }

  async identityOf(path: string): Promise<string> {
    path = normalize(path);
    if (this.folders.has(path)) return path;
    const inode = this.names.get(path);
    if (this.failing.has('stat') || inode === undefined) throw this.failing.get('stat') ?? systemError('ENOENT');
    return inode.identity;
  }

  /** Takes all files away, or replaces them with copies. The returned function brings the originals back. */
  moveAway({ leavesCopy = false } = {}): () => void {
    const originals = this.names;
    this.names = new Map(leavesCopy ? [...originals].map(([name, inode]) => [name, inode.clone()]) : []);
    return () => {
      this.names = originals;
    };
  }

  async typeOf(): Promise<number> {
    return this.type;
  }

  private file(path: string, inode: Inode): DiskFile {
    const write = (kind: string, bytes: Uint8Array, position: number): void => {
      if (this.steps === this.cutAt) inode.write(bytes, position); // in progress when the power failed
      this.step(kind, path);
      const grows = Math.max(0, position + bytes.length - inode.cached.length);
      let used = 0;
      for (const other of new Set(this.names.values())) used += other.cached.length;
      if (used + grows > this.capacity) throw systemError('ENOSPC');
      const fits = Math.min(bytes.length, Math.floor(this.room / BLOCK) * BLOCK);
      this.room -= fits;
      inode.write(bytes.subarray(0, fits), position);
      if (fits < bytes.length) throw systemError('ENOSPC');
    };
    return {
      identity: async () => inode.identity,
      size: async () => inode.cached.length,
      read: async (target, position) => {
        const error = this.failing.get('read');
        if (error !== undefined) throw error;
        const bytes = inode.cached.subarray(position, position + target.length);
        target.set(bytes);
        return bytes.length;
      },
      write: async (bytes, position) => write('write', bytes, position),
      sync: async () => {
        this.step('sync', path);
        inode.sync();
      },
      writeDurably: (bytes, position, done) => {
        const copy = bytes.slice();
        queueMicrotask(() => {
          try {
            write('writeDurably', copy, position);
            if (this.hangsAfter-- <= 0) return;
            inode.syncRange(position, copy.length);
          } catch (error) {
            return done(error as Error);
          }
          done(null);
        });
      },
      close: async () => {
        const error = this.failing.get('close');
        if (error !== undefined) throw error;
      },
    };
  }

  /** Number of unsynced sectors. */
  get undecided(): number {
    let count = 0;
    for (const inode of new Set(this.names.values())) count += inode.dirty.size;
    return count;
  }

  /** Returns the state after a power failure. `keepSector` and `keepChange` are called in a fixed order. */
  crash(keepSector: (sector: number) => boolean, keepChange: () => boolean = () => true): CrashFiles {
    const after = this.fork();
    for (const change of after.changes) if (keepChange()) change(after.durableNames);
    after.names = new Map(after.durableNames);
    after.changes = [];
    for (const inode of new Set(after.names.values())) inode.settle(keepSector);
    return after.restored();
  }

  /** Returns the state after the process is killed. The page cache survives. */
  kill(): CrashFiles {
    return this.fork().restored();
  }

  /**
   * Returns the state after a failed fdatasync and a restart: unsynced pages are cached but marked clean, so no sync
   * writes them.
   */
  killAfterFailedSync(): CrashFiles {
    const after = this.fork();
    for (const inode of new Set(after.names.values())) inode.dirty.clear();
    return after.restored();
  }

  private restored(): CrashFiles {
    this.steps = 0;
    this.cutAt = Number.POSITIVE_INFINITY;
    this.hangsAfter = Number.POSITIVE_INFINITY;
    this.failing.clear();
    this.calls.length = 0;
    return this;
  }

  fork(): CrashFiles {
    const copy = new CrashFiles();
    const copies = new Map<Inode, Inode>();
    const copyOf = (inode: Inode): Inode => {
      let made = copies.get(inode);
      if (made === undefined) copies.set(inode, (made = inode.clone()));
      return made;
    };
    for (const [name, inode] of this.durableNames) copy.durableNames.set(name, copyOf(inode));
    // Changes hold the inodes that they are about: carried out here, their outcome is what is copied.
    copy.changes = this.changes.map((change) => (names) => {
      const back = new Map([...copies].map(([original, made]) => [made, original]));
      const originals = new Map([...names].map(([name, made]) => [name, back.get(made) ?? made]));
      change(originals);
      names.clear();
      for (const [name, original] of originals) names.set(name, copyOf(original));
    });
    for (const [name, inode] of this.names) copy.names.set(name, copyOf(inode));
    for (const folder of this.folders) copy.folders.add(folder);
    copy.capacity = this.capacity;
    return copy;
  }

  /** Returns a file's bytes, for inspection or corruption. */
  bytesOf(path: string): Uint8Array {
    return this.names.get(path)!.cached;
  }

  setBytes(path: string, bytes: Uint8Array): void {
    const inode = this.names.get(path)!;
    inode.cached = bytes;
    inode.sync();
  }

  get paths(): string[] {
    return [...this.names.keys()].sort();
  }
}

export function systemError(code: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`${code}: as the test wants it`), { code });
}

/** A `Machine` on these files. Its timers run only when `fire` is called. */
export class TestMachine implements Machine {
  readonly files: CrashFiles;
  /** The pending callbacks, and whether each keeps the process alive. */
  readonly timers = new Map<() => void, boolean>();
  private seed = 1;
  time = 0;

  constructor(files: CrashFiles = new CrashFiles()) {
    this.files = files;
  }

  async lock(): Promise<{ release(): Promise<void> }> {
    return { release: async () => undefined };
  }

  now(): number {
    return this.time;
  }

  after(_ms: number, callback: () => void, keepAlive = false): () => void {
    this.timers.set(callback, keepAlive);
    return () => this.timers.delete(callback);
  }

  fire(): void {
    const due = [...this.timers.keys()];
    this.timers.clear();
    for (const callback of due) callback();
  }

  random(bytes: number): Uint8Array {
    return Uint8Array.from({ length: bytes }, () => (this.seed = (this.seed * 48271) % 0x7fffffff) & 0xff);
  }
}
