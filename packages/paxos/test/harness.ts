/**
 * Step-by-step test harness for single-decree Paxos. Messages wait in `mail` until a test delivers them, and writes
 * wait until it flushes the node's disk.
 */
import type { CoreOf, Input, Recovery } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import {
  type PaxosCore,
  type PaxosInstance,
  type PaxosMessage,
  type PaxosOptions,
  type PaxosTypes,
  paxos,
} from '../src/index.js';

type Software = ReturnType<typeof paxos>;

interface Node {
  software: Software;
  core: CoreOf<PaxosTypes>;
  boot: number;
  records: readonly StoredRecord[];
  writes: {
    readonly id: number;
    readonly records: readonly Uint8Array[];
    readonly compactTo: number;
    readonly essential: boolean;
  }[];
}

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: PaxosMessage;
  /** The encoded message. Absent for a message that a test constructs. */
  readonly bytes?: Uint8Array;
}

type Which = { readonly [Key in 'from' | 'to']?: string } & { readonly type?: PaxosMessage['type'] };

const bytesOf = (text: string) => new TextEncoder().encode(text);
export const textOf = (value: Uint8Array) => new TextDecoder().decode(value);

export class Harness {
  now = 0;
  mail: Envelope[] = [];
  /** Nodes whose disks accept only essential writes. */
  readonly full = new Set<string>();
  private readonly protocol: Software;
  private readonly nodes = new Map<string, Node>();
  private readonly options: PaxosOptions;

  /** Bootstraps all nodes and flushes their identity records. */
  constructor(instance: Partial<PaxosInstance> = {}, options: PaxosOptions = {}, software?: Software) {
    const { acceptors = ['n1', 'n2', 'n3'], proposers = acceptors, learners = acceptors } = instance;
    this.protocol = software ?? paxos({ name: 'by hand', ...instance, acceptors });
    this.options = options;
    for (const id of new Set([...acceptors, ...proposers, ...learners])) {
      this.start(id, 1, []);
      this.flush(id);
    }
  }

  /** Crashes the node and restarts it from its disk, optionally as another release. */
  restart(id: string, software = this.nodes.get(id)!.software): void {
    const { boot, records } = this.nodes.get(id)!;
    this.start(id, boot + 1, records, this.options, null, software);
  }

  /** Returns the encoded records on a node's disk. */
  records(id: string): readonly Uint8Array[] {
    return this.nodes.get(id)!.records.map(({ bytes }) => bytes);
  }

  /** Simulates a torn write: only the first `count` records of the in-flight write reach the disk. */
  tear(id: string, count: number): void {
    const { boot, records, writes } = this.nodes.get(id)!;
    const position = records.at(-1)!.position;
    const kept = writes[0]!.records.slice(0, count).map((bytes, i) => ({ position: position + 1 + i, bytes }));
    this.start(id, boot + 1, [...records, ...kept]);
  }

  /** Corrupts all records but the first. The log resumes after the corruption. */
  damage(id: string): void {
    const { boot, records } = this.nodes.get(id)!;
    this.start(id, boot + 1, records.slice(0, 1), this.options, { resumeAt: records.length + 1 });
  }

  /** How many records the disk of this node holds. */
  recordCount(id: string): number {
    return this.nodes.get(id)!.records.length;
  }

  /** Replaces the node's disk with an empty one. */
  replace(id: string, options: PaxosOptions): void {
    this.start(id, 1, [], options);
    this.flush(id);
  }

  propose(id: string, value: string): void {
    this.step(id, { type: 'propose', commands: [{ ref: 1, bytes: bytesOf(value) }] });
  }

  /** Advances this node's clock until it starts its next ballot. */
  nextBallot(id: string): void {
    const { attempt } = this.state(id);
    while (this.state(id).attempt!.ballot === attempt!.ballot) {
      this.now = Math.max(this.now, this.deadline(id));
      this.wake(id);
    }
  }

  /** Returns the node's next deadline, which may be infinite. */
  deadline(id: string): number {
    return this.nodes.get(id)!.core.deadline() ?? Number.POSITIVE_INFINITY;
  }

