/**
 * The snapshot format. It is a sequence of frames, `length, u32 │ kind │ items`, with the kinds in this order:
 *
 *     header     format version │ revision │ compactRevision │ checkpoint sequence (version 2) │ lease clock (version 3)
 *     leases     ID │ time to live │ grant index │ idle time (version 2) │ `LeaseExtension` (version 3)
 *     metadata   name │ value
 *     versions   flags │ key │ value │ modRevision │ createRevision │ version │ endRevision │ lease
 *     changes    twice the version's number, counted from 1, plus 1 for a delete
 *     end        no items
 *
 * Versions are in key order, oldest first, so the index is rebuilt by appending. The flags tell which of `key`,
 * `endRevision` and `lease` are present. Members in the same state write the same bytes, however much they have reclaimed.
 *
 * A store writes version 1 until it has applied a lease checkpoint, and version 2 until it has applied a command of
 * version 3. Every member that supports the cluster's format level can therefore read its snapshots.
 */
import { ByteWriter, writeBytes, writeString, writeU8, writeU32, writeVarint } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { xxh32 } from '@dsys/hash';
import { keyAfter, NO_BYTES } from '../keys.ts';
import { LEASE_ID, MAX_REQUEST_BYTES } from './request-codec.ts';
import type { Sliced } from './slices.ts';
import type { Store } from './store.ts';
import { NO_SLOT } from './versions.ts';

export const VERSION = { first: 1, withCheckpoints: 2, withImplicitLeases: 3 } as const;
export const KIND = { header: 1, leases: 2, metadata: 3, versions: 4, changes: 5, end: 6 } as const;
export const FLAG = { hasKey: 1, hasEnd: 2, hasLease: 4 } as const;
export const LENGTH_BYTES = 4;
const FRAME_BYTES = 64 * 1024;
export const MAX_FRAME_BYTES: number = 2 * FRAME_BYTES + MAX_REQUEST_BYTES;
/** Number of leaves between two pauses, even if they hold nothing to write. */
const LEAVES_PER_PAUSE = 64;

interface LeaseExtension {
  readonly checkpointClockMs: number | null;
  readonly isImplicit: boolean;
  /** Its position among the emptied leases, if it is one. */
  readonly emptiedPosition: number | null;
}

export const LEASE_EXTENSION: f.Plain<LeaseExtension> = f.struct<LeaseExtension>({
  checkpointClockMs: f.nullable(f.varint),
  isImplicit: f.bool,
  emptiedPosition: f.nullable(f.varint),
});

/** Frames to write. An empty one is only an opportunity to pause. */
type Frames = Generator<Uint8Array, void, undefined>;

class FrameWriter extends ByteWriter {
  private readonly kind: number;

  constructor(kind: number) {
    super();
    this.kind = kind;
    this.start();
  }

  get isFull(): boolean {
    return this.length >= FRAME_BYTES;
  }

  /** Returns the frame, and starts another of the same kind. */
  take(): Uint8Array {
    const frame = this.view().slice();
    new DataView(frame.buffer).setUint32(0, frame.length - LENGTH_BYTES, true);
    this.reset();
    this.start();
    return frame;
  }

  private start(): void {
    writeU32(this, 0);
    writeU8(this, this.kind);
  }
}

function* framesOf<T>(kind: number, items: Iterable<T>, write: (writer: ByteWriter, item: T) => void): Frames {
  const writer = new FrameWriter(kind);
  for (const item of items) {
    write(writer, item);
    if (writer.isFull) yield writer.take();
  }
  yield writer.take();
}

function versionOf({ needsVersion3, checkpointSequence }: Store): number {
  if (needsVersion3) return VERSION.withImplicitLeases;
  return checkpointSequence > 0 ? VERSION.withCheckpoints : VERSION.first;
}

/** Captures the leases at once, and returns their frames. */
function captureLeases(table: Store['leases'], version: number): Frames {
  const leases = [...table.values()];
  const idleTimes = leases.map(({ idleMs }) => idleMs);
  const clockTimes = leases.map(({ checkpointClockMs }) => checkpointClockMs);
  const emptied = new Map(Array.from(table.emptied, (lease, position) => [lease, position]));
  return framesOf(KIND.leases, leases.entries(), (writer, [i, lease]) => {
    LEASE_ID.write(writer, lease.id);
    writeVarint(writer, lease.ttlSeconds);
    writeVarint(writer, lease.grantIndex);
    if (version >= VERSION.withCheckpoints) writeVarint(writer, idleTimes[i]!);

    if (version >= VERSION.withImplicitLeases) {
      LEASE_EXTENSION.write(writer, {
        checkpointClockMs: clockTimes[i] ?? null,
        isImplicit: lease.isImplicit,
        emptiedPosition: emptied.get(lease) ?? null,
      });
    }
  });
}

