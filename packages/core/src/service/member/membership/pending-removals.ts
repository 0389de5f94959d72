/**
 * Tracks the removals of voters that are recorded in the registry, but not yet in the protocol's configuration.
 *
 * The node removes a voter only after a majority of the remaining voters has stored a new entry, so a removal waits while
 * one of them is down or cannot write. It outlives its caller, and the leader keeps retrying it. This has three
 * consequences:
 *
 * - Every member reports the removal. Only the leader knows which voters it waits for, and sends their IDs to the others
 *   once a second. Release 0.7 drops the frames of this channel.
 * - The node runs one change at a time, so the leader interrupts a waiting removal for any other change.
 * - An operator who gives up and removes the faulty voter instead would unblock the first removal, and lose both voters.
 *   That second removal is refused if it would leave a single voter.
 */
import * as f from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';
import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import { memberIn } from '../../../replicated/registry.ts';
import { MAX_MEMBERS, NAME } from '../../../replicated/wire-format.ts';
import { onMessages } from '../../cluster/peer-messages.ts';
import { type ConfiguredMember, configuredMembers, type ServiceNode } from '../../protocol.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';

type Message = { readonly type: 'waiting'; readonly voters: readonly NodeId[] };

const VERSION = 1;
const MESSAGES = f.kinds<Message>('message', {
  waiting: { kind: 1, fields: { voters: f.list(NAME, { maxCount: MAX_MEMBERS, minItemBytes: 1 }) } },
});

const REPORT_INTERVAL_MS = 1_000;

type RemovalContext = Pick<Replica, 'clock' | 'id' | 'leader' | 'node' | 'registry' | 'silenceMs'>;

export class PendingRemovals implements Part {
  private readonly context: RemovalContext;
  private readonly channel: Pick<Transport, 'send' | 'receive'>;
  /** The pending removals, and when this member first saw each. */
  private sinceMs = new Map<NodeId, number>();
  /** The voters that were at fault in the leader's latest report. */
  private waitingFor: readonly NodeId[] = [];
  /** On the leader, the time and the end of the log at the latest report. */
  private lastReport: { readonly atMs: number; readonly lastIndex: number } | null = null;
  /** The registry's epoch at the start of the running attempt, or null if none is running. */
  private attemptEpoch: number | null = null;
  private readonly failed = new Set<NodeId>();

  constructor(context: RemovalContext, channel: Pick<Transport, 'send' | 'receive'>) {
    this.context = context;
    this.channel = channel;
    onMessages(channel, MESSAGES, VERSION, (from, { voters }) => {
      if (from === context.leader) this.waitingFor = voters;
    });
  }

  /** Applies these rules to `node.changeMembers`, with which applications and the admin API bypass the registry. */
  guard(node: ServiceNode): void {
    const changeMembers = node.changeMembers.bind(node);
    node.changeRegisteredMembers ??= changeMembers;

    node.changeMembers = async (target, options) => {
      // The node itself refuses a malformed target.
      const voters = Array.isArray(target?.voters) ? target.voters.map((voter) => voter?.id) : [];
      const conflict = this.conflictWith(voters);
      if (conflict !== null) {
        return { outcome: 'refused', reason: 'change-under-way', message: this.refusalFor(conflict) };
      }

      this.interrupt();
      return changeMembers(target, options);
    };
  }

  /** On the leader, makes one attempt to remove a member. Returns the result of `change`, which is whether it succeeded. */
  async attempt(id: NodeId, change: () => Promise<boolean>): Promise<boolean> {
    this.attemptEpoch = this.context.registry().epoch;
    try {
      const isRemoved = await change();
      if (!isRemoved) this.failed.add(id);
      return isRemoved;
    } finally {
      this.attemptEpoch = null;
    }
  }

  /** Whether an attempt at this pending removal has failed or was interrupted, so that other changes should go first. */
  hasFailed(id: NodeId): boolean {
    return this.failed.has(id);
  }

  /** Cancels the running attempt, unless its configuration is already in the log. */
  private interrupt(): void {
    if (this.attemptEpoch === null) return;
    this.attemptEpoch = null;
    this.context.node.cancelChange?.({}).catch(() => undefined);
  }

