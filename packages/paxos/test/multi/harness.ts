/**
 * Step-by-step test harness for Multi-Paxos. Messages wait in `mail` until a test delivers them, and writes wait until
 * it flushes the node's disk. State machines apply commands immediately.
 */
import type { Answer, CoreOf, Input, Recovery } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import {
  type LogMessage,
  type LogState,
  type MultiPaxosCore,
  type MultiPaxosGroup,
  type MultiPaxosOptions,
  type MultiPaxosTypes,
  multiPaxos,
} from '../../src/index.js';

interface Node {
  core: CoreOf<MultiPaxosTypes>;
  boot: number;
  records: readonly StoredRecord[];
  writes: { readonly id: number; readonly records: readonly Uint8Array[]; readonly essential: boolean }[];
  /** Applied since the last start, with their slots and times. */
  applied: { readonly index: number; readonly timeMs: number; readonly text: string }[];
}

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: LogMessage;
}

type Which = { readonly [Key in 'from' | 'to']?: string } & { readonly type?: LogMessage['type'] };

/** The checksum of every snapshot. */
export const CHECKSUM = 'sum';
/** Reported size of locally taken snapshots, which have no readable contents. */
const SNAPSHOT_BYTES = 1_000_000;

const OPTIONS: MultiPaxosOptions = {
  electionTimeoutMs: { min: 300, max: 300 },
  heartbeatMs: 50,
  snapshotAfterBytes: null,
};

export class Harness {
  now = 0;
  mail: Envelope[] = [];
  /** Nodes whose disks accept only essential writes. */
  readonly full = new Set<string>();
  readonly answers = new Map<number, Answer<MultiPaxosTypes>>();
  private readonly protocol: ReturnType<typeof multiPaxos>;
  private readonly nodes = new Map<string, Node>();
  private readonly options: MultiPaxosOptions;
  /** The names of all snapshots written on any disk. */
  private readonly snapshots = new Set<string>();
  private readonly arrivals = new WeakMap<Envelope, number>();
  private lastRef = 0;

  /** Bootstraps all nodes and flushes their identity records. */
  constructor(ids = ['n1', 'n2', 'n3'], options: MultiPaxosOptions = {}, quorums?: MultiPaxosGroup['quorums']) {
    const members = ids.map((id) => ({ id, address: id }));
    this.protocol = multiPaxos({ cluster: 'by hand', members, ...(quorums !== undefined && { quorums }) });
    this.options = { ...OPTIONS, ...options };
    for (const id of ids) {
      this.start(id, 1, []);
      this.flush(id);
    }
  }

  /** Crashes the node and restarts it from its disk. */
  restart(id: string): void {
    const { boot, records } = this.nodes.get(id)!;
    this.start(id, boot + 1, records);
  }

  /** Crashes the node and corrupts all but its first `left` records. */
  damage(id: string, left: number): void {
    const { boot, records } = this.nodes.get(id)!;
    const resumeAt = records.at(-1)!.position + 1;
    this.start(id, boot + 1, records.slice(0, left), 1, { resumeAt });
    this.nodes.get(id)!.records = []; // Its first write discards them.
  }

  /** Replaces the node's disk with an empty one and restarts it. */
  replaceDisk(id: string): void {
    this.start(id, 1, [], 2);
  }

  /** Starts a joining node on an empty disk. */
  join(id: string): void {
    this.start(id, 1, []);
    this.flush(id);
  }

  changeMembers(id: string, voters: readonly string[], incarnation = 1): number {
    const ref = ++this.lastRef;
    const named = voters.map((voter) => ({ id: voter, incarnation, address: voter }));
    this.step(id, { type: 'changeMembers', ref, target: { voters: named, learners: [] } });
    return ref;
  }

