/**
 * A manually driven cluster. Messages wait until the test delivers or drops them, writes wait until the test completes
 * them, and time advances only on request. State machines apply instantly.
 */
import type { Input, Output, Protocol } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import {
  decodeRecord,
  type Member,
  type RaftCore,
  type RaftMessage,
  type RaftOptions,
  type RaftRecord,
  type RaftTypes,
  raft,
} from '../src/index.js';
import { mockUpgrade } from '../src/upgrade-testing.js';

const GROUP = { cluster: 'hand' };
/** This release. */
export const THIS: Protocol<RaftTypes> = raft(GROUP);
/** The mock next release. */
export const NEXT: Protocol<RaftTypes> = mockUpgrade(GROUP).newer;

export interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: RaftMessage;
}

class HarnessNode {
  core!: RaftCore;
  /** The release that it runs. */
  software: Protocol<RaftTypes>;
  records: StoredRecord[] = [];
  snapshots = new Map<string, Uint8Array>();
  /** Bytes of free space for an incoming snapshot. */
  snapshotSpace = Number.POSITIVE_INFINITY;
  writing: { readonly id: number; readonly writes: readonly RaftRecord[]; readonly compactTo: number | undefined }[] =
    [];
  outputs: Output<RaftTypes>[] = [];
  answers = new Map<number, string>();
  applied: string[] = [];
  nextPosition = 1;
  boot = 0;
  /** Records from this position on are lost. */
  rottenFrom: number | null = null;

  constructor(software: Protocol<RaftTypes>) {
    this.software = software;
  }
}

export class Harness {
  now = 1000;
  readonly ids: readonly string[];
  readonly nodes: ReadonlyMap<string, HarnessNode>;
  wire: Envelope[] = [];
  /** Called for each step, before its outputs are executed. */
  watch: ((id: string, input: Input<RaftTypes>, outputs: readonly Output<RaftTypes>[]) => void) | null = null;
  private readonly options: Partial<RaftOptions>;
  private readonly ownOptions = new Map<string, Partial<RaftOptions>>();
  private lastRef = 0;

  /** The initial members. The other nodes start with an empty disk. */
  private readonly initialMembers: readonly string[];

  constructor(count = 3, options: Partial<RaftOptions> = {}, initialMembers?: readonly string[], software = THIS) {
    this.ids = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    this.options = options;
    this.initialMembers = initialMembers ?? this.ids;
    this.nodes = new Map(this.ids.map((id) => [id, new HarnessNode(software)]));
    for (const id of this.ids) this.start(id);
  }

  core(id: string): RaftCore {
    return this.nodes.get(id)!.core;
  }

  state(id: string): RaftCore['state'] {
    return this.core(id).state;
  }

  /** Starts a node from its disk. Any `options` also apply to later starts. */
  start(id: string, options?: Partial<RaftOptions>): void {
    if (options !== undefined) this.ownOptions.set(id, options);
    const node = this.nodes.get(id)!;
    node.boot++;
    node.writing = [];
    node.applied = [];
    const voters = this.initialMembers.map((each) => ({ id: each, incarnation: 1, address: '' }));
    const bootstrap = this.initialMembers.includes(id) ? { voters, outgoing: null, learners: [] } : null;
    const { core, outputs } = node.software.recover(
      {
        bootstrap,
        electionTimeoutMs: { min: 100, max: 100 },
        heartbeatMs: 20,
        ...this.options,
        ...this.ownOptions.get(id),
      },
      {
        id,
        boot: node.boot,
        appliedIndex: 0,
        nextPosition: node.nextPosition,
        snapshots: [...node.snapshots.keys()],
        damage: node.rottenFrom === null ? null : { resumeAt: node.nextPosition },
      },
      node.rottenFrom === null ? node.records : node.records.filter(({ position }) => position < node.rottenFrom!),
      this.now,
    );
    node.core = core as RaftCore;
    this.perform(id, outputs);
    if (node.boot === 1) this.persist(id);
  }

  /** Restarts a node with this release. If that throws, the node is unchanged. */
  install(id: string, software: Protocol<RaftTypes>, options?: Partial<RaftOptions>): void {
    const node = this.nodes.get(id)!;
    const before = node.software;
    node.software = software;
    try {
      this.start(id, options);
    } catch (error) {
      node.software = before;
      throw error;
    }
  }

  /** Restarts a node with these records appended to its disk. */
  startWith(id: string, ...records: readonly RaftRecord[]): void {
    const node = this.nodes.get(id)!;
    for (const bytes of node.software.encodeRecords(records))
      node.records.push({ position: node.nextPosition++, bytes });
    this.start(id);
  }

