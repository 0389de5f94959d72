/** Deprecated names of `@dsys/raft/driver`. */

import { AlreadyInitialized, NotInitialized } from './errors.js';
import type { InitialMember } from './options.js';
import { restoreCluster } from './restore.js';

/** @deprecated Use {@link restoreCluster}. */
export const foundCluster: typeof restoreCluster = restoreCluster;

/** @deprecated Use {@link AlreadyInitialized}. */
export const AlreadyBegun: typeof AlreadyInitialized = AlreadyInitialized;
/** @deprecated Use {@link AlreadyInitialized}. */
export type AlreadyBegun = AlreadyInitialized;

/** @deprecated Use {@link NotInitialized}. */
export const NotBegun: typeof NotInitialized = NotInitialized;
/** @deprecated Use {@link NotInitialized}. */
export type NotBegun = NotInitialized;

/** @deprecated Use {@link InitialMember}. */
export type FirstMember = InitialMember;
