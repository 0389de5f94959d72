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
} from './authentication/evidence.ts';
export { type Sign, type SignedPayload, signaturesIn, signFrame } from './authentication/signing.ts';
export { bundleText, requestText } from './authentication/statement.ts';
export { StateDiverged } from './checkpoints/checkpoints.ts';
export {
  type Cluster,
  checkCluster,
  largestMessageBytes,
  type PbftCluster,
  type PbftReplica,
  primaryOf,
} from './cluster.ts';
export { decodeRequest, encodeRequest } from './codec/messages.ts';
export { PbftCore } from './core.ts';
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
} from './message.ts';
export { UNSIGNED } from './message.ts';
export type { PbftCoreOptions, PbftOptions } from './options.ts';
export { pbft } from './protocol.ts';
export type {
  Approval,
  CheckedChange,
  CheckpointId,
  ConfigurationChange,
  ReconfigureResult,
  Transition,
} from './reconfiguration/types.ts';
export { type DiskState, readDisk } from './storage/disk.ts';
export type { PbftRecord } from './storage/record.ts';
export { OtherCluster, type ReplicaContext } from './storage/recover.ts';
export { NewerDisk } from './storage/replay.ts';
export type { PbftAnswer, PbftEntry, PbftEvent, PbftTypes, WaitingLimit } from './types.ts';

// Internal exports, which are not a stable API.

export { statementsOf } from './authentication/evidence.ts';
export type { PbftState } from './state.ts';
