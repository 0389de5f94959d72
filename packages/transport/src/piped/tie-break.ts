/**
 * Decides which of two links with one node stays. Both sides must decide alike, or each would end the link that the
 * other keeps.
 */
import type { Sessions } from '../duplicate-id.js';
import type { NodeId } from '../transport.js';
import type { Link } from './link.js';
import type { PipeHello } from './wire.js';

export interface Dispute {
  readonly self: NodeId;
  /** The link that wants to come up, with the other side's `hello` on it. */
  readonly link: Link;
  readonly hello: PipeHello;
  /** The link that is up already. */
  readonly rival: Link;
  /** The sessions that were let in as this node. */
  readonly sessions: Sessions;
}

/**
 * - Two sessions: the later one wins, since the node has restarted or has given the old link up. A session that was let
 *   in before the other belongs to a second process, and is refused.
 * - One session, dialled from both sides: the link that the lower id dialled stays. If one side dialled both, the newer
 *   link stays.
 * - Ports have no dialler, and each side may hear the hellos in another order. Within one session, the port that the
 *   lower id connected last stays. Between two sessions, each side keeps the port that it connected last, however late
 *   a hello is.
 */
export function settleLinks({ self, link, hello, rival, sessions }: Dispute): 'take' | 'duplicate' | 'claimed-twice' {
  const { from, session, token } = hello;
  const { serial, isDialled } = link.options;
  const isSame = rival.peer!.session === session;
  const isOurs = self < from;
  if (serial !== undefined) {
    const isOlder = isOurs || !isSame ? serial < rival.options.serial! : Number(token) < Number(rival.peer!.token);
    return isOlder ? 'duplicate' : 'take';
  }
  if (!isSame) return sessions.isBefore(session, rival.peer!.session) ? 'claimed-twice' : 'take';
  const isSimultaneous = rival.options.isDialled !== isDialled;
  return isSimultaneous && isDialled !== isOurs ? 'duplicate' : 'take';
}
