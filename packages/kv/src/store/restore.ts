/** Builds a store from the frames that `snapshot.ts` writes. */
import { ByteReader, joinBytes, readBytes, readString, readU8, readU32, readVarint } from '@dsys/codec';
import { NO_BYTES } from '../keys.ts';
import { MAX_METADATA_BYTES } from './commands.ts';
import { Lease } from './leases.ts';
import { LEASE_ID, MAX_REQUEST_BYTES } from './request-codec.ts';
import { FLAG, KIND, LEASE_EXTENSION, LENGTH_BYTES, MAX_FRAME_BYTES, VERSION } from './snapshot.ts';
import { Store } from './store.ts';
import { NEVER, NO_SLOT } from './versions.ts';

/** @throws DecodeError if the snapshot is malformed, truncated or from a newer release. */
export async function readSnapshot(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<Store> {
  const builder = new StoreBuilder();
  let pending: Uint8Array[] = [];
  let [available, needed] = [0, LENGTH_BYTES];
  for await (const chunk of chunks) {
    pending.push(chunk);
    available += chunk.length;
    if (available < needed) continue;

    const reader = new ByteReader(joinBytes(pending));
    for (needed = LENGTH_BYTES; reader.remaining >= needed; needed = LENGTH_BYTES) {
      const length = readU32(reader, 'frame');
      if (length > MAX_FRAME_BYTES) throw reader.invalid('frame', `at most ${MAX_FRAME_BYTES} bytes`, length);
      if (length > reader.remaining) {
        reader.offset -= LENGTH_BYTES;
        needed += length;
        break;
      }
      builder.add(new ByteReader(reader.bytes.subarray(reader.take(length, 'frame'), reader.offset)));
    }

    pending = [reader.bytes.subarray(reader.offset)];
    available = reader.remaining;
  }

  if (available > 0 || builder.kind !== KIND.end) throw new ByteReader(NO_BYTES).truncated('frame', needed);
  return builder.store;
}

class StoreBuilder {
  readonly store = new Store();
  /** The kind of the latest frame. */
  kind = 0;
  private version = 0;
  private readonly emptied: { readonly position: number; readonly lease: Lease }[] = [];
  private key = NO_BYTES;
  /** The latest version. Slots are assigned in order, so a version's slot is its number in the snapshot. */
  private slot = NO_SLOT;
  private changedAt = 0;
  private metadataName: string | null = null;

  add(reader: ByteReader): void {
    const kind = readU8(reader, 'kind');
    const isRepeated = kind === this.kind && kind > KIND.header && kind < KIND.end;
    if (!isRepeated && (kind !== this.kind + 1 || kind > KIND.end)) throw reader.invalid('kind', 'the next kind', kind);

    this.kind = kind;
    if (kind === KIND.header) {
      this.readHeader(reader);
    } else if (kind === KIND.end) {
      this.finish(reader);
    } else {
      while (reader.remaining > 0) {
        if (kind === KIND.versions) {
          this.readVersion(reader);
        } else if (kind === KIND.changes) {
          this.readChange(reader);
        } else if (kind === KIND.leases) {
          this.readLease(reader);
        } else {
          this.readMetadata(reader);
        }
      }
    }

    reader.end();
  }

  private readHeader(reader: ByteReader): void {
    const version = readVarint(reader, 'version');
    this.version = version;
    if (version < VERSION.first || version > VERSION.withImplicitLeases) {
      throw reader.invalid('version', Object.values(VERSION).join(' or '), version, 'decode-newer-version');
    }
    this.store.revision = readVarint(reader, 'revision');
    this.store.compactRevision = readVarint(reader, 'compactRevision', this.store.revision);
    if (version >= VERSION.withCheckpoints) this.store.checkpointSequence = readVarint(reader, 'checkpointSequence');
    this.store.needsVersion3 = version >= VERSION.withImplicitLeases;
    if (this.store.needsVersion3) this.store.leases.clockMs = readVarint(reader, 'leaseClockMs');
  }

  private finish(reader: ByteReader): void {
    const { store } = this;
    store.compact(store.compactRevision);
    for (const { lease } of this.emptied.sort((a, b) => a.position - b.position)) {
      if (!lease.isImplicit || !lease.isEmpty) {
        throw reader.invalid('lease', 'an implicit lease without keys', lease.id);
      }
      store.leases.emptied.add(lease);
    }
  }

  private readLease(reader: ByteReader): void {
    const id = LEASE_ID.read(reader, 'lease');
    const [ttlSeconds, grantIndex] = [readVarint(reader, 'ttlSeconds'), readVarint(reader, 'grantIndex')];
    const idleMs = this.version >= VERSION.withCheckpoints ? readVarint(reader, 'idleMs') : 0;
    const extension = this.version >= VERSION.withImplicitLeases ? LEASE_EXTENSION.read(reader, 'lease') : null;
    const lease = new Lease(id, ttlSeconds, grantIndex, extension?.isImplicit);
    this.store.leases.add(lease);
    this.store.leases.setCheckpoint(lease, idleMs, extension?.checkpointClockMs ?? null);
    const position = extension?.emptiedPosition ?? null;
    if (position !== null) this.emptied.push({ position, lease });
  }

  private readMetadata(reader: ByteReader): void {
    const text = readString(reader, 'metadata', MAX_METADATA_BYTES);
    if (this.metadataName !== null) this.store.metadata.set(this.metadataName, text);
    this.metadataName = this.metadataName === null ? text : null;
  }

  private readVersion(reader: ByteReader): void {
    const { store } = this;
    const { versions, index, revision } = store;
    const flags = readU8(reader, 'flags');
    const older = flags & FLAG.hasKey ? NO_SLOT : this.slot;
    if (older === NO_SLOT) this.key = readBytes(reader, 'key', MAX_REQUEST_BYTES);

    const { key } = this;
    const value = readBytes(reader, 'value', MAX_REQUEST_BYTES);
    const modRevision = readVarint(reader, 'modRevision', revision);
    const createRevision = readVarint(reader, 'createRevision', modRevision);
    const version = readVarint(reader, 'version');
    const end = flags & FLAG.hasEnd ? readVarint(reader, 'endRevision', revision) : NEVER;
    const lease = flags & FLAG.hasLease ? LEASE_ID.read(reader, 'lease') : 0n;
    const isInOrder =
      older === NO_SLOT
        ? this.slot === NO_SLOT || versions.compareKey(this.slot, key) < 0
        : versions.endRevision(older) <= modRevision;
    if (!isInOrder || end < modRevision) throw reader.invalid('version', 'versions in ascending order', modRevision);
    if (end === NEVER && lease !== 0n && !store.leases.has(lease)) {
      throw reader.invalid('lease', 'a known lease', lease);
    }

    this.slot = versions.add({ key, value, modRevision, createRevision, version, lease }, older);
    versions.setEndRevision(this.slot, end);
    const last = index.end();
    const cursor = older === NO_SLOT ? last : { leaf: last.leaf, at: last.at - 1, slot: older };
    index.set(cursor, this.slot, end === NEVER ? 1 : 0, revision);
    if (end === NEVER) store.addLive(this.slot, lease);
  }

  private readChange(reader: ByteReader): void {
    const { versions, history, revision: latest } = this.store;
    const change = readVarint(reader, 'change', this.slot * 2 + 1);
    const [slot, isDelete] = [change >>> 1, change % 2 === 1];
    const revision = slot === NO_SLOT ? NEVER : isDelete ? versions.endRevision(slot) : versions.modRevision(slot);
    if (revision < this.changedAt || revision > latest) throw reader.invalid('change', 'changes in order', revision);
    this.changedAt = revision;
    const obsolete = isDelete ? slot : versions.version(slot) > 1 ? versions.older(slot) : NO_SLOT;
    history.push(slot, isDelete, obsolete === NO_SLOT ? 0 : versions.size(obsolete));
  }
}
