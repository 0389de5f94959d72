import type { NodeId } from '@dsys/transport';

/** Time for the other followers to notice the loss of the leader too. */
const FIRST_DELAY_MS = 10;
/** Time for a candidate's request to reach the next voter before that voter campaigns. */
const STAGGER_MS = 30;

/**
 * Returns the time between a leader-down hint and a voter's campaign, in ms. All followers get the hint at nearly the
 * same time, so they campaign in the order of their IDs to avoid a split vote.
 *
 * @internal
 */
export function campaignDelayMs(voters: readonly { readonly id: NodeId }[], self: NodeId, leader: NodeId): number {
  return FIRST_DELAY_MS + STAGGER_MS * voters.filter(({ id }) => id !== leader && id < self).length;
}
