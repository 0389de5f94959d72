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
} from './crdt-handles.js';
export { QuorumNode, type QuorumNodeEvents } from './quorum-node.js';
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
} from './requests.js';
export { type RestoreTarget, restoreStore } from './restore.js';
export type { QuorumNodeOptions } from './startup.js';
export type { QuorumStatus, RingStatus } from './status.js';
