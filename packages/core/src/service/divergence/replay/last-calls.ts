/**
 * Makes a closing member apply the calls that it has acknowledged to the leader.
 *
 * A follower acknowledges an entry before it learns that the entry is committed. If it closed in between, neither its
 * snapshot nor its digests would cover that call, and its next start would replay the call unverified. Two such followers
 * would outvote the only member that has answered the call.
 *
 * Guarantee: if all members close while they can reach the leader, a majority has applied every acknowledged call. A
 * commit needs the acknowledgements of a majority, and a closing member waits for the calls that it has stored. It
 * acknowledges no later call, because it stops sending when one arrives. To the protocol, that is a loss of messages.
 */
import type { DiscoveringTransport } from '../../../driver/network/stale-peers.ts';
import type { LogView } from '../../../driver/storage/log-view.ts';
import { HEADER_BYTES, isEntry } from '../../../replicated/log-format.ts';
import { hasCalls } from '../../../replicated/logged-calls.ts';
import { type Deadline, interruptionOf, pause } from '../../deadline.ts';
import type { Replica } from '../../member/replica.ts';

type Context = Pick<Replica, 'clock' | 'id' | 'leader' | 'node' | 'silenceMs'>;

const POLL_MS = 5;
/** With a long election timeout, the wait for a commit must still leave time for the snapshot. */
const MAX_COMMIT_WAIT_MS = 2_500;

export class LastCalls {
  /** The transport to give to the protocol. */
  readonly transport: DiscoveringTransport;
  private isSilent: (() => boolean) | null = null;

  constructor(transport: DiscoveringTransport) {
    this.transport = {
      ...transport,
      send: (to, frame, lane) => (this.isSilent?.() ? 'queued' : transport.send(to, frame, lane)),
    };
  }

  /** Call it once the member proposes no more calls. It gives up on a call that is not committed within an election timeout. */
  async apply(context: Context, deadline: Deadline): Promise<void> {
    const { id, clock, node, silenceMs } = context;
    if (node.logView === undefined) return;

    const hasCallBetween = (after: number, last: number): boolean => hasCallIn(node.logView!().log, after, last);
    const { durableIndex = 0 } = node.status();
    // A leader must keep sending, because its followers wait for the commit index.
    this.isSilent = () => context.leader !== id && hasCallBetween(durableIndex, Number.POSITIVE_INFINITY);

    const commitByMs = clock.now() + Math.min(silenceMs / 2, MAX_COMMIT_WAIT_MS);
    while (node.health().live && interruptionOf(clock, deadline) === null) {
      const { appliedIndex = 0, commitIndex, chosenIndex = 0 } = node.status();
      const acknowledged = context.leader === id ? Number.POSITIVE_INFINITY : durableIndex;
      const committed = clock.now() < commitByMs ? acknowledged : Math.min(acknowledged, commitIndex ?? chosenIndex);
      if (!hasCallBetween(appliedIndex, committed)) return;
      await pause(clock, POLL_MS, deadline.signal);
    }
  }
}

function hasCallIn(log: LogView['log'], after: number, last: number): boolean {
  for (let index = Math.min(last, log.lastIndex); index > Math.max(after, log.baseIndex); index--) {
    const entry = log.at(index);
    if (entry?.kind === 'command' && isEntry(entry.bytes) && hasCalls(entry.bytes.subarray(HEADER_BYTES))) return true;
  }
  return false;
}
