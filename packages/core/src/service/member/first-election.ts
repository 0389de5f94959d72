/** Gives the node start-up hints, so that a cluster whose members start together need not wait for an election timeout. */
import type { NodeId } from '@dsys/transport';
import type { Clock } from '../../driver/time/clock.ts';
import { pause } from '../deadline.ts';
import type { ServiceNode } from '../protocol.ts';

/** The hint is repeated, because the transport drops frames until it has connected. */
const HINT_INTERVAL_MS = 20;

/** The parts of a member that the hints use. */
interface ElectionContext {
  readonly node: Pick<ServiceNode, 'hintStarting' | 'status'>;
  readonly leader: NodeId | null;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly silenceMs: number;
}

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
