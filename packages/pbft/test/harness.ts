/**
 * A manual test harness. The test controls message delivery, disks and clocks, for scenarios in which their order
 * matters.
 */
import { joinBytes } from '@dsys/codec';
import type { Output } from '@dsys/core';
import { MemoryDisk, SnapshotDigest, type SnapshotInfo } from '@dsys/wal';
import { askedAs, guardOf } from '../sim/symbolic.js';
import {
  checkCluster,
  type PbftCluster,
  type PbftCore,
  type PbftEvent,
  type PbftMessage,
  type PbftOptions,
  type PbftRecord,
  type PbftState,
  type PbftTypes,
  pbft,
} from '../src/index.js';
import { clusterOf } from './samples.js';

/** A message in flight. */
export interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: PbftMessage;
}

/** A message filter. All given fields must match. */
export interface Which {
  readonly from?: string;
  readonly to?: string;
  readonly type?: PbftMessage['type'];
}

type Persist = Extract<Output<PbftTypes>, { type: 'persist' }>;

interface Node {
  core: PbftCore;
  readonly disk: MemoryDisk;
  persists: Persist[];
  applied: string[];
  /** All operations that the state machine has received. */
  readonly executed: string[];
  answers: unknown[];
  events: PbftEvent[];
  /** Finished snapshots, and partially received ones. */
  readonly snapshots: Map<string, Uint8Array>;
  /** Completed snapshot operations that have not been reported to the core yet. */
  readonly late: Parameters<PbftCore['step']>[0][];
}

export class Harness {
  readonly cluster: ReturnType<typeof checkCluster>;
  readonly mail: Envelope[] = [];
  /** All messages ever sent, one entry per receiver. */
  readonly sent: Envelope[] = [];
  now = 0;
  /** Message types that `settle` does not deliver. */
  readonly held = new Set<PbftMessage['type']>();
  /** Replicas whose snapshots fail. */
  readonly full = new Set<string>();
  /** Replicas whose disks accept only essential records. */
  readonly crowded = new Set<string>();
  /** Replicas whose snapshot operations complete only on `finishSnapshots`. */
  readonly slow = new Set<string>();
  private readonly of: PbftCluster;
  private readonly options: PbftOptions;
  private readonly nodes = new Map<string, Node>();

  constructor({ n = 4, ...more }: Partial<PbftCluster> & { readonly n?: number } = {}, options: PbftOptions = {}) {
    this.of = clusterOf(n, more);
    this.options = options;
    this.cluster = checkCluster(this.of);
    for (const id of this.cluster.ids) this.start(id, new MemoryDisk(), new Map());
    this.settle();
    this.sent.length = 0;
  }

  /** Restarts a replica on an empty disk. */
  replace(id: string, options: PbftOptions): void {
    this.start(id, new MemoryDisk(), new Map(), options);
  }

  private start(id: string, disk: MemoryDisk, snapshots: Map<string, Uint8Array>, options = this.options): void {
    disk.open();
    const { nextPosition } = disk.status();
    const recovery = {
      id,
      boot: disk.boot,
      appliedIndex: 0,
      nextPosition,
      snapshots: [...snapshots.keys()],
      damage: null,
    };
    const { core, outputs } = pbft(this.of).recover(options, recovery, disk.load().records, this.now);
    const nothing = { persists: [], applied: [], executed: [], answers: [], events: [], late: [] };
    this.nodes.set(id, { core: core as PbftCore, disk, snapshots, ...nothing });
    this.perform(id, outputs);
  }

  state = (id: string): Readonly<PbftState> => this.nodes.get(id)!.core.state;
  fingerprint = (id: string): string => this.nodes.get(id)!.core.fingerprint(this.now);
  applied = (id: string): readonly string[] => this.nodes.get(id)!.applied;
  executed = (id: string): readonly string[] => this.nodes.get(id)!.executed;
  answers = (id: string): readonly unknown[] => this.nodes.get(id)!.answers;

