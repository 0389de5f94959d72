/**
 * A cluster that a test drives step by step. Messages wait in `mail` until the test delivers or drops them, writes wait
 * until it flushes them, and time advances only on request.
 */
import type { Answer, CoreOf, Input, Output, Protocol, ProtocolTypes, Ref } from '@dsys/core';
import { MemoryDisk } from '@dsys/wal';
import { bytesOf, type Environment, ScenarioNode } from './node.ts';

/** A message in flight. */
export interface Envelope<Message> {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

/** Selects messages. All given fields must match. */
export interface Filter {
  readonly from?: string;
  readonly to?: string;
  readonly type?: string;
}

/** The base class of each protocol's test harness. `C` is the protocol's core. */
export class Scenario<V extends ProtocolTypes, C extends CoreOf<V> & { readonly state: unknown }>
  implements Environment<V>
{
  /** The time, in milliseconds. */
  now = 0;
  /** The messages in flight, oldest first. */
  mail: Envelope<V['message']>[] = [];
  /** The running nodes. */
  readonly nodes = new Map<string, ScenarioNode<V, C>>();
  /** Nodes whose disks accept only essential writes and compactions. */
  readonly full = new Set<string>();
  /** Nodes whose snapshot I/O completes only on `finishSnapshots`. */
  readonly slow = new Set<string>();
  /** Called after each step of a core, before its outputs are performed. */
  watch: Environment<V>['watch'] = null;
  protocol: Protocol<V>;
  /** The release of each node that does not run `protocol`. */
  readonly releases = new Map<string, Protocol<V>>();
  /** The options of all nodes. */
  readonly options: Partial<V['options']>;
  private partitioned = new Set<string>();
  private lastRef = 0;

  constructor(protocol: Protocol<V>, options: Partial<V['options']>) {
    this.protocol = protocol;
    this.options = options;
  }

  node(id: string): ScenarioNode<V, C> {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`${id} is not running`);
    return node;
  }

  core = (id: string): C => this.node(id).core;
  state = (id: string): C['state'] => this.core(id).state;
  applied = (id: string): string[] => this.node(id).applied;
  events = (id: string): V['event'][] => this.node(id).events;
  protocolOf = (id: string): Protocol<V> => this.releases.get(id) ?? this.protocol;

  /** Returns the node's next deadline, or infinity if it has none. */
  deadline = (id: string): number => this.core(id).deadline() ?? Number.POSITIVE_INFINITY;

  // Starting and stopping

  /** Starts a node on this disk, in place of any running node with the same ID. */
  boot(id: string, options?: Partial<V['options']>, disk: MemoryDisk = new MemoryDisk()): void {
    const running = this.nodes.get(id);
    const node = running?.disk === disk ? running : new ScenarioNode<V, C>(id, disk, this);
    node.boot(this.protocolOf(id), Object.assign({}, this.options, options));
    this.nodes.set(id, node);
  }

  /** Starts nodes on empty disks, and flushes their first records. */
  join(...ids: readonly string[]): void {
    for (const id of ids) this.replace(id);
  }

  /** Restarts a node on an empty disk, and flushes its first records. */
  replace(id: string, options?: Partial<V['options']>): void {
    this.boot(id, options);
    this.flush(id);
  }

  /** Crashes a node and restarts it from its disk. Its pending writes are lost. */
  restart(id: string, options?: Partial<V['options']>): void {
    this.boot(id, options, this.node(id).disk);
  }

  /** Restarts a node with another release. If that release rejects the disk, the node keeps its previous one. */
  upgrade(id: string, release: Protocol<V>, options?: Partial<V['options']>): void {
    const previous = this.protocolOf(id);
    this.releases.set(id, release);
    try {
      this.restart(id, options);
    } catch (error) {
      this.releases.set(id, previous);
      throw error;
    }
  }

  /** Crashes a node, and returns its disk. Messages to it are dropped. */
  stop(id: string): MemoryDisk {
    const { disk } = this.node(id);
    disk.crash();
    this.nodes.delete(id);
    return disk;
  }

  // Inputs

  /** Steps a node, and returns the outputs of that step. A timeout that is not due is ignored. */
  step(id: string, input: Input<V>): Output<V>[] {
    return this.node(id).step(input);
  }

  /** Submits an input under a new ref, and returns the ref. */
  request(id: string, input: { readonly type: string; readonly [field: string]: unknown }): Ref {
    const ref = ++this.lastRef;
    this.step(id, { ref, ...input } as Input<V>);
    return ref;
  }

  /** Proposes commands in one step, and returns the ref of the last one. */
  propose(id: string, ...commands: readonly (string | Uint8Array)[]): Ref {
    const encoded = commands.map((command) => (typeof command === 'string' ? bytesOf(command) : command));
    this.step(id, { type: 'propose', commands: encoded.map((bytes) => ({ ref: ++this.lastRef, bytes })) });
    return this.lastRef;
  }

  /** Returns the response to a request, or undefined if it is pending. */
  answerTo(ref: Ref): Answer<V> | undefined {
    return [...this.nodes.values()].find(({ answers }) => answers.has(ref))?.answers.get(ref);
  }

  /** Advances the clock to `at`, by default the node's deadline, and fires the node's timer. */
  wake(id: string, at: number = this.core(id).deadline() ?? this.now): void {
    this.now = Math.max(this.now, at);
    this.step(id, { type: 'timeout' });
  }

  // Disks

  /** Completes the node's pending writes, or the first `count`, as one group commit. */
  flush(id: string, count: number = Number.POSITIVE_INFINITY): void {
    this.node(id).flush(count);
  }