/** Captures the state at the first `next()`. The store may change while the remaining frames are read. */
export function* writeSnapshot(store: Store): Frames {
  const { revision, compactRevision, checkpointSequence } = store;
  const version = versionOf(store);
  const header = [version, revision, compactRevision];
  if (version >= VERSION.withCheckpoints) header.push(checkpointSequence);
  if (version >= VERSION.withImplicitLeases) header.push(store.leases.clockMs);

  const [leases, metadata] = [captureLeases(store.leases, version), [...store.metadata]];
  const pin = store.pin(compactRevision);
  try {
    yield* framesOf(KIND.header, header, writeVarint);
    yield* leases;
    yield* framesOf(KIND.metadata, metadata.flat(), (writer, text) => writeString(writer, text));
    yield* writeKeys(store, revision, compactRevision);
    yield new FrameWriter(KIND.end).take();
  } finally {
    store.pins.delete(pin);
  }
}

/** Returns a checksum of the keys and their history from `compactRevision` up to a revision. */
export function* hashOf(store: Store, revision: number): Sliced<number> {
  const pin = store.pin(store.compactRevision);
  try {
    let hash = 0;
    for (const frame of writeKeys(store, revision, pin.revision)) {
      if (frame.length > 0) hash = xxh32(frame, hash);
      yield;
    }
    return hash;
  } finally {
    store.pins.delete(pin);
  }
}

function* writeKeys(store: Store, revision: number, compactRevision: number): Frames {
  const { versions, history } = store;
  const numbers = new Uint32Array(versions.slotLimit);

  const isKept = (slot: number): boolean => {
    const [end, newer] = [versions.endRevision(slot), versions.newer(slot)];
    return end > compactRevision || (end === compactRevision && (newer === NO_SLOT || versions.version(newer) === 1));
  };

  const writer = new FrameWriter(KIND.versions);
  let count = 0;
  for (const newest of keptVersions(store, isKept)) {
    if (newest === NO_SLOT) {
      yield NO_BYTES;
      continue;
    }

    let oldest = newest;
    while (versions.older(oldest) !== NO_SLOT && isKept(versions.older(oldest))) oldest = versions.older(oldest);
    for (let slot = oldest; slot !== NO_SLOT && versions.modRevision(slot) <= revision; slot = versions.newer(slot)) {
      numbers[slot] = ++count;
      const [mod, end, lease] = [versions.modRevision(slot), versions.endRevision(slot), versions.lease(slot)];
      const hasEnd = end <= revision;
      writeU8(writer, (slot === oldest ? FLAG.hasKey : 0) | (hasEnd ? FLAG.hasEnd : 0) | (lease ? FLAG.hasLease : 0));
      if (slot === oldest) writeBytes(writer, versions.keyView(slot));
      writeBytes(writer, end === compactRevision && mod < end ? NO_BYTES : versions.valueView(slot));
      writeVarint(writer, mod);
      writeVarint(writer, versions.createRevision(slot));
      writeVarint(writer, versions.version(slot));
      if (hasEnd) writeVarint(writer, end);
      if (lease) LEASE_ID.write(writer, lease);
      if (writer.isFull) yield writer.take();
    }
  }

  yield writer.take();
  const changes = new FrameWriter(KIND.changes);
  for (let at = history.positionOf(compactRevision), end = history.positionOf(revision + 1); at < end; at++) {
    writeVarint(changes, numbers[history.slot(at)]! * 2 + (history.isDelete(at) ? 1 : 0));
    if (changes.isFull) yield changes.take();
  }

  yield changes.take();
}

/** Yields a version of each kept key in order, and `NO_SLOT` to allow a pause. The store may change meanwhile. */
function* keptVersions(
  { index, versions }: Store,
  isKept: (slot: number) => boolean,
): Generator<number, void, undefined> {
  for (let from = NO_BYTES, leaves = 1; ; leaves++) {
    const cursor = index.seek(from);
    const isPastLeaf = cursor.at === index.leaves[cursor.leaf]!.length;
    const leaf = index.leaves[cursor.leaf + (isPastLeaf ? 1 : 0)];
    if (leaf === undefined) return;
    from = keyAfter(versions.keyView(leaf.slots[leaf.length - 1]!));
    // Filter first: a slot that is not kept may be reclaimed, and reused for another key, during a pause.
    yield* leaf.slots.subarray(isPastLeaf ? 0 : cursor.at, leaf.length).filter(isKept);
    if (leaves % LEAVES_PER_PAUSE === 0) yield NO_SLOT;
  }
}