  events = (id: string): readonly PbftEvent[] => this.nodes.get(id)!.events;

  /** Submits a client request to a replica. */
  ask(id: string, text: string, { client = 'c1', timestamp = 1 } = {}): void {
    const bytes = askedAs(this.cluster, { client, timestamp, operation: new TextEncoder().encode(text) });
    this.step(id, { type: 'propose', commands: [{ ref: this.sent.length + 1, bytes }] });
  }

  /** Submits the requests `first` to `last` to n1, one at a time, with only these replicas connected. */
  order(first: number, last: number, ids: readonly string[] = this.cluster.ids): void {
    for (let timestamp = first; timestamp <= last; timestamp++) {
      this.ask('n1', `${timestamp}`, { timestamp });
      this.settle(ids);
    }
  }

  step(id: string, input: Parameters<PbftCore['step']>[0]): void {
    this.perform(id, this.nodes.get(id)!.core.step(input, this.now));
  }

  /** Returns the matching messages in flight. */
  waiting = ({ from, to, type }: Which): Envelope[] =>
    this.mail.filter(
      (letter) =>
        (from ?? letter.from) === letter.from &&
        (to ?? letter.to) === letter.to &&
        (type ?? letter.message.type) === letter.message.type,
    );

  /** Delivers the matching messages in the order in which they were sent. */
  deliver(which: Which = {}): void {
    for (const letter of this.waiting(which)) {
      this.mail.splice(this.mail.indexOf(letter), 1);
      this.hear(letter);
    }
  }

  /** Injects a message. It passes through the authenticators, as it would on the network. */
  hear({ from, to, message }: Envelope): void {
    const { encodeMessage, decodeMessage } = pbft(this.of);
    const frame = guardOf(this.cluster, [from]).seal(to, encodeMessage(message));
    if (guardOf(this.cluster, [to]).open(from, frame) === null) return;
    this.step(to, { type: 'receive', from, message: decodeMessage(frame) });
  }

  lose(which: Which = {}): void {
    for (const letter of this.waiting(which)) this.mail.splice(this.mail.indexOf(letter), 1);
  }

  /** Completes all of a replica's pending writes. */
  flush(id: string): void {
    const node = this.nodes.get(id)!;
    while (node.persists.length > 0) {
      const { id: persist, writes, compactTo, essential } = node.persists.shift()!;
      if (this.crowded.has(id) && !essential) {
        node.persists = []; // A rejected write also fails all later ones.
        this.step(id, { type: 'refused', id: persist });
        continue;
      }
      const records = pbft(this.of).encodeRecords(writes);
      if (compactTo === undefined) node.disk.append(records);
      else node.disk.compact(compactTo, records);
      node.disk.flush();
      node.disk.flushed();
      this.step(id, { type: 'persisted', id: persist, position: node.disk.status().nextPosition - 1 });
    }
  }

  /** Returns the records of a replica's pending writes. */
  unwritten = (id: string): readonly PbftRecord[] => this.nodes.get(id)!.persists.flatMap(({ writes }) => writes);

  /** Crashes and restarts a replica. Everything that is not on disk is lost. */
  restart(id: string): void {
    const { disk, snapshots } = this.nodes.get(id)!;
    disk.crash({ survivors: 0 });
    this.start(id, disk, snapshots);
  }

  /** Returns the names of a replica's snapshots. */
  snapshots = (id: string): readonly string[] => [...this.nodes.get(id)!.snapshots.keys()];

  /** Deletes a replica's finished snapshots. */
  loseSnapshots = (id: string): void => this.nodes.get(id)!.snapshots.clear();

  /** Reports the delayed snapshot operations to the core. */
  finishSnapshots(id: string): void {
    for (const input of this.nodes.get(id)!.late.splice(0)) this.step(id, input);
  }

  /** Advances the clock and fires a replica's timeout. */
  wake(id: string, at: number = this.nodes.get(id)!.core.deadline()!): void {
    this.now = Math.max(this.now, at);
    this.step(id, { type: 'timeout' });
  }