  /** Proposes a command and returns a reference for `outcome`. */
  propose(id: string, text: string): number {
    const ref = ++this.lastRef;
    this.step(id, { type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(text) }] });
    return ref;
  }

  /** Simulates a system suspend on this node. */
  endLease(id: string): void {
    this.step(id, { type: 'endLease' });
  }

  transfer(id: string, to: string): number {
    const ref = ++this.lastRef;
    this.step(id, { type: 'transfer', ref, to });
    return ref;
  }

  cancelChange(id: string): number {
    const ref = ++this.lastRef;
    this.step(id, { type: 'cancelChange', ref });
    return ref;
  }

  takeSnapshot(id: string): void {
    this.step(id, { type: 'takeSnapshot' });
  }

  read(id: string): number {
    const ref = ++this.lastRef;
    this.step(id, { type: 'read', ref });
    return ref;
  }

  outcome(ref: number): string | null {
    return this.answers.get(ref)?.outcome ?? null;
  }

  /** Expires this node's election timer. */
  campaign(id: string): void {
    while (this.state(id).role !== 'candidate') this.wake(id);
  }

  /** Elects this node with promises from `by`, after their last leader contact has expired. */
  elect(id: string, by: readonly string[]): void {
    this.now += 300;
    for (const other of by) while (this.state(other).role === 'leader') this.wake(other);
    for (let pages = 0; this.state(id).role !== 'leader' || pages === 0; pages++) {
      if (pages > 100) throw new Error(`${id} was not elected`);
      if (this.state(id).attempt === null) this.campaign(id); // Retry after a rejection with a higher ballot.
      for (const other of by) {
        if (this.waiting({ from: id, to: other, type: 'prepare' }).length > 0)
          this.deliver({ from: id, to: other, type: 'prepare' });
        this.flush(other);
        for (const type of ['promise', 'refused'] as const)
          if (this.waiting({ from: other, to: id, type }).length > 0) this.deliver({ from: other, to: id, type });
      }
      this.flush(id);
    }
  }

  /** Advances to the node's deadline and fires its timer. */
  wake(id: string): void {
    this.now = Math.max(this.now, this.nodes.get(id)!.core.deadline() ?? this.now);
    this.step(id, { type: 'timeout' });
  }

  /** Completes the node's first `count` writes, or rejects them if its disk is full. */
  flush(id: string, count = Number.POSITIVE_INFINITY): void {
    const node = this.nodes.get(id)!;
    const refused = this.full.has(id) ? node.writes.findIndex(({ essential }) => !essential) : -1;
    if (refused !== -1) {
      const [first] = node.writes.splice(refused);
      this.flush(id);
      this.step(id, { type: 'refused', id: first!.id });
      return;
    }
    const writes = node.writes.splice(0, count);
    const last = writes.at(-1);
    if (last === undefined) return;
    let position = node.records.at(-1)?.position ?? 0;
    for (const { records } of writes)
      node.records = [...node.records, ...records.map((bytes) => ({ position: ++position, bytes }))];
    this.step(id, { type: 'persisted', id: last.id, position });
  }

  /** Delivers the matching queued messages in order. Throws if there are none. */
  deliver(which: Which = {}): void {
    const found = this.waiting(which);
    if (found.length === 0) throw new Error(`no queued message matches ${JSON.stringify(which)}`);
    for (const envelope of found) this.deliverOne(envelope);
  }

  deliverOne(envelope: Envelope): void {
    this.mail = this.mail.filter((each) => each !== envelope);
    this.step(envelope.to, { type: 'receive', from: envelope.from, message: envelope.message });
  }

  /** Drops the matching messages. */
  lose(which: Which = {}): void {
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

  /** Runs everything among these nodes that needs no timer. Messages to other nodes are dropped. */
  settle(among: readonly string[] = [...this.nodes.keys()]): void {
    const isWriting = () => among.some((id) => this.nodes.get(id)!.writes.length > 0);
    do {
      for (const id of among) this.flush(id);
      for (const envelope of this.mail)
        if (among.includes(envelope.from) && among.includes(envelope.to)) this.deliverOne(envelope);
      this.mail = this.mail.filter(({ from, to }) => among.includes(from) && among.includes(to));
    } while (this.mail.length > 0 || isWriting());
  }

  /**
   * Runs these nodes for `ms`, with instantaneous writes and a message delay of `delayMs`. Messages to other nodes are
   * dropped.
   */
  pass(ms: number, delayMs: number, among: readonly string[] = [...this.nodes.keys()]): void {
    const { arrivals } = this;
    for (const end = this.now + ms; this.now < end; this.now++) {
      for (const id of among) {
        if (this.nodes.get(id)!.core.deadline()! <= this.now) this.step(id, { type: 'timeout' });
        this.flush(id);
      }
      this.mail = this.mail.filter(({ from, to }) => among.includes(from) && among.includes(to));
      for (const envelope of this.mail) {
        if (!arrivals.has(envelope)) arrivals.set(envelope, this.now + delayMs);
        if (arrivals.get(envelope)! <= this.now) this.deliverOne(envelope);
      }
    }
  }

  state(id: string): Readonly<LogState> {
    return (this.nodes.get(id)!.core as MultiPaxosCore).state;
  }

  /** Returns the commands that this node has applied, in order. */
  applied(id: string): string[] {
    return this.nodes.get(id)!.applied.map(({ text }) => text);
  }

  times(id: string): number[] {
    return this.nodes.get(id)!.applied.map(({ timeMs }) => timeMs);
  }

  /** Returns the message as its receiver decodes it: already chosen slots become votes in the leader's ballot. */
  private asRead(message: LogMessage): LogMessage {
    return this.protocol.decodeMessage(this.protocol.encodeMessage(message));
  }

  private start(
    id: string,
    boot: number,
    records: readonly StoredRecord[],
    incarnation = 1,
    damage: Recovery['damage'] = null,
  ): void {
    const nextPosition = (records.at(-1)?.position ?? 0) + 1;
    const recovery = {
      id,
      boot,
      appliedIndex: 0,
      nextPosition,
      snapshots: damage === null ? [...this.snapshots] : [],
      damage,
    };
    const { core, outputs } = this.protocol.recover({ ...this.options, incarnation }, recovery, records, this.now);
    this.nodes.set(id, { core, boot, records, writes: [], applied: [] });
    this.perform(id, outputs);
  }

  private step(id: string, input: Input<MultiPaxosTypes>): void {
    this.perform(id, this.nodes.get(id)!.core.step(input, this.now));
  }

  private perform(id: string, outputs: ReturnType<MultiPaxosCore['step']>): void {
    const node = this.nodes.get(id)!;
    const applied: number[] = [];
    for (const output of outputs) {
      if (output.type === 'send')
        for (const to of [output.to].flat()) this.mail.push({ from: id, to, message: this.asRead(output.message) });
      else if (output.type === 'answer') this.answers.set(output.ref, output.answer);
      else if (output.type === 'persist') {
        const { id: write, essential = false, writes } = output;
        node.writes.push({ id: write, records: this.protocol.encodeRecords(writes), essential });
      } else if (output.type === 'apply') {
        for (const [i, { index, bytes, ...entry }] of output.entries.entries()) {
          const { timeMs } = entry as unknown as { readonly timeMs: number };
          node.applied.push({ index, timeMs, text: new TextDecoder().decode(bytes) });
          const ref = output.refs[i];
          if (ref != null) this.answers.set(ref, { outcome: 'applied', index, result: bytes });
        }
        applied.push(output.index);
      } else if (output.type === 'snapshot') {
        this.snapshots.add(output.name);
        const info = { name: output.name, bytes: SNAPSHOT_BYTES, checksum: CHECKSUM, damaged: false };
        this.step(id, { type: 'snapshotted', name: output.name, info });
      } else if (output.type === 'writeSnapshot') {
        const { name, bytes, isLast } = output;
        this.snapshots.add(name);
        const info = isLast ? { name, bytes: output.offset + bytes.length, checksum: CHECKSUM, damaged: false } : null;
        this.step(id, { type: 'snapshotWritten', name, offset: output.offset + bytes.length, info });
      }
    }
    for (const index of applied) this.step(id, { type: 'applied', index });
  }
}