  isPending(): boolean {
    return this.leavingVoters().length > 0;
  }

  tick(): void {
    const { id, leader, clock, registry } = this.context;
    const leaving = this.leavingVoters();
    this.sinceMs = new Map(leaving.map((voter) => [voter.id, this.sinceMs.get(voter.id) ?? clock.now()]));
    for (const each of this.failed) if (!this.sinceMs.has(each)) this.failed.delete(each);
    if (this.attemptEpoch !== registry().epoch) this.interrupt();

    if (leaving.length === 0) this.waitingFor = [];
    if (leaving.length > 0 && leader === id) {
      this.report();
    } else {
      this.lastReport = null;
    }
  }

  /** Whether the removal of this voter has been pending for longer than a healthy cluster needs. */
  isOverdue(id: NodeId): boolean {
    const { clock, silenceMs } = this.context;
    return this.isLeavingVoter(id) && clock.now() - (this.sinceMs.get(id) ?? clock.now()) >= silenceMs;
  }

  isLeavingVoter(id: NodeId): boolean {
    return this.leavingVoters().some((voter) => voter.id === id);
  }

  /** Explains the pending removal of this voter and names the remedies. It has no final period. */
  describe(id: NodeId): string {
    const leaving = this.leavingVoters();
    const remaining = this.voterIds().filter((voter) => !leaving.some((each) => each.id === voter));
    const address = leaving.find((voter) => voter.id === id)?.address;
    const faulty = this.waitingFor.filter((voter) => voter !== id).join(', ');
    return (
      `The removal of "${id}" is still pending, and ` +
      `${remaining.length} ${remaining.length === 1 ? 'voter' : 'voters'} would remain (${remaining.join(', ')}). ` +
      `It is waiting for ${faulty || 'voters that are down or cannot write'}: start ${faulty || 'them'}, or free disk space there. ` +
      `To cancel the removal, add "${id}" again at ${address} (see the guide "Membership changes")`
    );
  }

  /** Returns a voter whose pending removal would leave one voter after a change to `voters`, or null. */
  conflictWith(voters: readonly NodeId[]): NodeId | null {
    const leaving = voters.filter((id) => this.isLeavingVoter(id));
    const removesAnother = this.voterIds().some((id) => !voters.includes(id) && !this.isLeavingVoter(id));
    return removesAnother && voters.length - leaving.length <= 1 ? (leaving[0] ?? null) : null;
  }

  /** Returns the message that refuses a change because of this voter's pending removal. */
  refusalFor(id: NodeId): string {
    return `Together with an earlier removal, this one would leave only 1 voter. ${this.describe(id)}.`;
  }

  warnings(): HealthIssue[] {
    const overdue = [...this.sinceMs.keys()].filter((id) => this.isOverdue(id));
    return overdue.map((id) => ({ code: 'removal-pending', detail: this.describe(id) }));
  }

  voterIds(): NodeId[] {
    return this.context.node.status().members?.voters.map(({ id }) => id) ?? [];
  }

  private leavingVoters(): readonly ConfiguredMember[] {
    const registry = this.context.registry();
    if (!registry.members.some(({ state }) => state === 'leaving')) return [];
    const voters = this.context.node.status().members?.voters ?? [];
    return voters.filter(({ id }) => memberIn(registry, id)?.state === 'leaving');
  }

  /** A voter is at fault if it is silent, or still lacks entries that the leader had at its previous report. */
  private report(): void {
    const { id, node, clock, silenceMs } = this.context;
    const previous = this.lastReport;
    if (previous !== null && clock.now() - previous.atMs < REPORT_INTERVAL_MS) return;

    const { followers, lastIndex = 0 } = node.status();
    this.lastReport = { atMs: clock.now(), lastIndex };
    if (previous === null) return;

    const lagging = followers.filter(
      ({ matchIndex, silentMs }) => matchIndex < previous.lastIndex || silentMs >= silenceMs,
    );
    this.waitingFor = this.voterIds().filter((voter) => lagging.some((follower) => follower.id === voter));
    const frame = f.encodeVersioned(MESSAGES, VERSION, { type: 'waiting', voters: this.waitingFor });
    for (const member of configuredMembers(node)) if (member.id !== id) this.channel.send(member.id, frame);
  }
}