  /** Repeatedly advances the clock for these replicas and delivers their messages. */
  pass(times: number, ids: readonly string[] = this.cluster.ids): void {
    for (let i = 0; i < times; i++) {
      for (const id of ids) this.wake(id);
      this.settle(ids);
    }
  }

  /** Delivers messages and completes writes until none are left. */
  settle(ids: readonly string[] = this.cluster.ids): void {
    for (;;) {
      for (const id of ids) this.flush(id);
      const [letter] = this.mail.filter(
        ({ from, to, message }) => ids.includes(from) && ids.includes(to) && !this.held.has(message.type),
      );
      if (letter === undefined) return;
      this.mail.splice(this.mail.indexOf(letter), 1);
      this.hear(letter);
    }
  }

  private perform(id: string, outputs: readonly Output<PbftTypes>[]): void {
    // Like the real executor, process all outputs of a step before the inputs that they cause.
    const owed: Parameters<PbftCore['step']>[0][] = [];
    for (const output of outputs) this.performOne(id, output, owed);
    for (const input of owed)
      if (this.slow.has(id) && input.type.startsWith('snapshot')) this.nodes.get(id)!.late.push(input);
      else this.step(id, input);
  }

  private performOne(id: string, output: Output<PbftTypes>, owed: Parameters<PbftCore['step']>[0][]): void {
    const node = this.nodes.get(id)!;
    const { snapshots } = node;
    switch (output.type) {
      case 'persist':
        node.persists.push(output);
        return;
      case 'event':
        node.events.push(output.event);
        return;
      case 'answer':
        node.answers.push(output.answer);
        return;
      case 'send':
        for (const to of [output.to].flat() as string[]) {
          const letter = { from: id, to, message: output.message };
          this.mail.push(letter);
          this.sent.push(letter);
        }
        return;
      case 'apply': {
        const { index, entries } = output;
        const texts = entries.map(({ bytes }) => new TextDecoder().decode(bytes));
        node.applied.push(...texts);
        node.executed.push(...texts);
        owed.push({ type: 'applied', index, entries, results: entries.map(({ bytes }) => bytes) });
        return;
      }
      case 'install':
        node.applied = JSON.parse(new TextDecoder().decode(snapshots.get(output.name))) as string[];
        owed.push({ type: 'applied', index: output.index });
        return;
      case 'snapshot': {
        const { name, index } = output;
        if (this.full.has(id)) {
          owed.push({ type: 'snapshotted', name, index, info: null });
          return;
        }
        snapshots.set(name, new TextEncoder().encode(JSON.stringify(node.applied)));
        owed.push({ type: 'snapshotted', name, index, info: infoOf(name, snapshots.get(name)!) });
        return;
      }
      case 'readSnapshot': {
        const { name, offset, maxBytes } = output;
        const all = snapshots.get(name);
        const bytes = all?.slice(offset, offset + maxBytes) ?? null;
        owed.push({ type: 'snapshotRead', name, offset, bytes, isLast: offset + maxBytes >= (all?.length ?? 0) });
        return;
      }
      case 'writeSnapshot': {
        const { name, offset, bytes, isLast } = output;
        const all = joinBytes([(snapshots.get(name) ?? new Uint8Array(0)).slice(0, offset), bytes]);
        snapshots.set(name, all);
        owed.push({ type: 'snapshotWritten', name, offset: all.length, info: isLast ? infoOf(name, all) : null });
        return;
      }
      case 'removeSnapshot':
        snapshots.delete(output.name);
        return;
      default:
        return;
    }
  }
}

/** Returns a snapshot's size and checksum, as the storage reports them. */
export function infoOf(name: string, bytes: Uint8Array): SnapshotInfo {
  const digest = new SnapshotDigest();
  digest.update(bytes);
  return { name, bytes: bytes.length, checksum: digest.finish(), damaged: false };
}
