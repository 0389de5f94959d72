/**
 * Rehearses an upgrade before there is one. A made-up next release reads and writes version 1 as this one does, and a version 2 of its own:
 * each message and record has one byte more, the sum of those before. It is for worlds of `@dsys/sim`, tests and demos; a replica in
 * service has no use for it.
 *
 * Owners upgrade when they like, one replica may be gone for good, and one that lies can say anything about what it reads. So nobody waits
 * until all have upgraded. Each replica is spoken to as it speaks:
 *
 *     next release ── version 2 ──► next release
 *                  └─ version 1 ──► this release
 *
 * That works since a signature belongs to a statement, and not to the frame that brings it: certificates pass from one version to the other.
 *
 * @module
 */
import { wrongType } from '@dsys/codec';
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { CoreOf, Input, Output, Protocol } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { PbftCluster } from './cluster.js';
import type { PbftCore } from './core.js';
import { EMPTY_DIGEST } from './digest.js';
import type { PbftMessage } from './message.js';
import { pbft } from './protocol.js';
import type { PbftRecord } from './record.js';
import type { PbftTypes } from './types.js';

export { needsNewer } from '@dsys/codec/upgrade-testing';

/** Each replica says these now and then, whether it gets on or not. They go out in both versions, and show what their sender reads. */
const TELLING: readonly PbftMessage['type'][] = ['status', 'checkpoint'];

/** A message or a record, and the version in which it is written. Default: 1. */
type Versioned<T> = T & { readonly version?: number };

const versionOf = (it: PbftMessage | PbftRecord): number => (it as Versioned<PbftMessage>).version ?? 1;

/** A replica of the next release: that of this one, and what it knows of the versions that others read. */
class NextCore implements CoreOf<PbftTypes> {
  private readonly core: PbftCore;
  /** The replicas that have last spoken version 2. */
  private readers: readonly NodeId[];

  constructor(core: PbftCore, readers: readonly NodeId[] = []) {
    this.core = core;
    this.readers = readers;
  }

  get state(): PbftCore['state'] {
    return this.core.state;
  }

  step(input: Input<PbftTypes>, now: number): Output<PbftTypes>[] {
    if (input.type === 'receive') this.hear(input.from, input.message);
    return this.speak(this.core.step(input, now));
  }

  /** A replica that was started as the older release again is found out by what it says in version 1 alone. */
  private hear(from: NodeId, message: PbftMessage): void {
    const reads = versionOf(message) === NEXT_VERSION;
    if (reads === this.readers.includes(from) || (!reads && !TELLING.includes(message.type))) return;
    this.readers = reads ? [...this.readers, from] : this.readers.filter((id) => id !== from);
  }

  /** Puts what leaves into the version of its receivers. The older release drops the frames that it can't read. */
  speak(outputs: readonly Output<PbftTypes>[]): Output<PbftTypes>[] {
    return outputs.flatMap((output): Output<PbftTypes>[] => {
      if (output.type === 'persist') return [{ ...output, writes: this.written(output.writes) }];
      if (output.type !== 'send') return [output];
      const { message } = output;
      const inNext: Versioned<PbftMessage> = { ...message, version: NEXT_VERSION };
      const all = [output.to].flat() as readonly NodeId[];
      const others = all.filter((id) => !this.readers.includes(id));
      const next = TELLING.includes(message.type) ? all : all.filter((id) => this.readers.includes(id));
      return [
        ...(others.length > 0 ? [{ ...output, to: others }] : []),
        ...(next.length > 0 ? [{ ...output, to: next, message: inNext }] : []),
      ];
    });
  }

  /** A disk with version 2 is closed to the older release. That is put off until a quorum reads it, so that a bad release can be taken back. */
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

/** The same cluster as two releases run it. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<PbftTypes>;
  /** The next release, which reads the bytes of both. */
  readonly newer: Protocol<PbftTypes>;
}

/** A message without effect: nobody has a batch for slot 0. */
const NOTHING: PbftMessage = { type: 'fetchBatch', sequence: 0, digest: EMPTY_DIGEST };

/**
 * Both releases, for `software` of a system: each replica can be started as either, as far as its disk allows (`needsNewer`). A replica in
 * service drops a frame that it can't read. In a simulated world that is a fault, so here the older release takes a frame of version 2 for one
 * that says nothing. Throws as `pbft`.
 */
export function mockUpgrade(of: PbftCluster): MockUpgrade {
  const first = pbft(of);
  return {
    older: { ...first, decodeMessage: (bytes) => (bytes[0] === NEXT_VERSION ? NOTHING : first.decodeMessage(bytes)) },
    newer: {
      ...first,
      recover(options, recovery, records, now) {
        const { core, outputs } = first.recover(options, recovery, records.map(recordAsFirst), now);
        const next = new NextCore(core as PbftCore);
        return { core: next, outputs: next.speak(outputs) };
      },
      encodeMessage(message) {
        return toVersion(versionOf(message), first.encodeMessage(message));
      },
      decodeMessage(bytes) {
        const message: Versioned<PbftMessage> = first.decodeMessage(toVersion1(bytes));
        return bytes[0] === NEXT_VERSION ? { ...message, version: NEXT_VERSION } : message;
      },
      encodeRecords: (records) =>
        first.encodeRecords(records).map((bytes, i) => toVersion(versionOf(records[i]!), bytes)),
      fingerprintRecords: (records, rename) => first.fingerprintRecords(records.map(recordAsFirst), rename),
    },
  };
}

const recordAsFirst = (record: StoredRecord): StoredRecord => ({ ...record, bytes: toVersion1(record.bytes) });

/** Signs and verifies the frames of one replica, as the guard of a simulated world does. */
export interface FrameGuard {
  /** Returns the bytes in a frame, or null where one of its signatures is not valid. */
  open(from: NodeId, frame: Uint8Array): Uint8Array | null;
  /** Returns the frame for these bytes. */
  seal(to: NodeId, bytes: Uint8Array): Uint8Array;
}

/** The guard for frames of both versions: they hold the same statements, with the same signatures. */
export function mockUpgradeAuthenticator(guard: FrameGuard): FrameGuard {
  if (typeof guard?.open !== 'function') throw wrongType('guard', 'an object with open and seal', guard);
  return {
    open(from, frame) {
      if (frame[0] !== NEXT_VERSION) return guard.open(from, frame);
      return guard.open(from, toVersion1(frame)) === null ? null : frame;
    },
    seal: (to, bytes) => toVersion(bytes[0], guard.seal(to, toVersion1(bytes))),
  };
}
