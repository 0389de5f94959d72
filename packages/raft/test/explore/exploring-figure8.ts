/**
 * The middle of Figure 8 (Raft §5.4.2) with three nodes. Two leaders have each appended an entry that no other node
 * has.
 *
 *     n1   1 2          led term 2, and knows of term 3
 *     n2   1 3          leads term 3
 *     n3   1            has neither entry
 */
import { named } from '@dsys/sim';
import type { RaftWorld } from './exploring.ts';

/** Drives a freshly bootstrapped cluster to that state with instant flushes, then drops all in-flight messages. */
export function bringToFigure8(world: RaftWorld): void {
  const deliver = (from: string, to: string): void =>
    world.perform(named({ type: 'deliver', frame: world.network.lastOn(from, to)!.id }));
  world.perform(named({ type: 'timeout', node: 'n1' }));
  deliver('n1', 'n2');
  deliver('n2', 'n1');
  world.perform(named({ type: 'timeout', node: 'n2' }));
  deliver('n2', 'n1'); // Its log is behind.
  deliver('n2', 'n3');
  deliver('n3', 'n2');
  for (const frame of world.network.inOrder()) world.network.drop(frame.id);
}
