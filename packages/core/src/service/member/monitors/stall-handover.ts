/**
 * Transfers leadership away from a stalled leader, such as one whose asynchronous `apply` hangs. It still sends heartbeats,
 * so no follower would replace it, and it refuses all writes once its backlog has reached the limit.
 *
 *     leader ── stalled ──► followers ── available {appliedIndex} ──► leader ── transfers to the first voter that is ahead
 *
 * If all members are slow, for example because they share a database, transfers would only interrupt the service. So a
 * follower responds only if it has not been slow itself for `HEALTHY_MS`. That also keeps leadership from returning at once.
 */
import * as f from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';
import { onMessages } from '../../cluster/peer-messages.ts';
import type { Replica } from '../replica.ts';
import { STALL_TICK_MS } from './stall-detector.ts';

type Message = { readonly type: 'stalled' } | { readonly type: 'available'; readonly appliedIndex: number };

const VERSION = 1;
const MESSAGES = f.kinds<Message>('message', {
  stalled: { kind: 1, fields: {} },
  available: { kind: 2, fields: { appliedIndex: f.varint } },
});

/** Half of the time that makes a member stalled, so that a follower must be clearly faster than the leader. */
const SLOW_MS = 1_500;
/** Time after a slow `apply` for which a member accepts no handover. */
const HEALTHY_MS = 10_000;
/** Pause between two transfers, because the leader accepts no writes during one. */
const RETRY_MS = 5_000;

type HandoverContext = Pick<Replica, 'id' | 'leader' | 'node' | 'quarantine' | 'settings' | 'stall'>;

export class StallHandover {
  private readonly context: HandoverContext;
  private readonly channel: Pick<Transport, 'send' | 'receive'>;
  private nowMs = 0;
  /** A member is not available before its first tick, because it is still starting. */
  private availableAtMs = STALL_TICK_MS;
  private retryAtMs = 0;

  constructor(context: HandoverContext, channel: Pick<Transport, 'send' | 'receive'>) {
    this.context = context;
    this.channel = channel;
    onMessages(channel, MESSAGES, VERSION, (from, message) => this.receive(from, message));
  }

  /** Call it every `STALL_TICK_MS`, after the stall detector. */
  tick(): void {
    const { id, node, stall } = this.context;
    this.nowMs += STALL_TICK_MS;
    if (stall.behindMs >= SLOW_MS) this.availableAtMs = this.nowMs + HEALTHY_MS;
    if (!this.needsSuccessor) return;

    for (const voter of node.status().members!.voters) {
      if (voter.id !== id) this.send(voter.id, { type: 'stalled' });
    }
  }

  private get needsSuccessor(): boolean {
    const { id, leader, stall } = this.context;
    return leader === id && stall.isStalled && this.nowMs >= this.retryAtMs;
  }

  private receive(from: NodeId, message: Message): void {
    if (message.type === 'stalled') {
      this.onStalled(from);
    } else {
      this.onAvailable(from, message.appliedIndex);
    }
  }

  private onStalled(leader: NodeId): void {
    const { node, quarantine } = this.context;
    // A member without its directory has no leader. It still receives these frames, but could not take over.
    if (this.context.leader !== leader) return;
    if (this.nowMs < this.availableAtMs || quarantine.isExcluded) return;
    this.send(leader, { type: 'available', appliedIndex: node.status().appliedIndex ?? 0 });
  }

  private onAvailable(to: NodeId, appliedIndex: number): void {
    const { id, node, settings } = this.context;
    if (!this.needsSuccessor || appliedIndex <= (node.status().appliedIndex ?? 0)) return;

    this.retryAtMs = this.nowMs + RETRY_MS;
    settings.log('warn', 'transferring leadership, because this member has stopped applying entries', { node: id, to });
    node.transferLeadership(to, {}).catch(() => undefined);
  }

  private send(to: NodeId, message: Message): void {
    this.channel.send(to, f.encodeVersioned(MESSAGES, VERSION, message));
  }
}
