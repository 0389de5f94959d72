/** Selects what the picture shows of one store for one event. */
import { DELAY_MS, type Round, roundsOf } from '../replicas/rounds.ts';
import type { Replicas, Trace } from './trace.ts';

export interface StoreView {
  readonly replicas: Replicas;
  /** The messages of the last event. */
  readonly rounds: readonly Round<Replicas>[];
  /** Number of messages since the start. Each event replays the whole scenario, and shows the messages after these. */
  readonly messageCount: number;
}

/** The replicas without any messages. */
export const stillViewOf = ({ replicas, messages }: Trace): StoreView => ({
  replicas,
  rounds: [],
  messageCount: messages.length,
});

/** The replicas, and the messages that `action` caused. `cut` is the isolated node. */
export function viewOf(
  trace: Trace,
  before: StoreView,
  action: { readonly type: string; readonly node?: string },
  cut: string | null,
): StoreView {
  // A read event ends with its response. Messages that are still in flight then did not contribute to it.
  const read = action.type === 'read' ? trace.trial.requests.at(-1)! : null;
  const endMs = read === null ? Number.POSITIVE_INFINITY : read.fromMs + read.tookMs;
  const requested = new Set<string>();
  const sent = trace.messages.slice(before.messageCount).flatMap(({ kind, ...message }) => {
    const { from, to, atMs } = message;
    const isLost = from === cut || to === cut;
    if (atMs + DELAY_MS / 2 > endMs) return [];
    if (kind === 'preVote' && !(isLost && from === action.node)) return [];
    // A late response to an earlier read is shown only when the partition heals, where it can cause a read repair.
    if (kind === 'response' && !requested.has(`${to} ${from}`) && action.type !== 'heal') return [];
    if (kind === 'request') requested.add(`${from} ${to}`);
    return [{ ...message, isLost }];
  });
  return { ...stillViewOf(trace), rounds: roundsOf(sent) };
}
