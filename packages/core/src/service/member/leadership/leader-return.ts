/**
 * Moves leadership from a member with `avoidLeadership` to a voter without it.
 *
 *     leader ── offer, each second ──► voter ── accept ──► leader ── transfers after enough acceptances in a row
 *                                        └── ping ──► the leader's other followers ── pong ──► voter
 *
 * A voter accepts only if it would lead well: it is ready, is not leaving, keeps up with the log, and reaches every
 * follower that the leader reaches. A successor that did not reach one would cut off that follower's callers.
 *
 * - **No cycles.** Only a member with the option makes offers, and only one without it accepts them.
 * - **No cost without the option.** Every other frame is a response to an offer, and only the offers need a timer.
 * - **Bounded disruption.** Each attempt doubles the number of acceptances, so a voter that keeps failing soon cannot
 *   stay healthy for long enough.
 *
 * `docs/decisions/0145-avoid-leadership.md` has the reasons.
 */
import * as f from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';
import { memberIn } from '../../../replicated/registry.ts';
import { MAX_MEMBERS } from '../../../replicated/wire-format.ts';
import { onMessages } from '../../cluster/peer-messages.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';

interface Offer {
  readonly type: 'offer';
  readonly round: number;
  /** The leader's applied index at its previous offer. */
  readonly appliedIndex: number;
  /** The followers that respond to the leader. */
  readonly followers: readonly NodeId[];
}

type Message =
  Offer | { readonly type: 'accept'; readonly round: number } | { readonly type: 'ping' } | { readonly type: 'pong' };

const VERSION = 1;
const IDS = f.list(f.string(255), { maxCount: MAX_MEMBERS, minItemBytes: 1 });
const MESSAGES = f.kinds<Message>('message', {
  offer: { kind: 1, fields: { round: f.varint, appliedIndex: f.varint, followers: IDS } },
  accept: { kind: 2, fields: { round: f.varint } },
  ping: { kind: 3, fields: {} },
  pong: { kind: 4, fields: {} },
});

const MIN_ACCEPTANCES = 15;
/**
 * Bound of the backoff, which is 16 minutes of offers. It is long because a voter that has failed tends to fail again.
 */
const MAX_ACCEPTANCES = 960;
/** Time without an attempt after which the backoff ends. */
const RESET_MS = 3_600_000;

type ReturnContext = Pick<Replica, 'clock' | 'id' | 'leader' | 'node' | 'registry' | 'settings' | 'silenceMs'>;

/** The parts of the replica's member that the return uses. */
export interface ReturnHost {
  health(): { readonly ready: boolean };
  prepareHandover(): Promise<void>;
}

export class LeaderReturn implements Part {
  readonly intervalMs = 1_000;
  private readonly context: ReturnContext;
  private readonly host: ReturnHost;
  private readonly channel: Pick<Transport, 'send' | 'receive'>;
  /** The number of this member's latest offer. */
  private round = 0;
  /** This member's applied index at that offer. */
  private offeredIndex = 0;
  /** Each voter's number of acceptances in a row, if it has accepted that offer. The first to accept comes first. */
  private acceptances = new Map<NodeId, number>();
  /** The same for the offer before it. */
  private previousAcceptances = new Map<NodeId, number>();
  private neededAcceptances = MIN_ACCEPTANCES;
  private attemptedAtMs = 0;
  /** On a voter, the followers that have not answered the ping that it sent at the previous offer. */
  private unreached = new Set<NodeId>();

  constructor(context: ReturnContext, host: ReturnHost, channel: Pick<Transport, 'send' | 'receive'>) {
    this.context = context;
    this.host = host;
    this.channel = channel;
    onMessages(channel, MESSAGES, VERSION, (from, message) => this.receive(from, message));
  }

  isPending(): boolean {
    return this.context.leader === this.context.id;
  }

  /** Call it only on a member with `avoidLeadership`. The others merely respond to offers. */
  async tick(): Promise<void> {
    const accepted = this.acceptances;
    this.round++;
    this.acceptances = new Map();
    this.previousAcceptances = accepted;
    if (!this.isPending()) return;

    if (this.context.clock.now() - this.attemptedAtMs >= RESET_MS) this.neededAcceptances = MIN_ACCEPTANCES;
    const successor = [...accepted.keys()].find((id) => accepted.get(id)! >= this.neededAcceptances);
    if (successor === undefined) {
      this.offer();
    } else {
      await this.transfer(successor);
    }
  }

  private offer(): void {
    const { id, node, silenceMs } = this.context;
    const { members, followers, appliedIndex = 0 } = node.status();

    // This exceeds the heartbeat interval, but soon omits a follower that has crashed, which no voter could reach.
    const responsive = followers.filter(({ silentMs }) => silentMs < silenceMs / 4).slice(0, MAX_MEMBERS);
    const offer: Offer = {
      type: 'offer',
      round: this.round,
      appliedIndex: this.offeredIndex,
      followers: responsive.map((follower) => follower.id),
    };
    this.offeredIndex = appliedIndex;

    for (const voter of members!.voters) {
      if (voter.id !== id) this.send(voter.id, offer);
    }
  }

  /** Makes one attempt. This round has no offer, so every voter's count starts again. */
  private async transfer(to: NodeId): Promise<void> {
    const { id, clock, node, settings } = this.context;
    this.neededAcceptances = Math.min(2 * this.neededAcceptances, MAX_ACCEPTANCES);
    this.attemptedAtMs = clock.now();

    settings.log('info', 'transferring leadership, because this member sets avoidLeadership', { node: id, to });
    await this.host.prepareHandover();
    await node.transferLeadership(to, {}).catch(() => undefined);
  }

  private receive(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'offer':
        return this.onOffer(from, message);
      case 'accept':
        return this.onAccept(from, message.round);
      case 'ping':
        return this.send(from, { type: 'pong' });
      case 'pong':
        return void this.unreached.delete(from);
    }
  }

  private onOffer(from: NodeId, offer: Offer): void {
    const { id, leader, settings } = this.context;
    if (settings.avoidLeadership || from !== leader) return;

    if (this.canLead(offer)) this.send(from, { type: 'accept', round: offer.round });

    this.unreached = new Set(offer.followers.filter((follower) => follower !== id));
    for (const follower of this.unreached) this.send(follower, { type: 'ping' });
  }

  private canLead({ appliedIndex, followers }: Offer): boolean {
    const { id, node, registry } = this.context;
    return (
      this.host.health().ready &&
      memberIn(registry(), id)?.state === 'active' &&
      (node.status().appliedIndex ?? 0) >= appliedIndex &&
      !followers.some((follower) => this.unreached.has(follower))
    );
  }

  private onAccept(from: NodeId, round: number): void {
    if (round === this.round) this.acceptances.set(from, (this.previousAcceptances.get(from) ?? 0) + 1);
  }

  private send(to: NodeId, message: Message): void {
    this.channel.send(to, f.encodeVersioned(MESSAGES, VERSION, message));
  }
}