  /** Restarts a node after corrupting its log from the record that holds `index`, or entirely for index 0. */
  damage(id: string, index: number, options?: Partial<RaftOptions>): void {
    const node = this.nodes.get(id)!;
    const lost = node.records.find(({ bytes }) => {
      const record = decodeRecord(bytes);
      return record.type === 'entries' && record.entries.some((entry) => entry.index === index);
    });
    node.rottenFrom = lost?.position ?? 1;
    this.start(id, options);
  }

  step(id: string, input: Input<RaftTypes>): Output<RaftTypes>[] {
    const outputs = this.core(id).step(input, this.now);
    this.watch?.(id, input, outputs);
    this.perform(id, outputs);
    return outputs;
  }

  /** Completes all pending writes of a node, or the first `count`. */
  persist(id: string, count: number = Number.MAX_SAFE_INTEGER): void {
    const node = this.nodes.get(id)!;
    const done = node.writing.splice(0, count);
    if (done.length === 0) return;
    for (const { writes, compactTo } of done) {
      for (const bytes of node.software.encodeRecords(writes))
        node.records.push({ position: node.nextPosition++, bytes });
      if (compactTo !== undefined) node.rottenFrom = null;
      if (compactTo !== undefined) node.records = node.records.filter(({ position }) => position >= compactTo);
    }
    this.step(id, { type: 'persisted', id: done.at(-1)!.id, position: node.nextPosition - 1 });
  }

  /** Rejects the pending writes as if the disk were full. */
  refuse(id: string): void {
    const node = this.nodes.get(id)!;
    const [first] = node.writing;
    node.writing = [];
    this.step(id, { type: 'refused', id: first!.id });
  }

  /** Advances to the node's deadline and fires its timeout. */
  timeout(id: string): void {
    this.now = Math.max(this.now, this.core(id).deadline());
    this.step(id, { type: 'timeout' });
  }

  /** Removes and returns the first matching in-flight message. */
  take(from: string, to: string, type?: RaftMessage['type']): Envelope {
    const at = this.wire.findIndex(
      (each) => each.from === from && each.to === to && (type === undefined || each.message.type === type),
    );
    if (at === -1) throw new Error(`nothing waits from ${from} to ${to}: ${JSON.stringify(this.wire)}`);
    return this.wire.splice(at, 1)[0]!;
  }

  deliver({ from, to, message }: Envelope): Output<RaftTypes>[] {
    const bytes = this.nodes.get(from)!.software.encodeMessage(message);
    return this.step(to, { type: 'receive', from, message: this.nodes.get(to)!.software.decodeMessage(bytes) });
  }

  /** Runs these nodes until they are idle. Messages to other nodes are dropped. */
  settle(ids: readonly string[] = this.ids): void {
    for (let left = 10_000; left > 0; left--) {
      const envelope = this.wire.shift();
      if (envelope !== undefined) {
        if (ids.includes(envelope.from) && ids.includes(envelope.to)) this.deliver(envelope);
        continue;
      }
      const writer = ids.find((id) => this.nodes.get(id)!.writing.length > 0);
      if (writer === undefined) return;
      this.persist(writer);
    }
    throw new Error('the cluster never becomes idle');
  }

  /** Makes a node time out and win an election among these nodes. */
  elect(id: string, ids: readonly string[] = this.ids): void {
    this.now += 1000;
    for (let tries = 0; tries < 5 && this.state(id).role !== 'leader'; tries++) {
      this.step(id, { type: 'timeout' });
      this.settle(ids);
      this.now += 1000;
    }
    if (this.state(id).role !== 'leader') throw new Error(`${id} is not elected`);
    this.heartbeat(id, ids);
  }

  heartbeat(id: string, ids: readonly string[] = this.ids): void {
    this.now = Math.min(this.now, this.core(id).deadline());
    this.now = Math.max(this.now, this.core(id).deadline());
    this.step(id, { type: 'timeout' });
    this.settle(ids);
  }

  propose(id: string, ...texts: readonly string[]): number {
    const commands = texts.map((text) => ({ ref: ++this.lastRef, bytes: new TextEncoder().encode(text) }));
    this.step(id, { type: 'propose', commands });
    return this.lastRef;
  }

  read(id: string): number {
    this.step(id, { type: 'read', ref: ++this.lastRef });
    return this.lastRef;
  }

  /** Requests a membership change. `n4/2` means incarnation 2 of n4. */
  change(id: string, voters: string, learners = ''): number {
    const target = { voters: members(voters), learners: members(learners) };
    this.step(id, { type: 'changeMembers', ref: ++this.lastRef, target });
    return this.lastRef;
  }

