/** The scenario harness for Raft. */
import type { Output, Protocol } from '@dsys/core';
import { type Envelope as AnyEnvelope, type Filter, Scenario } from '@dsys/scenario-kit';
import { mockUpgrade } from '../src/entry-points/upgrade-testing.ts';
import {
  decodeRecord,
  type Member,
  type RaftCore,
  type RaftMessage,
  type RaftOptions,
  type RaftRecord,
  type RaftTypes,
  raft,
} from '../src/index.ts';

const GROUP = { cluster: 'test' };
/** This release. */
export const THIS: Protocol<RaftTypes> = raft(GROUP);
/** The mock next release. */
export const NEXT: Protocol<RaftTypes> = mockUpgrade(GROUP).newer;

export type Envelope = AnyEnvelope<RaftMessage>;

export class Harness extends Scenario<RaftTypes, RaftCore> {
  override now = 1000;
  readonly ids: readonly string[];
  /** The initial members. The other nodes start with an empty disk. */
  private readonly initialMembers: readonly string[];
  private readonly ownOptions = new Map<string, Partial<RaftOptions>>();

  constructor(count = 3, options: Partial<RaftOptions> = {}, initialMembers?: readonly string[], release = THIS) {
    super(release, { electionTimeoutMs: { min: 100, max: 100 }, heartbeatMs: 20, ...options });
    this.ids = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    this.initialMembers = initialMembers ?? this.ids;
    this.join(...this.ids);
  }

  /** Any `options` also apply to the node's later starts. */
  override boot(...[id, options, disk]: Parameters<Scenario<RaftTypes, RaftCore>['boot']>): void {
    if (options !== undefined) this.ownOptions.set(id, options);
    const voters = this.initialMembers.map((each) => ({ id: each, incarnation: 1, address: '' }));
    const bootstrap = this.initialMembers.includes(id) ? { voters, outgoing: null, learners: [] } : null;
    super.boot(id, { bootstrap, ...this.options, ...this.ownOptions.get(id) }, disk);
  }

  /** Restarts a node with these records appended to its disk. */
  startWith(id: string, ...records: readonly RaftRecord[]): void {
    this.node(id).append(this.protocolOf(id).encodeRecords(records));
    this.restart(id);
  }

  /** Restarts a node after corrupting its log from the record that holds `index`, or entirely for index 0. */
  damage(id: string, index: number, options?: Partial<RaftOptions>): void {
    const kept = this.node(id)
      .disk.inspect()
      .findIndex(({ bytes }) => {
        const record = decodeRecord(bytes);
        return record.type === 'entries' && record.entries.some((entry) => entry.index === index);
      });
    this.corrupt(id, Math.max(kept, 0), options);
  }

  /** Restarts a node on an empty disk, without bootstrapping it. */
  wipe(id: string, options: Partial<RaftOptions> = {}): void {
    this.boot(id, { bootstrap: null, ...options });
  }

  /** With a sender and a receiver, removes and returns only the first matching message. */
  override take(filter?: Filter): Envelope[];
  override take(from: string, to: string, type?: RaftMessage['type']): Envelope;
  override take(from?: Filter | string, to?: string, type?: RaftMessage['type']): Envelope | Envelope[] {
    if (typeof from !== 'string') return super.take(from);
    const [first] = this.waiting({ from, to, type } as Filter);
    if (first === undefined) throw new Error(`no message from ${from} to ${to} in ${JSON.stringify(this.mail)}`);
    return this.mail.splice(this.mail.indexOf(first), 1)[0]!;
  }

  /** Completes a write only when no message is in flight, so that messages overtake the disks. */
  override settle(ids: readonly string[] = this.ids): void {
    for (let left = 10_000; left > 0; left--) {
      const envelope = this.mail.shift();
      if (envelope !== undefined) {
        if (ids.includes(envelope.from) && ids.includes(envelope.to)) this.deliver(envelope);
        continue;
      }
      const writer = ids.find((id) => this.node(id).writing.length > 0);
      if (writer === undefined) return;
      this.flush(writer);
    }
    throw new Error('the cluster never becomes idle');
  }

  /** Makes a node time out and win an election among these nodes. */
  elect(id: string, ids: readonly string[] = this.ids): void {
    for (let tries = 0; tries < 5 && this.state(id).role !== 'leader'; tries++) {
      this.wake(id, this.now + 1000);
      this.settle(ids);
    }
    if (this.state(id).role !== 'leader') throw new Error(`${id} is not elected`);
    this.heartbeat(id, ids);
  }

  /** Sets the clock to the leader's deadline, even if that has passed, and runs one round of heartbeats. */
  heartbeat(id: string, ids: readonly string[] = this.ids): void {
    this.now = this.deadline(id);
    this.wake(id);
    this.settle(ids);
  }

  /** Runs heartbeats until the leader has finished any membership change and leadership transfer. */
  stabilize(ids: readonly string[] = this.ids): void {
    for (let left = 30; left > 0; left--) {
      const leader = ids.find((id) => this.state(id).role === 'leader');
      if (leader === undefined) return;
      this.heartbeat(leader, ids);
      const { isSettling, transfer } = this.state(leader);
      if (!isSettling && transfer === null) return;
    }
    throw new Error('the cluster never becomes idle');
  }

  read = (id: string): number => this.request(id, { type: 'read' });
  transfer = (id: string, to: string): number => this.request(id, { type: 'transfer', to });

  /** Requests a membership change. `n4/2` means incarnation 2 of n4. */
  change = (id: string, voters: string, learners = ''): number =>
    this.request(id, { type: 'changeMembers', target: { voters: members(voters), learners: members(learners) } });

  /**
   * Requests a change of the voters, and lets every node store its write probe. The leader has then appended the next
   * configuration, which is neither delivered nor on its disk.
   */
  appendChange(id: string, voters: string): number {
    const before = this.state(id).configuration;
    const ref = this.change(id, voters);
    for (const envelope of this.take({ from: id })) this.deliver(envelope);
    for (const each of this.ids) this.flush(each);
    for (const envelope of this.take({ to: id })) this.deliver(envelope);

    if (this.state(id).configuration === before) throw new Error(`${id} has not appended a configuration`);
    return ref;
  }

  /** Returns the `answer` output for a request. */
  answer = (id: string, ref: number): Output<RaftTypes> | undefined =>
    this.node(id).outputs.find((output) => output.type === 'answer' && output.ref === ref);

  outcome = (id: string, ref: number): string | undefined => this.node(id).answers.get(ref)?.outcome;
}

export const members = (names: string): Member[] =>
  names.split(' ').flatMap((name) => {
    const [id = '', incarnation = '1'] = name.split('/');
    return id === '' ? [] : [{ id, incarnation: Number(incarnation), address: `${id}.local` }];
  });

/** Returns the types of the outputs. */
export const typesOf = (outputs: readonly Output<RaftTypes>[]): string[] => outputs.map(({ type }) => type);

/** Returns the sent messages, in order. */
export const sentBy = (outputs: readonly Output<RaftTypes>[]): RaftMessage[] =>
  outputs.flatMap((output) => (output.type === 'send' ? [output.message] : []));
