/** The scenario harness for PBFT. Messages pass through symbolic authenticators, as they would on the network. */
import { bytesOf, type Envelope, type Filter, Scenario, textOf } from '@dsys/scenario-kit';
import { askedAs, guardOf } from '../sim/symbolic.ts';
import {
  checkCluster,
  type PbftCluster,
  type PbftCore,
  type PbftMessage,
  type PbftOptions,
  type PbftRecord,
  type PbftTypes,
  pbft,
} from '../src/index.ts';
import { clusterOf } from './samples.ts';

export class Harness extends Scenario<PbftTypes, PbftCore> {
  readonly cluster: ReturnType<typeof checkCluster>;
  /** All messages sent since the cluster started, one entry per receiver. */
  readonly sent: Envelope<PbftMessage>[] = [];
  /** Message types that `settle` does not deliver. */
  readonly held = new Set<PbftMessage['type']>();

  constructor({ n = 4, ...more }: Partial<PbftCluster> & { readonly n?: number } = {}, options: PbftOptions = {}) {
    super(pbft(clusterOf(n, more)), { batchDelayMs: 0, ...options });
    this.cluster = checkCluster(clusterOf(n, more));
    for (const id of this.cluster.ids) this.boot(id);
    this.settle();
    this.sent.length = 0;
  }

  fingerprint = (id: string): string => this.core(id).fingerprint(this.now);
  /** Returns the operations that the state machine has executed, without those in installed snapshots. */
  executed = (id: string): string[] => this.node(id).entries.map(({ bytes }) => textOf(bytes));
  answers = (id: string): unknown[] => [...this.node(id).answers.values()];
  /** Returns the records of a replica's pending writes. */
  unwritten = (id: string): PbftRecord[] => this.node(id).writing.flatMap(({ writes }) => writes);

  /** Submits a signed client request to a replica. */
  ask(id: string, text: string, { client = 'c1', timestamp = 1 } = {}): void {
    this.propose(id, askedAs(this.cluster, { client, timestamp, operation: bytesOf(text) }));
  }

  /** Submits the requests `first` to `last` to n1, one at a time, with only these replicas connected. */
  order(first: number, last: number, ids: readonly string[] = this.cluster.ids): void {
    for (let timestamp = first; timestamp <= last; timestamp++) {
      this.ask('n1', `${timestamp}`, { timestamp });
      this.settle(ids);
    }
  }

  /** Repeatedly fires the timers of these replicas and delivers their messages. */
  pass(times: number, ids: readonly string[] = this.cluster.ids): void {
    for (let i = 0; i < times; i++) {
      for (const id of ids) this.wake(id);
      this.settle(ids);
    }
  }

  /** Runs these replicas until they are idle. Messages from or to other replicas stay in flight. */
  override settle(ids: readonly string[] = this.cluster.ids): void {
    for (;;) {
      for (const id of ids) this.flush(id);
      const next = this.mail.find(
        ({ from, to, message }) => ids.includes(from) && ids.includes(to) && !this.held.has(message.type),
      );
      if (next === undefined) return;
      this.deliver(next);
    }
  }

  /** Accepts a filter that matches no message. */
  override deliver(which: Filter | Envelope<PbftMessage> = {}) {
    return 'message' in which || this.waiting(which).length > 0 ? super.deliver(which) : [];
  }

  override flush(id: string): void {
    this.flushEach(id);
  }

  override send(from: string, to: string, message: PbftMessage): void {
    super.send(from, to, message);
    this.sent.push(this.mail.at(-1)!);
  }

  protected override frameOf(envelope: Envelope<PbftMessage>): Uint8Array | null {
    const { from, to } = envelope;
    const frame = guardOf(this.cluster, [from]).seal(to, super.frameOf(envelope)!);
    return guardOf(this.cluster, [to]).open(from, frame);
  }
}
