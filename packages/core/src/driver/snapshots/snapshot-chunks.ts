/** Chunked snapshot I/O: reads for a lagging peer, and writes of a snapshot that a peer is sending. */
import { joinBytes } from '@dsys/codec';
import type { SnapshotInfo, SnapshotStore, SnapshotWriter } from '@dsys/wal';
import { refusedReads } from '../../executor/failure-marks.ts';
import type { ReadSnapshot, WriteSnapshot } from '../../protocol/output.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import { type Completion, completion } from '../loop.ts';
import { codeOf } from '../storage/load.ts';

/** The store of snapshots, and the callbacks for results. */
export interface SnapshotChunksOptions<V extends ProtocolTypes> {
  readonly snapshots: SnapshotStore;
  readonly post: (completion: Completion<V>) => void;
  readonly onFailed: (name: string, error: unknown) => void;
}

/** An open read stream at `offset`. `rest` holds the bytes after `offset` that were read ahead. */
interface OpenRead {
  readonly name: string;
  readonly chunks: AsyncIterator<Uint8Array>;
  offset: number;
  rest: Uint8Array;
}

/**
 * Maximum number of cached read streams. This many peers can catch up without reopening the snapshot for each chunk.
 */
const MAX_OPEN_READS = 8;

/** Performs the `readSnapshot`, `writeSnapshot` and `removeSnapshot` outputs. */
export class SnapshotChunks<V extends ProtocolTypes> {
  private readonly options: SnapshotChunksOptions<V>;
  /** Idle read streams, oldest first. */
  private reads: OpenRead[] = [];
  /** The snapshot whose latest read was refused. A refusal can last for hours, and is reported only once. */
  private refusedName: string | null = null;
  private readonly writers = new Map<string, SnapshotWriter>();
  /** The last operation on each name; the next one waits for it. */
  private readonly busy = new Map<string, Promise<void>>();
  private readonly reading = new Set<Promise<void>>();
  private isStopped = false;

  constructor(options: SnapshotChunksOptions<V>) {
    this.options = options;
  }

  read(request: ReadSnapshot): void {
    const reading = this.readChunk(request).finally(() => this.reading.delete(reading));
    this.reading.add(reading);
  }

  write(chunk: WriteSnapshot): void {
    this.enqueue(chunk.name, () => this.writeChunk(chunk));
  }

  remove(name: string): void {
    this.enqueue(name, async () => {
      this.forgetReads(({ name: other }) => other === name);
      const writer = this.writers.get(name);
      this.writers.delete(name);
      await (writer === undefined ? this.options.snapshots.remove(name) : writer.abort());
    });
  }

  /** Aborts partial reads and writes. Resolves once no operation is in flight. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.forgetReads(() => true);
    await Promise.allSettled([...this.busy.values(), ...this.reading]);
    await Promise.allSettled([...this.writers.values()].map((writer) => writer.abort()));
    this.writers.clear();
  }

  private async readChunk({ name, offset, maxBytes }: ReadSnapshot): Promise<void> {
    let bytes: Uint8Array | null = null;
    let isLast = false;
    let isRefused = false;
    try {
      const reading = this.takeRead(name, offset);
      const parts = [reading.rest];
      let length = reading.rest.length;

      // Read at least one extra byte, to find out whether this is the last chunk.
      while (length <= maxBytes) {
        const next = await reading.chunks.next();
        if (next.done) {
          isLast = true;
          break;
        }
        parts.push(next.value);
        length += next.value.length;
      }

      const all = joinBytes(parts);
      bytes = all.subarray(0, maxBytes);
      if (!isLast) this.keepRead({ ...reading, offset: offset + bytes.length, rest: all.subarray(maxBytes) });
    } catch (error) {
      bytes = null;
      isRefused = refusedReads.has(error as object);
      if (!isRefused || name !== this.refusedName) this.options.onFailed(name, error);
    }

    this.refusedName = isRefused ? name : null;
    const read = { type: 'snapshotRead', name, offset, bytes, isLast } as const;
    this.options.post(
      completion(read, (executor, now) => executor.snapshotRead(now, name, offset, read.bytes, isLast, isRefused)),
    );
  }

  /** Returns the cached stream at this offset, or opens a new one. */
  private takeRead(name: string, offset: number): OpenRead {
    const at = this.reads.findIndex((read) => read.name === name && read.offset === offset);
    if (at !== -1) return this.reads.splice(at, 1)[0]!;
    const chunks = this.options.snapshots.read(name, { from: offset })[Symbol.asyncIterator]();
    return { name, chunks, offset, rest: new Uint8Array(0) };
  }

  private keepRead(read: OpenRead): void {
    this.reads.push(read);
    const [oldest] = this.reads;
    if (this.isStopped || this.reads.length > MAX_OPEN_READS) {
      this.forgetReads((each) => this.isStopped || each === oldest);
    }
  }

  private forgetReads(which: (read: OpenRead) => boolean): void {
    for (const read of this.reads) if (which(read)) read.chunks.return?.().catch(() => undefined);
    this.reads = this.reads.filter((read) => !which(read));
  }

  private async writeChunk({ name, offset, bytes, isLast }: WriteSnapshot): Promise<void> {
    let next: number | null = null;
    let info: SnapshotInfo | null = null;
    try {
      const writer = await this.writerAt(name, offset);
      if (bytes.length > 0) await writer.write(bytes);
      if (isLast) {
        info = await writer.finish();
        this.writers.delete(name);
      }
      next = offset + bytes.length;
    } catch (error) {
      info = null;
      const writer = this.writers.get(name);
      this.writers.delete(name);
      await writer?.abort().catch(() => undefined);
      this.options.onFailed(name, error);
    }

    const written = { type: 'snapshotWritten', name, offset: next, info } as const;
    this.options.post(
      completion(written, (executor, now) => executor.snapshotWritten(now, name, written.offset, written.info)),
    );
  }

  /**
   * Returns the writer for a chunk. Offset 0 restarts the snapshot, and any other chunk must follow the previous one.
   */
  private async writerAt(name: string, offset: number): Promise<SnapshotWriter> {
    let writer = this.writers.get(name);
    if (offset === 0) {
      this.writers.delete(name);
      await writer?.abort();
      writer = await this.recreate(name);
      this.writers.set(name, writer);
    }

    if (writer === undefined) throw new RangeError(`snapshot "${name}" must start at offset 0, got ${offset}`);
    if (writer.bytes !== offset) {
      throw new RangeError(`snapshot "${name}" must continue at offset ${writer.bytes}, got ${offset}`);
    }
    return writer;
  }

  /**
   * Replaces a finished snapshot of the same name, which exists if the node crashed before it wrote the record that
   * names it.
   */
  private async recreate(name: string): Promise<SnapshotWriter> {
    const { snapshots } = this.options;
    try {
      return await snapshots.create(name);
    } catch (error) {
      if (codeOf(error) !== 'snapshot-exists') throw error;
      this.forgetReads((read) => read.name === name);
      await snapshots.remove(name);
      return snapshots.create(name);
    }
  }

  /** Runs one operation at a time for each name. */
  private enqueue(name: string, run: () => Promise<void>): void {
    const done = (this.busy.get(name) ?? Promise.resolve())
      .then(run)
      .catch((error: unknown) => this.options.onFailed(name, error))
      .finally(() => {
        if (this.busy.get(name) === done) this.busy.delete(name);
      });
    this.busy.set(name, done);
  }
}
