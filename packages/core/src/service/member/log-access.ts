import type { Registry, SystemCommand } from '../../replicated/registry.ts';
import type { Deadline } from '../deadline.ts';

/** The ways in which a member's tasks read and change the registry. Each task picks the ones that it uses. */
export interface LogAccess {
  /** Returns the registry as this member has applied it, which may be out of date. */
  registry(): Registry;
  /** Resolves once the local state is up to date, or with false after a short timeout. */
  sync(): Promise<boolean>;
  /** Resolves once the local state is up to date, or with `isStale` merely readable. Rejects at the deadline. */
  barrier(deadline: Deadline, isStale?: boolean): Promise<void>;
  /** Like `barrier`, for backups and other administration. It also passes if all members refuse calls for lack of a majority. */
  adminBarrier(deadline: Deadline, isStale?: boolean): Promise<void>;
  /** Applies a system command. Resolves with false after a short timeout. */
  trySystem(command: SystemCommand): Promise<boolean>;
  /** Applies a system command, or rejects at the deadline. */
  system(command: SystemCommand, deadline: Deadline): Promise<void>;
}