  wake(id: string): void {
    this.step(id, { type: 'timeout' });
  }

  /** Completes all of the node's writes, or rejects them if its disk is full. */
  flush(id: string): void {
    const node = this.nodes.get(id)!;
    const refused = this.full.has(id) ? node.writes.findIndex(({ essential }) => !essential) : -1;
    if (refused !== -1) {
      const [first] = node.writes.splice(refused);
      this.flush(id);
      this.step(id, { type: 'refused', id: first!.id });
      return;
    }
    const last = node.writes.at(-1);
    if (last === undefined) return;
    let position = node.records.at(-1)?.position ?? 0;
    for (const { records, compactTo } of node.writes.splice(0)) {
      const written = records.map((bytes) => ({ position: ++position, bytes }));
      node.records = [...node.records.filter((record) => record.position >= compactTo), ...written];
    }
    this.step(id, { type: 'persisted', id: last.id, position });
  }

  /** Delivers the matching queued messages in order. Throws if there are none. */
  deliver(which: Which = {}): void {
    const found = this.waiting(which);
    if (found.length === 0) throw new Error(`no queued message matches ${JSON.stringify(which)}`);
    for (const envelope of found) this.deliverOne(envelope);
  }

  deliverOne(envelope: Envelope): void {
    const { from, to, message, bytes } = envelope;
    this.mail = this.mail.filter((each) => each !== envelope);
    const read = bytes && this.nodes.get(to)!.software.decodeMessage(bytes);
    this.step(to, { type: 'receive', from, message: read ?? message });
  }

  /** Drops the matching messages. */
  lose(which: Which): void {
    const lost = this.waiting(which);
    this.mail = this.mail.filter((envelope) => !lost.includes(envelope));
  }

  waiting({ from, to, type }: Which = {}): Envelope[] {
    return this.mail.filter(
      (envelope) =>
        (from ?? envelope.from) === envelope.from &&
        (to ?? envelope.to) === envelope.to &&
        (type ?? envelope.message.type) === envelope.message.type,
    );
  }

  /** Runs everything that needs no timer. */
  settle(): void {
    do {
      for (const id of this.nodes.keys()) this.flush(id);
      if (this.mail.length > 0) this.deliver();
    } while (this.mail.length > 0 || [...this.nodes.values()].some(({ writes }) => writes.length > 0));
  }

  state(id: string): PaxosCore['state'] {
    return (this.nodes.get(id)!.core as PaxosCore).state;
  }

  /** The distinct decisions that nodes have learned. */
  get decisions(): string[] {
    const known = [...this.nodes.keys()].flatMap((id) => this.state(id).saved.chosen ?? []);
    return [...new Set(known.map(textOf))];
  }

  private start(
    id: string,
    boot: number,
    records: readonly StoredRecord[],
    options = this.options,
    damage: Recovery['damage'] = null,
    software = this.protocol,
  ): void {
    const nextPosition = damage?.resumeAt ?? (records.at(-1)?.position ?? 0) + 1;
    const recovery = { id, boot, appliedIndex: 0, nextPosition, snapshots: [], damage };
    const { core, outputs } = software.recover(options, recovery, records, this.now);
    this.nodes.set(id, { software, core, boot, records, writes: [] });
    this.perform(id, outputs);
  }

  private step(id: string, input: Input<PaxosTypes>): void {
    this.perform(id, this.nodes.get(id)!.core.step(input, this.now));
  }

  private perform(id: string, outputs: ReturnType<PaxosCore['step']>): void {
    for (const output of outputs) {
      if (output.type === 'send') {
        const { message } = output;
        const bytes = this.nodes.get(id)!.software.encodeMessage(message);
        for (const to of output.to) this.mail.push({ from: id, to, message, bytes });
      }
      if (output.type === 'persist')
        this.nodes.get(id)!.writes.push({
          id: output.id,
          records: this.nodes.get(id)!.software.encodeRecords(output.writes),
          compactTo: output.compactTo ?? 0,
          essential: output.essential ?? false,
        });
    }
  }
}
