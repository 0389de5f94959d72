/**
 * Runs a sequence of instances on the same nodes. A single decision finishes before most faults occur, whereas a
 * sequence always has an instance in progress. A node's instances share its disk, clock and crashes, but are otherwise
 * unmodified cores.
 */
import { ByteReader, ByteWriter, readBytes, readVarint, writeBytes, writeVarint } from '@dsys/codec';
import type { Answer, CoreOf, Input, Output, Protocol, Recovered, Rename } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import type { PaxosEvent, PaxosMessage, PaxosOptions, PaxosRecord, PaxosTypes } from '../src/index.ts';
import { stateOf } from './instance.ts';

/** A value tagged with its instance. */
interface Of<T> {
  readonly instance: number;
  readonly it: T;
}

export type RowTypes = {
  options: PaxosOptions;
  message: Of<PaxosMessage>;
  writes: Of<readonly PaxosRecord[]>;
  answer: Exclude<Answer<PaxosTypes>, { outcome: 'applied' | 'unknown' }>;
  event: PaxosEvent & { readonly instance: number };
  input: never;
};

type Begin = (instance: number, now: number) => Recovered<PaxosTypes>;

/**
 * A node whose instances are created on first use. Most are settled: their decision is durable, so they are immutable
 * and shared between forks. Stepping only the active instances makes simulation three times as fast.
 */
export class Row implements CoreOf<RowTypes> {
  /** The active instances. */
  readonly cores: Map<number, CoreOf<PaxosTypes>>;
  /** The settled instances. `null` if an instance has not been accessed since the node started. */
  settled: ReadonlyMap<number, CoreOf<PaxosTypes> | null>;
  /** The instances that the last step affected. */
  touched: readonly number[] = [];
  private readonly begin: Begin;
  private writes: readonly (Of<number> & { readonly id: number; readonly essential: boolean })[] = [];
  private lastId = 0;

  constructor(
    cores: Map<number, CoreOf<PaxosTypes>>,
    settled: ReadonlyMap<number, CoreOf<PaxosTypes> | null>,
    begin: Begin,
  ) {
    this.cores = cores;
    this.settled = settled;
    this.begin = begin;
  }

  step(input: Input<RowTypes>, now: number): Output<RowTypes>[] {
    const out: Output<RowTypes>[] = [];
    this.touched = [];
    switch (input.type) {
      case 'receive':
        this.pass(input.message.instance, { ...input, message: input.message.it }, now, out);
        break;
      case 'propose':
        for (const { ref, bytes } of input.commands) {
          const { instance, it } = readOf(bytes);
          this.pass(instance, { type: 'propose', commands: [{ ref, bytes: it }] }, now, out);
        }
        break;
      case 'timeout':
        for (const [instance, core] of this.cores) {
          const at = core.deadline();
          if (at !== null && at <= now) this.pass(instance, input, now, out);
        }
        break;
      case 'persisted': {
        const done = this.writes.filter(({ id }) => id <= input.id);
        this.writes = this.writes.filter(({ id }) => id > input.id);
        const last = new Map(done.map(({ instance, it }) => [instance, it]));
        for (const [instance, id] of last) this.pass(instance, { ...input, id }, now, out);
        break;
      }
      case 'refused': {
        const lost = this.writes.filter(({ id }) => id >= input.id);
        this.writes = this.writes.filter(({ id }) => id < input.id);
        const first = new Map(lost.toReversed().map(({ instance, it }) => [instance, it]));
        for (const [instance, id] of first) this.pass(instance, { type: 'refused', id }, now, out);
        break;
      }
    }
    return out;
  }

  private pass(instance: number, input: Input<PaxosTypes>, now: number, out: Output<RowTypes>[]): void {
    this.touched = [...this.touched, instance];
    const core = this.find(instance, now, out);
    this.emit(instance, core.step(input, now), out);
    if (!this.cores.has(instance) || !isSettled(core)) return;
    this.settled = new Map(this.settled).set(instance, core);
    this.cores.delete(instance);
  }

  /** Returns an instance's core, creating it if necessary. */
  find(instance: number, now: number, out: Output<RowTypes>[]): CoreOf<PaxosTypes> {
    const known = this.cores.get(instance) ?? this.settled.get(instance);
    if (known) return known;
    const { core, outputs } = this.begin(instance, now);
    this.cores.set(instance, core);
    this.emit(instance, outputs, out);
    return core;
  }

