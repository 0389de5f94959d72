/** The scenario harness for Multi-Paxos. */
import { Scenario } from '@dsys/scenario-kit';
import {
  type MultiPaxosCore,
  type MultiPaxosCoreOptions,
  type MultiPaxosGroup,
  type MultiPaxosTypes,
  multiPaxos,
} from '../../src/index.ts';

const OPTIONS: MultiPaxosCoreOptions = {
  electionTimeoutMs: { min: 300, max: 300 },
  heartbeatMs: 50,
  snapshotAfterBytes: null,
};

export class Harness extends Scenario<MultiPaxosTypes, MultiPaxosCore> {
  /** The time at which `pass` delivers each message. */
  private readonly arrivals = new WeakMap<object, number>();

  constructor(ids = ['n1', 'n2', 'n3'], options: MultiPaxosCoreOptions = {}, quorums?: MultiPaxosGroup['quorums']) {
    const members = ids.map((id) => ({ id, address: id }));
    const group = { cluster: 'test', members, ...(quorums !== undefined && { quorums }) };
    super(multiPaxos(group), { ...OPTIONS, ...options });
    this.join(...ids);
  }

  /** Restarts a node on an empty disk, as its second incarnation. */
  replaceDisk = (id: string): void => this.boot(id, { incarnation: 2 });

  read = (id: string): number => this.request(id, { type: 'read' });
  transfer = (id: string, to: string): number => this.request(id, { type: 'transfer', to });
  cancelChange = (id: string): number => this.request(id, { type: 'cancelChange' });
  takeSnapshot = (id: string) => this.step(id, { type: 'takeSnapshot' });
  /** Simulates a system suspend on this node. */
  endLease = (id: string) => this.step(id, { type: 'endLease' });
  outcome = (ref: number): string | null => this.answerTo(ref)?.outcome ?? null;

  changeMembers(id: string, voters: readonly string[], incarnation = 1): number {
    const named = voters.map((voter) => ({ id: voter, incarnation, address: voter }));
    return this.request(id, { type: 'changeMembers', target: { voters: named, learners: [] } });
  }

  /** Returns the timestamps of the commands that this node has applied. */
  times = (id: string): number[] => this.node(id).entries.map((entry) => (entry as { timeMs?: number }).timeMs!);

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
        for (const prepare of this.take({ from: id, to: other, type: 'prepare' })) this.deliver(prepare);
        this.flush(other);
        for (const type of ['promise', 'refused'])
          for (const reply of this.take({ from: other, to: id, type })) this.deliver(reply);
      }
      this.flush(id);
    }
  }

  /**
   * Runs these nodes for `ms`, with instantaneous writes and a message delay of `delayMs`. Messages to other nodes are
   * dropped.
   */
  pass(ms: number, delayMs: number, among: readonly string[] = [...this.nodes.keys()]): void {
    const { arrivals } = this;
    for (const end = this.now + ms; this.now < end; this.now++) {
      for (const id of among) {
        this.wake(id, this.now);
        this.flush(id);
      }
      this.dropOutside(among);
      for (const envelope of this.mail) {
        if (!arrivals.has(envelope)) arrivals.set(envelope, this.now + delayMs);
        if (arrivals.get(envelope)! <= this.now) this.deliver(envelope);
      }
    }
  }
}
