/**
 * Shares work among the instances of a service, so that each item, such as a room, a tenant or a partition, has at most
 * one worker. Start with {@link distribute}.
 *
 * @module
 */
export { DistributeError, type DistributeErrorCode } from './distribute-error.ts';
export { distribute } from './group.ts';
export type { Assignment, DistributeOptions, Group, GroupStatus } from './types.ts';
export { validItems } from './valid-items.ts';
