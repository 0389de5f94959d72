/**
 * The `votingDisabled` event of a node. It is derived from the core's `abstains` event, because a core's outputs are
 * part of recorded simulation runs and must not change.
 */
import { wrongType } from '@dsys/codec';

/** The node does not vote, because its storage lost records (`damaged`) or replaced an earlier one (`replaced`). */
export interface VotingDisabledEvent {
  readonly type: 'votingDisabled';
  readonly reason: 'damaged' | 'replaced';
}

interface Source {
  on(name: 'abstains', listener: (event: Pick<VotingDisabledEvent, 'reason'>) => void): () => void;
}

/** Subscribes to `votingDisabled`, and returns a function that unsubscribes. */
export function onVotingDisabled(source: Source, listener: (event: VotingDisabledEvent) => void): () => void {
  if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
  return source.on('abstains', ({ reason }) => listener({ type: 'votingDisabled', reason }));
}