  transfer(id: string, to: string): number {
    this.step(id, { type: 'transfer', ref: ++this.lastRef, to });
    return this.lastRef;
  }

  /** Returns the full response to a request. */
  answer(id: string, ref: number): Output<RaftTypes> | undefined {
    return this.nodes.get(id)!.outputs.find((output) => output.type === 'answer' && output.ref === ref);
  }

  /** Runs leader heartbeats until no work is pending. */
  calm(ids: readonly string[] = this.ids): void {
    for (let left = 30; left > 0; left--) {
      const leader = ids.find((id) => this.state(id).role === 'leader');
      if (leader === undefined) return;
      this.heartbeat(leader, ids);
      const { isSettling, transfer } = this.state(leader);
      if (!isSettling && transfer === null) return;
    }
    throw new Error('the cluster never becomes idle');
  }

  /** Replaces a node's disk with an empty one. */
  wipe(id: string, options: Partial<RaftOptions> = {}): void {
    const node = this.nodes.get(id)!;
    node.records = [];
    node.snapshots = new Map();
    node.nextPosition = 1;
    this.start(id, { bootstrap: null, ...options });
  }

  outcome(id: string, ref: number): string | undefined {
    return this.nodes.get(id)!.answers.get(ref);
  }

  applied(id: string): string[] {
    return this.nodes.get(id)!.applied;
  }

  private perform(id: string, outputs: readonly Output<RaftTypes>[]): void {
    const node = this.nodes.get(id)!;
    const then: Input<RaftTypes>[] = [];
    for (const output of outputs) {
      node.outputs.push(output);
      switch (output.type) {
        case 'send':
          for (const to of [output.to].flat()) this.wire.push({ from: id, to, message: output.message });
          break;
        case 'persist':
          node.writing.push({ id: output.id, writes: output.writes, compactTo: output.compactTo });
          break;
        case 'answer':
          node.answers.set(output.ref, output.answer.outcome);
          break;
        case 'apply':
          for (const [i, { bytes }] of output.entries.entries()) {
            node.applied.push(new TextDecoder().decode(bytes));
            if (output.refs[i] !== null) node.answers.set(output.refs[i]!, 'applied');
          }
          then.push({ type: 'applied', index: output.index });
          break;
        case 'snapshot': {
          const bytes = new TextEncoder().encode(node.applied.join('\n'));
          node.snapshots.set(output.name, bytes);
          then.push({ type: 'snapshotted', name: output.name, index: output.index, info: infoOf(output.name, bytes) });
          break;
        }
        case 'install':
          node.applied = new TextDecoder().decode(node.snapshots.get(output.name)).split('\n');
          then.push({ type: 'applied', index: output.index });
          break;
        case 'readSnapshot': {
          const { name, offset, maxBytes } = output;
          const all = node.snapshots.get(name);
          const bytes = all?.slice(offset, offset + maxBytes) ?? null;
          const isLast = all !== undefined && offset + maxBytes >= all.length;
          then.push({ type: 'snapshotRead', name, offset, bytes, isLast });
          break;
        }
        case 'writeSnapshot': {
          const { name, offset, bytes, isLast } = output;
          const whole = new Uint8Array([...(node.snapshots.get(name) ?? []).slice(0, offset), ...bytes]);
          if (whole.length > node.snapshotSpace) {
            node.snapshots.delete(name);
            then.push({ type: 'snapshotWritten', name, offset: null, info: null });
            break;
          }
          node.snapshots.set(name, whole);
          const info = isLast ? infoOf(name, whole) : null;
          then.push({ type: 'snapshotWritten', name, offset: whole.length, info });
          break;
        }
        case 'removeSnapshot':
          node.snapshots.delete(output.name);
          break;
        default:
      }
    }
    for (const input of then) this.step(id, input);
  }
}

export const members = (names: string): Member[] =>
  names.split(' ').flatMap((name) => {
    const [id = '', incarnation = '1'] = name.split('/');
    return id === '' ? [] : [{ id, incarnation: Number(incarnation), address: `${id}.local` }];
  });

/** Snapshot metadata with a simple checksum. */
const infoOf = (name: string, bytes: Uint8Array) => ({
  name,
  bytes: bytes.length,
  checksum: `sum-${bytes.reduce((sum, byte) => (sum * 31 + byte) % 1_000_003, 7)}`,
  damaged: false,
});

/** Returns the types of the outputs. */
export const typesOf = (outputs: readonly Output<RaftTypes>[]): string[] => outputs.map(({ type }) => type);

/** Returns the sent messages, in order. */
export const sentBy = (outputs: readonly Output<RaftTypes>[]): RaftMessage[] =>
  outputs.flatMap((output) => (output.type === 'send' ? [output.message] : []));
