/**
 * Keeps an application from calling `db.node.propose`. No member can apply an entry that bypasses the service, so one such
 * call would stop all of them, also after a restart.
 */
import { NotApplied } from '../replicated/errors.ts';
import type { ServiceNode } from './protocol.ts';

/** The options with which the service proposes its own entries. Only their identity matters. */
export const FROM_SERVICE: object = {};

const BYPASS =
  "The node of a service accepts only the service's own log entries. Use db.call, or db.propose for a custom stateMachine, instead of db.node.propose.";

export function guardProposals(node: Pick<ServiceNode, 'propose'>): void {
  const propose = node.propose.bind(node);
  node.propose = (entry, options) =>
    options === FROM_SERVICE ? propose(entry) : Promise.reject(new NotApplied('rejected', BYPASS));
}
