/**
 * Chooses between two links to the same node. Both sides must choose the same link, or each would close the one that
 * the other keeps.
 */
import type { Sessions } from '../duplicate-id.ts';
import type { NodeId } from '../transport.ts';
import type { Link } from './link.ts';
import type { PipeHello } from './wire.ts';

export interface TieBreak {
  readonly self: NodeId;
  /** The new link. `hello` is the remote hello received on it. */
  readonly link: Link;
  readonly hello: PipeHello;
  /** The established link. */
  readonly existing: Link;
  /** The sessions that have been admitted under the peer's ID. */
  readonly sessions: Sessions;
}

/**
 * - Different sessions: the newer one wins, because the node has restarted or abandoned the old link. An older session
 *   belongs to a duplicate process and is rejected.
 * - Same session, dialed from both sides: the link dialed by the lower ID wins. If one side dialed both, the newer link
 *   wins.
 * - Message ports have no dialer, and each side may receive the hellos in a different order. Within a session, the port
 *   that the lower ID connected last wins. Across sessions, each side keeps the port that it connected last, regardless
 *   of when the hellos arrive.
 */
export function breakTie({ self, link, hello, existing, sessions }: TieBreak): 'take' | 'duplicate' | 'claimed-twice' {
  const { from, session, token } = hello;
  const { serial, isDialled } = link.options;
  const isSame = existing.peer!.session === session;
  const isOurs = self < from;
  if (serial !== undefined) {
    const isOlder =
      isOurs || !isSame ? serial < existing.options.serial! : Number(token) < Number(existing.peer!.token);
    return isOlder ? 'duplicate' : 'take';
  }

  if (!isSame) return sessions.isBefore(session, existing.peer!.session) ? 'claimed-twice' : 'take';

  const isSimultaneous = existing.options.isDialled !== isDialled;
  return isSimultaneous && isDialled !== isOurs ? 'duplicate' : 'take';
}
