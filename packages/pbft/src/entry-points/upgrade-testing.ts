/**
 * A mock next release, for testing rolling upgrades in `@dsys/sim`, tests and demos. It is not for production. The mock
 * reads and writes format version 1, and a version 2 that appends a checksum byte to each message and record. The
 * message kinds that really have version 2 pass through both releases unchanged.
 *
 * An upgrade cannot wait for all replicas: owners upgrade independently, a replica may be permanently down, and a
 * Byzantine one can misreport its version. Each peer is therefore addressed in the version that it uses:
 *
 *     next release ── version 2 ──► next release
 *                  └─ version 1 ──► this release
 *
 * Signatures cover statements instead of frames, so certificates are valid in both versions.
 *
 * @module
 */
import { wrongType } from '@dsys/codec';
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { CoreOf, Input, Output, Protocol } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import { EMPTY_DIGEST } from '../authentication/digest.ts';
import type { PbftCluster } from '../cluster.ts';
import { versionOfKind } from '../codec/messages.ts';
import { isNewerRecord } from '../codec/records.ts';
import type { PbftCore } from '../core.ts';
import type { PbftMessage } from '../message.ts';
import { pbft } from '../protocol.ts';
import type { PbftRecord } from '../storage/record.ts';
import type { PbftTypes } from '../types.ts';

export { needsNewer } from '@dsys/codec/upgrade-testing';

/**
 * Messages that every replica sends periodically. They are sent in both versions, to advertise the sender's version.
 */
const ADVERTISING: readonly PbftMessage['type'][] = ['status', 'checkpoint'];

/** A message or record with its format version, which defaults to 1. */
type Versioned<T> = T & { readonly version?: number };

const versionOf = (it: PbftMessage | PbftRecord): number => (it as Versioned<PbftMessage>).version ?? 1;

/** The offset of the kind in a frame, and the last kind of version 1. */
const KIND_AT = 5;
const LAST_KIND_OF_VERSION_1 = 14;

/** Whether a frame is a message of version 1 in the mock version. */
const isMock = (frame: Uint8Array): boolean => frame[0] === NEXT_VERSION && frame[KIND_AT]! <= LAST_KIND_OF_VERSION_1;

/** The core of the mock release: the current core, plus the versions that its peers support. */
class NextCore implements CoreOf<PbftTypes> {
  private readonly core: PbftCore;
  /** The replicas that are known to read version 2. */
  private readers: readonly NodeId[];

  constructor(core: PbftCore, readers: readonly NodeId[] = []) {
    this.core = core;
    this.readers = readers;
  }

  get state(): PbftCore['state'] {
    return this.core.state;
  }

  step(input: Input<PbftTypes>, now: number): Output<PbftTypes>[] {
    if (input.type === 'receive') this.trackVersion(input.from, input.message);
    return this.convert(this.core.step(input, now));
  }

  /**
   * Tracks a peer's version. A periodic message in version 1 marks the peer as rolled back, until its next message in
   * version 2.
   */
  private trackVersion(from: NodeId, message: PbftMessage): void {
    const reads = versionOf(message) === NEXT_VERSION;
    if (reads === this.readers.includes(from) || (!reads && !ADVERTISING.includes(message.type))) return;
    this.readers = reads ? [...this.readers, from] : this.readers.filter((id) => id !== from);
  }

  /** Converts outputs to the version of each receiver. The older release drops frames that it cannot read. */
  convert(outputs: readonly Output<PbftTypes>[]): Output<PbftTypes>[] {
    return outputs.flatMap((output): Output<PbftTypes>[] => {
      if (output.type === 'persist') return [{ ...output, writes: this.written(output.writes) }];
      if (output.type !== 'send' || versionOfKind(output.message) > 1) return [output];

      const { message } = output;
      const inNext: Versioned<PbftMessage> = { ...message, version: NEXT_VERSION };
      const all = [output.to].flat() as readonly NodeId[];
      const others = all.filter((id) => !this.readers.includes(id));
      const next = ADVERTISING.includes(message.type) ? all : all.filter((id) => this.readers.includes(id));
      return [
        ...(others.length > 0 ? [{ ...output, to: others }] : []),
        ...(next.length > 0 ? [{ ...output, to: next, message: inNext }] : []),
      ];
    });
  }

