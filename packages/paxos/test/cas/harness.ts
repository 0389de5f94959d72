/**
 * Step-by-step test harness for CASPaxos. Messages wait in `mail` until a test delivers them, and writes wait until it
 * flushes the node's disk.
 */
import type { Answer, CoreOf, Input, Recovery } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import {
  type CasMessage,
  type CasOptions,
  type CasPart,
  type CasPaxosCore,
  type CasTypes,
  casPaxos,
  encodeRequest,
} from '../../src/index.js';

interface Node {
  core: CoreOf<CasTypes>;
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
  readonly message: CasMessage;
}

type Which = { readonly [Key in 'from' | 'to']?: string } & { readonly type?: CasPart['type'] };

const bytesOf = (text: string) => new TextEncoder().encode(text);

export class Harness {
  now = 0;
  mail: Envelope[] = [];
  /** Nodes whose disks accept only essential writes. */
  readonly full = new Set<string>();
  /** The peer addresses that each node has passed to its transport. */
  readonly peers = new Map<string, readonly string[]>();
  private readonly answers = new Map<number, Answer<CasTypes>>();
  private readonly protocol: ReturnType<typeof casPaxos>;
  private readonly nodes = new Map<string, Node>();
  private readonly options: CasOptions;
  private lastRef = 0;

  /** Bootstraps all nodes and flushes their identity records. */
  constructor(options: CasOptions = {}, ids = ['n1', 'n2', 'n3']) {
    const append = (value: Uint8Array | null, more: Uint8Array) => new Uint8Array([...(value ?? []), ...more]);
    this.protocol = casPaxos({
      cluster: 'by hand',
      members: ids.map((id) => ({ id, address: `at ${id}` })),
      changes: { append },
    });
    this.options = { retryMs: { min: 1, max: 1 }, ...options };
    for (const id of ids) {
      this.start(id, 1, []);
      this.flush(id);
    }
  }

  /** Requests a change (of key `a` by default) and returns a reference for `outcome`. */
  ask(id: string, change: string, argument = '', key = 'a'): number {
    const ref = ++this.lastRef;
    const bytes = encodeRequest({ key, change, argument: bytesOf(argument) });
    this.step(id, { type: 'propose', commands: [{ ref, bytes }] });
    return ref;
  }

  /** Requests a membership change and returns a reference for `outcome`. A suffix such as `#2` sets the incarnation. */
  change(id: string, voters: readonly string[], at = 'at'): number {
    const ref = ++this.lastRef;
    const target = {
      voters: voters.map((voter) => {
        const [name, incarnation = '1'] = voter.split('#');
        return { id: name!, incarnation: Number(incarnation), address: `${at} ${name}` };
      }),
    };
    this.step(id, { type: 'changeMembers', ref, target });
    return ref;
  }

  /** Returns the result with its value as text, or `null` if it is pending. */
  outcome(ref: number): string | null {
    const answer = this.answers.get(ref);
    if (answer === undefined) return null;
    if (answer.outcome === 'refused') return answer.reason;
    if (answer.outcome !== 'decided') return answer.outcome;
    return answer.value === null ? 'no value' : new TextDecoder().decode(answer.value);
  }

  /** Requests a change and runs everything that needs no timer. */
  done(id: string, change: string, argument = '', key = 'a'): string | null {
    const ref = this.ask(id, change, argument, key);
    this.settle();
    return this.outcome(ref);
  }

  /**
   * Advances this node's clock until the request completes, and returns the result. Only nodes in `among` receive
   * messages.
   */
  answered(id: string, ref: number, among?: readonly string[]): string | null {
    for (let i = 0; i < 10 && !this.answers.has(ref); i++) {
      this.wake(id);
      this.settle(among);
    }
    return this.outcome(ref);
  }

  /** Crashes the node and restarts it from its disk. */
  restart(id: string, damage: Recovery['damage'] = null): void {
    const { boot, records } = this.nodes.get(id)!;
    this.start(id, boot + 1, records, this.options, damage);
  }

  /** Simulates a torn write: only the first `count` records of the in-flight write reach the disk. */
  tear(id: string, count: number): void {
    const { boot, records, writes } = this.nodes.get(id)!;
    const position = records.at(-1)!.position;
    const kept = writes[0]!.records.slice(0, count).map((bytes, i) => ({ position: position + 1 + i, bytes }));
    this.start(id, boot + 1, [...records, ...kept]);
  }

