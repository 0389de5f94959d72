/** Gives the node start-up hints, so that a cluster whose members start together need not wait for an election timeout. */
import { pause } from '../../deadline.ts';
import type { Replica } from '../replica.ts';

/** The hint is repeated, because the transport drops frames until it has connected. */
const HINT_INTERVAL_MS = 20;

type ElectionContext = Pick<Replica, 'clock' | 'leader' | 'node' | 'signal' | 'silenceMs'>;

/** The hints end with the first leader, or once the election timeout has certainly passed. */
export async function expediteFirstElection(member: ElectionContext): Promise<void> {
  const { node, clock, signal, silenceMs } = member;
  const { term } = node.status();
  if (node.hintStarting === undefined || term === undefined) return;

  const endMs = clock.now() + silenceMs / 2;
  while (member.leader === null && clock.now() < endMs && !signal.aborted) {
    node.hintStarting(term);
    await pause(clock, HINT_INTERVAL_MS, signal);
  }
}
