/**
 * Finds the slot that a backup must include. A replica cannot tell from its own log that it lags, so it asks its peers:
 *
 *     version query ─► reply ─► the peer's next STATUS (if it is idle) or COMMIT (if it is busy) has its position
 *
 * The reply marks the end of the messages that were queued before the backup began. f + 1 replicas have executed each
 * acknowledged request, and every quorum contains one of them, so the target is the highest position in a quorum.
 * The lowest such quorum counts, so a Byzantine peer cannot block backups. It can understate its position, which
 * matters only if the rest of that quorum lags.
 */
import type { NodeId } from '@dsys/transport';
import type { PbftMessage } from '../message.ts';
import { lowWatermark, type PbftState } from '../state.ts';

/** The positions of the replicas in one view. */
export class BackupTarget {
  private readonly state: Readonly<PbftState>;
  private readonly view: string;
  private readonly ownPosition: number;
  private readonly replied = new Set<NodeId>();
  private readonly positions = new Map<NodeId, number>();

  constructor(state: Readonly<PbftState>) {
    this.state = state;
    this.view = viewOf(state);
    this.ownPosition = lastProposedSlot(state);
  }

  /** Whether the view has changed, which may have discarded the slots that the positions refer to. */
  get isOutdated(): boolean {
    return this.view !== viewOf(this.state);
  }

  /** Whether a quorum has reported its positions. */
  get isConfirmed(): boolean {
    return this.positions.size >= this.peersNeeded;
  }

  /** The slot to include, as far as it is known. */
  get sequence(): number {
    const lowest = [...this.positions.values()].sort((a, b) => a - b).slice(0, this.peersNeeded);
    return Math.max(this.ownPosition, ...lowest);
  }

  observe(from: NodeId, message: PbftMessage): void {
    const { cluster, peers, view, isActive } = this.state;
    if ((message.epoch ?? 0) !== cluster.epoch || !peers.includes(from)) return;
    if (message.type === 'versionReply') this.replied.add(from);
    if (!this.replied.has(from) || this.positions.has(from)) return;
    if (message.type === 'status') this.positions.set(from, Math.max(message.executed, message.stable));
    if (message.type === 'commit' && isActive && message.vote.view === view) {
      this.positions.set(from, message.vote.sequence);
    }
  }

  /** A replica that does not vote may have lost its log, so its own position does not count. */
  private get peersNeeded(): number {
    const { cluster, abstainReason } = this.state;
    return abstainReason === null ? cluster.quorum - 1 : cluster.quorum;
  }
}

const viewOf = ({ cluster, view, isActive }: Readonly<PbftState>): string => `${cluster.epoch} ${view} ${isActive}`;

/** Proposals count, because acknowledged slots are committed again after a restart or a view change. */
function lastProposedSlot(s: Readonly<PbftState>): number {
  let sequence = Math.max(s.lastExecuted, lowWatermark(s));
  while (s.slots.get(sequence + 1)?.proposal?.view === s.view) sequence++;
  return sequence;
}