  /** Replaces the node's disk with an empty one. */
  replace(id: string, incarnation: number): void {
    this.start(id, 1, [], { ...this.options, incarnation });
    this.flush(id);
  }

  /** Starts joining nodes on empty disks. */
  join(...ids: readonly string[]): void {
    for (const id of ids) {
      this.start(id, 1, []);
      this.flush(id);
    }
  }

  recordCount(id: string): number {
    return this.nodes.get(id)!.records.length;
  }

  /** Advances to the node's deadline and fires its timer. */
  wake(id: string): void {
    this.now = Math.max(this.now, this.nodes.get(id)!.core.deadline() ?? this.now);
    this.step(id, { type: 'timeout' });
  }

  /** Completes the node's first `most` writes, or rejects them if its disk is full. */
  flush(id: string, most = Number.POSITIVE_INFINITY): void {
    const node = this.nodes.get(id)!;
    const refused = this.full.has(id) ? node.writes.findIndex(({ essential }) => !essential) : -1;
    if (refused !== -1) {
      const [first] = node.writes.splice(refused);
      this.flush(id);
      this.step(id, { type: 'refused', id: first!.id });
      return;
    }
    const written = node.writes.splice(0, most);
    const last = written.at(-1);
    if (last === undefined) return;
    let position = node.records.at(-1)?.position ?? 0;
    for (const { records, compactTo } of written) {
      const added = records.map((bytes) => ({ position: ++position, bytes }));
      node.records = [...node.records.filter((record) => record.position >= compactTo), ...added];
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
    const { from, to, message } = envelope;
    this.mail = this.mail.filter((each) => each !== envelope);
    this.step(to, {
      type: 'receive',
      from,
      message: this.protocol.decodeMessage(this.protocol.encodeMessage(message)),
    });
  }

  /** Removes matching messages from the queue, to drop or delay them. */
  take(which: Which = {}): Envelope[] {
    const taken = this.waiting(which);
    this.mail = this.mail.filter((envelope) => !taken.includes(envelope));
    return taken;
  }

  waiting({ from, to, type }: Which = {}): Envelope[] {
    return this.mail.filter(
      (envelope) =>
        (from ?? envelope.from) === envelope.from &&
        (to ?? envelope.to) === envelope.to &&
        (type === undefined || envelope.message.parts.some((part) => part.type === type)),
    );
  }

  /** Runs everything among these nodes that needs no timer. Messages to other nodes are dropped. */
  settle(among: readonly string[] = [...this.nodes.keys()]): void {
    for (;;) {
      for (const id of among) this.flush(id);
      this.mail = this.mail.filter(({ from, to }) => among.includes(from) && among.includes(to));
      if (this.mail.length > 0) this.deliver();
      else if (among.every((id) => this.nodes.get(id)!.writes.length === 0)) return;
    }
  }

  state(id: string): CasPaxosCore['state'] {
    return (this.nodes.get(id)!.core as CasPaxosCore).state;
  }

  private start(
    id: string,
    boot: number,
    records: readonly StoredRecord[],
    options = this.options,
    damage: Recovery['damage'] = null,
  ): void {
    const nextPosition = damage?.resumeAt ?? (records.at(-1)?.position ?? 0) + 1;
    const recovery = { id, boot, appliedIndex: 0, nextPosition, snapshots: [], damage };
    const { core, outputs } = this.protocol.recover(options, recovery, records, this.now);
    this.nodes.set(id, { core, boot, records, writes: [] });
    this.perform(id, outputs);
  }

  private step(id: string, input: Input<CasTypes>): void {
    this.perform(id, this.nodes.get(id)!.core.step(input, this.now));
  }

  private perform(id: string, outputs: ReturnType<CasPaxosCore['step']>): void {
    for (const output of outputs) {
      if (output.type === 'answer') this.answers.set(output.ref, output.answer);
      if (output.type === 'peers')
        this.peers.set(
          id,
          output.peers.map(({ address }) => address),
        );
      if (output.type === 'send')
        for (const to of [output.to].flat()) this.mail.push({ from: id, to, message: output.message });
      if (output.type === 'persist')
        this.nodes.get(id)!.writes.push({
          id: output.id,
          records: this.protocol.encodeRecords(output.writes),
          compactTo: output.compactTo ?? 0,
          essential: output.essential ?? false,
        });
    }
  }
}
