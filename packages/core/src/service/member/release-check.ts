/**
 * Refuses peers whose release is too old to share a cluster with this one.
 *
 * No release number travels on the wire. A member therefore sends each peer a request of wire version 7, which releases up
 * to 0.7 cannot decode. Later releases cannot be told apart.
 *
 * - A refusal that arrives during the start fails the start. The start never waits for an answer, because the peer may be down.
 * - A later refusal causes a warning. Stopping would let one outdated process take the whole cluster down.
 * - The leader admits no empty disk that refuses.
 *
 * A peer that has accepted the request is asked again only after its connection was lost, so a healthy cluster sends nothing.
 */
import type { NodeId } from '@dsys/transport';
import type { HealthIssue } from '../../driver/telemetry/health.js';
import type { Peer } from '../../protocol/output.js';
import { refusal, type ServiceReply } from '../../replicated/wire-format.js';
import type { LifeCycle } from '../cluster/life-cycle.js';
import { type Answer, ask, QUERY_TIMEOUT_MS, type Sender } from '../cluster/peer-queries.js';
import { isVersionRefusal, peerTooOld, tooOldText } from '../cluster/too-old.js';
import type { Settings } from '../options.js';
import type { Task } from './background-tasks.js';

/** The parts of a member that the check uses. */
export interface ReleaseContext {
  readonly settings: Pick<Settings, 'id' | 'log'>;
  readonly sender: Sender;
  readonly lifeCycle: Pick<LifeCycle, 'abortStart' | 'isStarting'>;
  /** Returns the other members. */
  peers(): readonly Peer[];
}

/** The pause between rounds once the member has started. Until then, every tick runs a round. */
const PAUSE_MS = 5_000;

const askRelease = (sender: Sender, peer: Peer): Promise<Answer> =>
  ask(sender, peer, { type: 'largeIncarnations' }, QUERY_TIMEOUT_MS);

/** Returns the leader's refusal of an empty disk whose release is too old, or null. That release logs the details. */
export async function objectionToRelease(sender: Sender, joiner: Peer): Promise<ServiceReply | null> {
  return isVersionRefusal(await askRelease(sender, joiner)) ? refusal('unavailable', tooOldText(joiner.id)) : null;
}

export class ReleaseCheck implements Task {
  private readonly context: ReleaseContext;
  /** The peers that have accepted the request. */
  private readonly accepted = new Set<NodeId>();
  /** The peers whose latest answer was a refusal. */
  private readonly tooOld = new Set<NodeId>();
  private nextRoundAt = 0;

  constructor(context: ReleaseContext) {
    this.context = context;
  }

  /** Runs a round if one is due. It never rejects. */
  tick(): Promise<void> | undefined {
    const { sender, lifeCycle } = this.context;
    if (sender.clock.now() < this.dueAtMs()) return undefined;

    if (!lifeCycle.isStarting) this.nextRoundAt = sender.clock.now() + PAUSE_MS;
    return Promise.all(this.uncheckedPeers().map((peer) => this.check(peer))).then(() => undefined);
  }

  dueAtMs(): number {
    return this.uncheckedPeers().length > 0 ? this.nextRoundAt : Number.POSITIVE_INFINITY;
  }

  /** Forgets the answer of a peer that may return with another release. Returns whether there was one. */
  forget(id: NodeId): boolean {
    return this.accepted.delete(id);
  }

  warnings(): HealthIssue[] {
    const peers = this.context.peers().filter(({ id }) => this.tooOld.has(id));
    return peers.map(({ id }) => ({ code: 'peer-too-old', detail: `${tooOldText(id)}.` }));
  }

  private uncheckedPeers(): Peer[] {
    return this.context.peers().filter(({ id }) => !this.accepted.has(id));
  }

  private async check(peer: Peer): Promise<void> {
    const { settings, sender, lifeCycle } = this.context;
    const answer = await askRelease(sender, peer);
    if (answer.type === 'largeIncarnations') this.accepted.add(peer.id);

    if (!isVersionRefusal(answer)) {
      this.tooOld.delete(peer.id);
    } else if (lifeCycle.isStarting) {
      lifeCycle.abortStart(peerTooOld(peer.id));
    } else if (!this.tooOld.has(peer.id)) {
      this.tooOld.add(peer.id);
      settings.log('error', tooOldText(peer.id), { node: settings.id });
    }
  }
}
