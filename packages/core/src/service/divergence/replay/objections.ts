/**
 * Tells starting members that a peer has refused its replay, so that they do not serve theirs; see `replay-judge.ts`.
 *
 * An *objection* is the `repair` request, with which a member asks whether a repair waits for it before it refuses. Objections
 * are kept only in memory.
 */
import type { NodeId } from '@dsys/transport';
import { askAll, mergePeers } from '../../cluster/peer-queries.ts';
import { pause } from '../../deadline.ts';
import type { Replica } from '../../member/replica.ts';
import { configuredMembers } from '../../protocol.ts';

type Context = Pick<Replica, 'clock' | 'id' | 'node' | 'sender' | 'signal'>;

/** On Multi-Paxos, a member can replay calls before any peer runs. Its refusal waits this long for them. */
const MAX_ANNOUNCEMENT_MS = 10_000;
const RETRY_MS = 50;

export class Objections {
  /** The members that have objected since this one started. */
  readonly senders: Set<NodeId> = new Set();
  /** The time of the latest objection. */
  latestAtMs: number = Number.NEGATIVE_INFINITY;
  private readonly context: Context;

  constructor(context: Context) {
    this.context = context;
  }

  receive(from: NodeId): void {
    this.senders.add(from);
    this.latestAtMs = this.context.clock.now();
  }

  /** Sends an objection to all peers once, and returns those that have received it, with their answers. */
  async send(): Promise<{ readonly id: NodeId; readonly isAwaited: boolean }[]> {
    const { id, node, sender } = this.context;
    const answers = await askAll(sender, mergePeers(id, configuredMembers(node)), { type: 'repair', id });
    return [...answers].flatMap(([id, answer]) =>
      answer.type === 'repair' ? [{ id, isAwaited: answer.isAwaited }] : [],
    );
  }

  /**
   * Objects until the voters that know of no refusal are too few to serve, or for `MAX_ANNOUNCEMENT_MS`.
   *
   * @returns Whether a repair waits for this member, which then need not refuse.
   */
  async announceRefusal(): Promise<boolean> {
    const { id, clock, node, signal } = this.context;
    const endMs = clock.now() + MAX_ANNOUNCEMENT_MS;
    const informed = new Set([id]);

    for (;;) {
      const receivers = await this.send();
      if (receivers.some(({ isAwaited }) => isAwaited)) return true;
      for (const receiver of receivers) informed.add(receiver.id);

      const { voters } = node.status().members!;
      const unaware = voters.filter((voter) => !informed.has(voter.id) && !this.senders.has(voter.id));
      if (2 * unaware.length <= voters.length || clock.now() >= endMs || signal.aborted) return false;
      await pause(clock, RETRY_MS, signal);
    }
  }
}