  /** Completes the node's writes one at a time, including those that it issues meanwhile. */
  flushEach(id: string): void {
    const node = this.node(id);
    while (node.writing.length > 0) node.flush(1);
  }

  /** Rejects the node's pending writes, as a full disk does. */
  refuse(id: string): void {
    this.node(id).refuse();
  }

  /** Restarts a node after a torn write: only the first `count` records of its oldest pending write reach the disk. */
  tear(id: string, count: number): void {
    this.node(id).tear(count);
    this.restart(id);
  }

  /** Restarts a node after corrupting its log, of which only the first `kept` records remain readable. */
  corrupt(id: string, kept: number, options?: Partial<V['options']>): void {
    const node = this.node(id);
    const { firstPosition, nextPosition } = node.disk.status();
    // A log with no record left to corrupt gets one that the node never saw acknowledged.
    if (firstPosition + kept === nextPosition) node.append([Uint8Array.of(0)]);
    node.corrupt(firstPosition + kept);
    this.restart(id, options);
  }

  // Messages

  /** Queues a message. */
  send(from: string, to: string, message: V['message']): void {
    this.mail.push({ from, to, message });
  }

  /** Returns the matching messages in flight. */
  waiting(filter: Filter = {}): Envelope<V['message']>[] {
    return this.mail.filter((envelope) => this.matches(envelope, filter));
  }

  /** Removes and returns the matching messages, so that the test can deliver them later. */
  take(filter: Filter = {}): Envelope<V['message']>[] {
    const taken = this.waiting(filter);
    this.drop(filter);
    return taken;
  }

  /** Drops the matching messages. */
  drop(filter: Filter = {}): void {
    this.mail = this.mail.filter((envelope) => !this.matches(envelope, filter));
  }

  /** Replaces each matching message with the result of `change`. */
  tamper(filter: Filter, change: (message: V['message']) => V['message']): void {
    this.mail = this.mail.map((each) =>
      this.matches(each, filter) ? { ...each, message: change(each.message) } : each,
    );
  }

  /**
   * Delivers one message, or all matching messages in order, and returns the outputs of the receivers.
   *
   * @throws Error if no message matches the filter.
   */
  deliver(which: Filter | Envelope<V['message']> = {}): Output<V>[] {
    if ('message' in which) {
      const at = this.mail.indexOf(which);
      if (at !== -1) this.mail = [...this.mail.slice(0, at), ...this.mail.slice(at + 1)];
      return this.inject(which);
    }
    const taken = this.take(which);
    if (taken.length === 0) throw new Error(`no message in flight matches ${JSON.stringify(which)}`);
    return taken.flatMap((envelope) => this.inject(envelope));
  }

  /** Passes a message to its receiver, and leaves `mail` unchanged. Returns the receiver's outputs. */
  inject(envelope: Envelope<V['message']>): Output<V>[] {
    const { from, to } = envelope;
    if (!this.nodes.has(to) || this.partitioned.has(from) !== this.partitioned.has(to)) return [];
    const frame = this.frameOf(envelope);
    if (frame === null) return [];
    return this.step(to, { type: 'receive', from, message: this.protocolOf(to).decodeMessage(frame) });
  }

  /** Partitions these nodes from the others. Messages across the partition are dropped on delivery. */
  partition(...ids: readonly string[]): void {
    this.partitioned = new Set(ids);
  }

  heal(): void {
    this.partition();
  }

  /** Flushes and delivers among these nodes until they are idle. Messages from or to other nodes are dropped. */
  settle(ids?: readonly string[]): void {
    const running = ids ?? [...this.nodes.keys()];
    for (let rounds = 0; rounds < 100_000; rounds++) {
      for (const id of running) this.flush(id);
      if (ids !== undefined) this.dropOutside(ids);
      if (this.mail.length > 0) {
        this.deliver();
      } else if (running.every((id) => this.node(id).writing.length === 0)) {
        return;
      }
    }
    throw new Error('the cluster never becomes idle');
  }

  /** Flushes all writes and delivers the oldest message, until a matching message is in flight. Removes and returns it. */
  runUntil(filter: Filter): Envelope<V['message']> {
    for (let rounds = 0; rounds < 100_000; rounds++) {
      const at = this.mail.findIndex((envelope) => this.matches(envelope, filter));
      if (at !== -1) return this.mail.splice(at, 1)[0]!;
      const writers = [...this.nodes.values()].filter(({ writing }) => writing.length > 0);
      for (const { id } of writers) this.flush(id);
      if (writers.length > 0) continue;
      if (this.mail.length === 0) break;
      this.deliver(this.mail[0]);
    }
    throw new Error(`no message that matches ${JSON.stringify(filter)} was sent`);
  }

  /** Drops the messages whose sender or receiver is not one of these nodes. */
  protected dropOutside(ids: readonly string[]): void {
    this.mail = this.mail.filter(({ from, to }) => ids.includes(from) && ids.includes(to));
  }

  /** Returns the bytes that reach the receiver's decoder, or null if the receiver discards the frame. */
  protected frameOf({ from, message }: Envelope<V['message']>): Uint8Array | null {
    return this.protocolOf(from).encodeMessage(message);
  }

  protected hasType(message: V['message'], type: string): boolean {
    return (message as { readonly type?: string }).type === type;
  }

  private matches({ from, to, message }: Envelope<V['message']>, filter: Filter): boolean {
    const isOfType = filter.type === undefined || this.hasType(message, filter.type);
    return (filter.from ?? from) === from && (filter.to ?? to) === to && isOfType;
  }
}
