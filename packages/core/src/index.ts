/**
 * The building blocks of a protocol: the types that it implements ({@link Core}, {@link Input}, {@link Output},
 * {@link Protocol}, {@link World}), a seeded random number generator, and the {@link Executor}, which enforces the
 * ordering between a core, its storage and its state machine.
 *
 * This entry point is synchronous and works in any runtime. `@dsys/core/driver` runs a protocol over a transport,
 * storage and a clock.
 */

export {
  below,
  between,
  chance,
  nextUint32,
  pick,
  type Random,
  seededRandom,
  shuffle,
  split,
  unit,
} from '@dsys/codec/random';
export type { ApplyWork } from './apply-queue.js';
export { type BufferedStateMachine, withBufferedSnapshots } from './buffered-snapshots.js';
export { campaignDelayMs } from './campaign-delay.js';
export type { Core, CoreOf, Rename } from './core.js';
export { type BeginsRecovery, inOneGo, inPieces, type Misplaced, OtherLog, type Vocabulary } from './deprecated.js';
export { Executor, type ExecutorOptions } from './executor.js';
export type { ExecutorLimits, Host } from './host.js';
export { type Identity, isSameIdentity, readIdentity, WrongDisk, writeIdentity } from './identity.js';
export {
  incrementalRecovery,
  type Recovering,
  type RecoveryGenerator,
  runToCompletion,
} from './incremental-recovery.js';
export type { Command, CommonInput, Input, Ref } from './input.js';
export { WrongProtocolLog } from './other-log.js';
export type {
  Answer,
  Answered,
  Applied,
  Apply,
  Emit,
  Entry,
  Install,
  Output,
  Peer,
  Persist,
  ReadSnapshot,
  RemoveSnapshot,
  Send,
  SetPeers,
  TakeSnapshot,
  Unknown,
  WriteSnapshot,
} from './output.js';
export type { Flush } from './persist-queue.js';
export type { Protocol, Recovered, Recovery } from './protocol.js';
export type { ProtocolTypes } from './protocol-types.js';
export type { StateMachine } from './state-machine.js';
export { type PositionMismatch, StorageOutOfOrder } from './storage-out-of-order.js';
export { suspendResumeHooks, suspendResumeInput } from './suspend-resume.js';
export {
  type DiskBackoffState,
  electionTimeoutOf,
  hungDiskMsOf,
  nextBackoffMs,
  recordFlush,
} from './timeout-backoff.js';
export type { Action, Violation, World } from './world.js';
