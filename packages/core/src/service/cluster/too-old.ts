/** Recognizes a member whose release is too old to work with this one, and words the remedy. */
import type { NodeId } from '@dsys/transport';
import { StartupFailed } from '../../replicated/errors.js';
import type { Answer } from './peer-queries.js';

/**
 * Whether a member has refused a request because it does not know its wire version, which must be above 1. A member that
 * knows the version replies in it.
 */
export const isVersionRefusal = (answer: Answer): boolean =>
  answer.type === 'refused' && answer.reason === 'bad-request' && answer.version === undefined;

/** Describes such a member, without a final period. */
export const tooOldText = (id: NodeId): string =>
  `"${id}" runs a release that is too old to work with this one. Upgrade all members to 0.11.10 first, or stop all members and upgrade them together`;

export const peerTooOld = (id: NodeId): StartupFailed => new StartupFailed('peer-too-old', `${tooOldText(id)}.`);
