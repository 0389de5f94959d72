/**
 * Runs a store node in your service, over any transport and storage. Start with {@link QuorumNode}.
 *
 * @module
 */

export type {
  ChangeOptions,
  QuorumCounter,
  QuorumMap,
  QuorumSet,
  ReadOptions,
  ReadResult,
} from './crdt-handles.ts';
export { QuorumNode, type QuorumNodeEvents } from './quorum-node.ts';
export type {
  AddPrefixResult,
  ChangeNodesOptions,
  ChangeNodesResult,
  GetOptions,
  GetResult,
  ListOptions,
  ListResult,
  PutOptions,
  PutResult,
  QuorumBackupResult,
} from './requests.ts';
export { type RestoreTarget, restoreStore } from './restore.ts';
export type { QuorumNodeOptions } from './startup.ts';
export type { QuorumStatus, RingStatus } from './status.ts';
