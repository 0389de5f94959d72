/**
 * Practical Byzantine Fault Tolerance (PBFT): state machine replication that tolerates f malicious replicas out of 3f +
 * 1.
 *
 * This entry point has the protocol without I/O, its messages, and proofs of equivocation. To run a replica, use
 * `PbftNode` from `@dsys/pbft/driver`.
 *
 * @module
 */

export { type BufferedStateMachine, withBufferedSnapshots } from '@dsys/core';
export {
  type EquivocationProof,
  findEquivocations,
  type Statement,
  verifyEquivocation,
} from './authentication/evidence.js';
export { type Sign, type SignedPayload, signaturesIn, signFrame } from './authentication/signing.js';
export { bundleText, requestText } from './authentication/statement.js';
export { StateDiverged } from './checkpoints/checkpoints.js';
export {
  type Cluster,
  checkCluster,
  largestMessageBytes,
  type PbftCluster,
  type PbftReplica,
  primaryOf,
} from './cluster.js';
export { decodeRequest, encodeRequest } from './codec/messages.js';
export { PbftCore } from './core.js';
export type {
  Certificate,
  Checkpoint,
  InEpoch,
  NewView,
  PbftMessage,
  Proposal,
  Request,
  Signature,
  StableCheckpoint,
  Suspicion,
  ViewChange,
  Vote,
  Vouch,
} from './message.js';
export { UNSIGNED } from './message.js';
export type { PbftCoreOptions, PbftOptions } from './options.js';
export { pbft } from './protocol.js';
export type {
  Approval,
  CheckedChange,
  CheckpointId,
  ConfigurationChange,
  ReconfigureResult,
  Transition,
} from './reconfiguration/types.js';
export { type DiskState, readDisk } from './storage/disk.js';
export type { PbftRecord } from './storage/record.js';
export { OtherCluster, type ReplicaContext } from './storage/recover.js';
export { NewerDisk } from './storage/replay.js';
export type { PbftAnswer, PbftEntry, PbftEvent, PbftTypes, WaitingLimit } from './types.js';

// Internal exports, which are not a stable API.

export { statementsOf } from './authentication/evidence.js';
export type { PbftState } from './state.js';