  /** Forwards an instance's outputs. Compaction is disabled, because it would free the records of other instances. */
  private emit(instance: number, outputs: readonly Output<PaxosTypes>[], out: Output<RowTypes>[]): void {
    for (const output of outputs) {
      if (output.type === 'send') out.push({ ...output, message: { instance, it: output.message } });
      else if (output.type === 'event') out.push({ type: 'event', event: { ...output.event, instance } });
      else if (output.type === 'persist') {
        const { compactTo: _, id: it, writes, ...rest } = output;
        const id = ++this.lastId;
        // Essential and other writes never share a flush. A core therefore queues no essential write behind its vote, and
        // the row must do the same for its shared disk. Otherwise the kinds alternate, and the backlog grows forever.
        const essential = output.essential === true && this.writes.at(-1)?.essential !== false;
        this.writes = [...this.writes, { id, instance, it, essential }];
        out.push({ ...rest, id, essential, writes: { instance, it: writes } });
      } else out.push(output);
    }
  }

  deadline(): number | null {
    let earliest: number | null = null;
    for (const core of this.cores.values()) {
      const at = core.deadline();
      if (at !== null && (earliest === null || at < earliest)) earliest = at;
    }
    return earliest;
  }

  clone(): this {
    const cores = new Map(Array.from(this.cores, ([instance, core]) => [instance, core.clone()]));
    const copy = new Row(cores, this.settled, this.begin);
    copy.writes = this.writes;
    copy.lastId = this.lastId;
    return copy as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    const writes = this.writes.map(({ id, instance, it }) => `${id - this.lastId}:${instance}:${it}`);
    const cores = Array.from(this.cores, ([instance, core]) => `${instance}:${core.fingerprint(now, rename)}`);
    return [writes.join(), ...cores.sort()].join('\n');
  }
}

/** Whether the decision is durable and nothing is pending. */
function isSettled(core: CoreOf<PaxosTypes>): boolean {
  const { saved, durable, inFlight } = stateOf(core);
  return saved.chosen !== null && saved === durable && inFlight.length === 0;
}

/** The record kind of a decision. */
const CHOSEN = 4;

/** Returns the records of all instances without their instance numbers. */
export const recordsIn = (records: readonly StoredRecord[]): StoredRecord[] =>
  records.map(({ position, bytes }) => ({ position, bytes: readOnce(bytes).it }));

/** `inner` is the protocol of every instance. */
export function rowOf(inner: Protocol<PaxosTypes>): Protocol<RowTypes> {
  return {
    name: 'paxos-row',
    recover(options, recovery, records, now) {
      const byInstance = new Map<number, StoredRecord[]>();
      const settled = new Map<number, null>();
      for (const { position, bytes } of records) {
        const { instance, it } = readOnce(bytes);
        if (it[1] === CHOSEN && recovery.damage === null) settled.set(instance, null);
        const own = byInstance.get(instance) ?? [];
        own.push({ position, bytes: it });
        byInstance.set(instance, own);
      }
      // Each instance gets a separate random seed.
      const begin = (instance: number, at: number) =>
        inner.recover(
          { ...options, seed: 1_000 * instance + (options.seed ?? 0) },
          recovery,
          byInstance.get(instance) ?? [],
          at,
        );
      const row = new Row(new Map(), settled, begin);
      const outputs: Output<RowTypes>[] = [];
      for (const instance of byInstance.keys()) if (!settled.has(instance)) row.find(instance, now, outputs);
      return { core: row, outputs };
    },
    encodeMessage: ({ instance, it }) => writeOf(instance, inner.encodeMessage(it)),
    decodeMessage(bytes) {
      const { instance, it } = readOf(bytes);
      return { instance, it: inner.decodeMessage(it) };
    },
    encodeRecords: ({ instance, it }) => inner.encodeRecords(it).map((bytes) => writeOf(instance, bytes)),
    fingerprintMessage: ({ instance, it }, rename) => `${instance}:${inner.fingerprintMessage(it, rename)}`,
    fingerprintRecords: (records) => records.map(({ bytes }) => bytes.join()).join('\n'),
  };
}

export function writeOf(instance: number, bytes: Uint8Array): Uint8Array {
  const writer = new ByteWriter();
  writeVarint(writer, instance);
  writeBytes(writer, bytes, 1 << 20);
  return writer.finish();
}

/** Decoding cache, because records are read at every start. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, Of<Uint8Array>>();

function readOnce(bytes: Uint8Array): Of<Uint8Array> {
  const known = READ.get(bytes) ?? readOf(bytes);
  READ.set(bytes, known);
  return known;
}

function readOf(bytes: Uint8Array): Of<Uint8Array> {
  const reader = new ByteReader(bytes);
  const instance = readVarint(reader, 'instance', 1_000_000);
  const it = readBytes(reader, 'bytes', 1 << 20);
  reader.end();
  return { instance, it };
}