  /**
   * Writes version 2 only once a quorum reads it. The older release cannot open such a log, so this keeps rollback
   * possible until then.
   */
  private written(records: readonly PbftRecord[]): readonly Versioned<PbftRecord>[] {
    if (this.readers.length + 1 < this.state.cluster.quorum) return records;
    return records.map((record) => ({ ...record, version: NEXT_VERSION }));
  }

  deadline(): number | null {
    return this.core.deadline();
  }

  clone(): this {
    return new NextCore(this.core.clone(), this.readers) as this;
  }

  fingerprint(now: number): string {
    return `${this.core.fingerprint(now)} ${[...this.readers].sort().join()}`;
  }
}

/** The protocol of one cluster in the current release and in a mock next release. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<PbftTypes>;
  /** The mock next release, which reads both format versions. */
  readonly newer: Protocol<PbftTypes>;
}

/** A no-op message: no replica has a batch for slot 0. */
const NOTHING: PbftMessage = { type: 'fetchBatch', sequence: 0, digest: EMPTY_DIGEST };

/**
 * Returns the current release and a mock next release, for the `software` of a simulated system. A replica can start as
 * either, unless `needsNewer` reports that its log requires the newer one.
 *
 * A production replica drops frames that it cannot decode, but the simulator treats them as failures. The older release
 * returned here therefore decodes a frame of the mock version as a no-op.
 *
 * @throws A `RangeError` or `TypeError` that names an invalid field of the cluster.
 * @example
 * ```ts
 * import type { PbftCluster } from '@dsys/pbft';
 * import { mockUpgrade } from '@dsys/pbft/upgrade-testing';
 *
 * declare const cluster: PbftCluster;
 * const { older, newer } = mockUpgrade(cluster);
 * const frame = older.encodeMessage({ type: 'status', view: 0, isActive: true, executed: 0, stable: 0 });
 * console.log(newer.decodeMessage(frame).type);
 * ```
 */
export function mockUpgrade(of: PbftCluster): MockUpgrade {
  const first = pbft(of);
  return {
    older: { ...first, decodeMessage: (bytes) => (isMock(bytes) ? NOTHING : first.decodeMessage(bytes)) },
    newer: {
      ...first,
      recover(options, recovery, records, now) {
        const { core, outputs } = first.recover(options, recovery, records.map(recordAsFirst), now);
        const next = new NextCore(core as PbftCore);
        return { core: next, outputs: next.convert(outputs) };
      },
      encodeMessage(message) {
        return toVersion(versionOf(message), first.encodeMessage(message));
      },
      decodeMessage(bytes) {
        if (!isMock(bytes)) return first.decodeMessage(bytes);
        const message: Versioned<PbftMessage> = { ...first.decodeMessage(toVersion1(bytes)), version: NEXT_VERSION };
        return message;
      },
      encodeRecords: (records) =>
        first
          .encodeRecords(records)
          .map((bytes, i) => (bytes[0] === 1 ? toVersion(versionOf(records[i]!), bytes) : bytes)),
      fingerprintRecords: (records, rename) => first.fingerprintRecords(records.map(recordAsFirst), rename),
    },
  };
}

const recordAsFirst = (record: StoredRecord): StoredRecord =>
  isNewerRecord(record.bytes) ? { ...record, bytes: toVersion1(record.bytes) } : record;

/** Signs and verifies the frames of one simulated replica. */
export interface FrameGuard {
  /** Returns the message bytes in a frame, or null if any of its signatures is invalid. */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null;
  /** Returns the signed frame for these message bytes. */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array;
}

/**
 * Wraps an authenticator so that it handles frames of both versions, which carry the same statements and signatures.
 */
export function mockUpgradeAuthenticator(guard: FrameGuard): FrameGuard {
  if (typeof guard?.open !== 'function') throw wrongType('guard', 'an object with open and seal', guard);
  return {
    open(from, frame) {
      if (!isMock(frame)) return guard.open(from, frame);
      return guard.open(from, toVersion1(frame)) === null ? null : frame;
    },
    seal: (to, bytes) =>
      isMock(bytes) ? toVersion(NEXT_VERSION, guard.seal(to, toVersion1(bytes))) : guard.seal(to, bytes),
  };
}
