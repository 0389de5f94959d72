import { integerWithin, joinBytes, wrongType } from '@dsys/codec';
import { WalError } from '../errors.ts';
import { checkChunk, SNAPSHOT_BLOCK_BYTES, snapshotChecksum } from '../format/snapshot-blocks.ts';
import { checkSnapshotName, type SnapshotInfo } from '../snapshot.ts';

interface MemorySnapshot {
  /**
   * A snapshot is `writing` until it is finished, `staged` until a flush starts, `issued` during that flush, and then
   * `durable`.
   */
  readonly state: 'writing' | 'staged' | 'issued' | 'durable';
  readonly blocks: readonly Uint8Array[];
  readonly bytes: number;
  readonly checksum: string;
  readonly damaged: boolean;
}

const EMPTY: MemorySnapshot = { state: 'writing', blocks: [], bytes: 0, checksum: '', damaged: false };

/** The snapshots of a `MemoryDisk`: immutable values by name. Every method is synchronous. */
export class MemorySnapshots {
  private byName: Map<string, MemorySnapshot> = new Map();
  /** Whether a clone shares `byName`, which must then be copied on write. */
  private isShared = false;

  /** Begins a snapshot. Throws `snapshot-exists`. */
  begin(name: string): void {
    checkSnapshotName(name);
    if (this.byName.has(name)) throw new WalError('snapshot-exists', `snapshot "${name}" already exists`);
    this.set(name, EMPTY);
  }

  /** Appends a copy of the chunk to an unfinished snapshot. */
  write(name: string, chunk: Uint8Array): void {
    checkChunk(chunk);
    const snapshot = this.get(name, 'writing');
    this.set(name, {
      ...snapshot,
      blocks: [...snapshot.blocks, new Uint8Array(chunk)],
      bytes: snapshot.bytes + chunk.length,
    });
  }

  /** Finishes a snapshot. It is durable and listed once the next flush has completed. */
  finish(name: string): SnapshotInfo {
    const { blocks, bytes } = this.get(name, 'writing');
    const whole = blocks.length === 1 ? blocks[0]! : joinBytes(blocks);
    const checksum = snapshotChecksum(whole);
    this.set(name, { state: 'staged', blocks: [whole], bytes, checksum, damaged: false });
    return { name, bytes, checksum, damaged: false };
  }

  /** Throws away an unfinished snapshot. */
  abort(name: string): void {
    if (typeof name !== 'string') throw wrongType('name', 'a string', name);
    if (this.byName.get(name)?.state === 'writing') this.set(name, null);
  }

  /** Reads up to `maxBytes` of a durable snapshot, verified. Returns no bytes at its end. */
  read(name: string, from: number, maxBytes: number = SNAPSHOT_BLOCK_BYTES): Uint8Array {
    if (typeof maxBytes !== 'number') throw wrongType('maxBytes', 'a number', maxBytes);
    const { blocks, bytes, damaged } = this.get(name, 'durable');
    integerWithin('from', from, 0, bytes);
    if (damaged) throw new WalError('snapshot-damaged', `snapshot "${name}" is damaged`);
    return (blocks[0] ?? new Uint8Array(0)).slice(from, from + maxBytes);
  }

  /** The durable snapshots, by name. */
  list(): SnapshotInfo[] {
    const durable = [...this.byName].filter(([, { state }]) => state === 'durable');
    durable.sort(([a], [b]) => (a < b ? -1 : 1));
    return durable.map(([name, { bytes, checksum }]) => ({ name, bytes, checksum, damaged: false }));
  }

  /** Removes a snapshot. The removal is durable at once. Throws `snapshot-missing`. */
  remove(name: string): void {
    this.get(name, 'durable');
    this.set(name, null);
  }

  /** Corrupts a durable snapshot. */
  damage(name: string): void {
    this.set(name, { ...this.get(name, 'durable'), damaged: true });
  }

  /** Whether the next flush would make a snapshot durable. */
  get hasStaged(): boolean {
    for (const { state } of this.byName.values()) if (state === 'staged') return true;
    return false;
  }

  /** Adds the finished snapshots to the flush that is starting. Called by the disk. */
  issue(): void {
    this.move('staged', 'issued');
  }

  /** Makes the snapshots of the completed flush durable. Called by the disk. */
  complete(): void {
    this.move('issued', 'durable');
  }

  /**
   * Discards all snapshots that are not durable. In-flight snapshots are kept if `issuedSurvive` is true. Called by the
   * disk.
   */
  crash(issuedSurvive: boolean): void {
    if (issuedSurvive) this.complete();
    this.byName = new Map([...this.byName].filter(([, { state }]) => state === 'durable'));
    this.isShared = false;
  }

  /** Returns an independent copy. */
  clone(): MemorySnapshots {
    const copy = new MemorySnapshots();
    copy.byName = this.byName;
    copy.isShared = true;
    this.isShared = true;
    return copy;
  }

  private move(from: MemorySnapshot['state'], to: MemorySnapshot['state']): void {
    for (const [name, snapshot] of this.byName) if (snapshot.state === from) this.set(name, { ...snapshot, state: to });
  }

  private get(name: string, state: MemorySnapshot['state']): MemorySnapshot {
    checkSnapshotName(name);
    const snapshot = this.byName.get(name);
    if (snapshot?.state !== state) throw new WalError('snapshot-missing', `snapshot "${name}" does not exist`);
    return snapshot;
  }

  private set(name: string, snapshot: MemorySnapshot | null): void {
    if (this.isShared) this.byName = new Map(this.byName);
    this.isShared = false;
    if (snapshot === null) {
      this.byName.delete(name);
    } else {
      this.byName.set(name, snapshot);
    }
  }
}
