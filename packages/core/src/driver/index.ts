/**
 * Runs a node of any protocol in a service, a browser or a worker. {@link Driver.start} takes a protocol, a transport,
 * storage and a state machine, and returns a running node. {@link ProtocolNode} is the base class of all nodes, and
 * {@link LogNode} extends it for replicated-log nodes such as `RaftNode`.
 *
 * @module
 */
export type { StateMachine } from '../protocol/state-machine.js';
export type { Busy, CallOptions, InputOptions, Lag } from './admission.js';
export type { FrameAuthenticator } from './authenticator.js';
export { type BackupParts, backUpLog, type LogBackup } from './backup.js';
export { type Clock, systemClock } from './clock.js';
export { Driver } from './driver.js';
export type { DriverEvents } from './events.js';
export { type FailedPart, type Failure, NodeClosed, NodeFailed, type TimedInput } from './failure.js';
export type { FrameFault } from './frames.js';
export type { Health, HealthCode, HealthReason, HealthWarning } from './health.js';
export type { DriverLimits } from './limits.js';
export {
  LogNode,
  type LogNodeEvents,
  type LogNodeParts,
  type OpenResult,
  type ProposeOptions,
  type ProposeResult,
  type ReadResult,
} from './log-node.js';
export { ManualClock } from './manual-clock.js';
export type {
  Attributes,
  Counts,
  Histogram,
  InstrumentOptions,
  Meter,
  Observable,
  ObservableResult,
} from './metrics.js';
export { ProtocolNode, type ProtocolNodeParts } from './node.js';
export type { Log, LogField, LogLevel, Trace, TraceStep } from './observe.js';
export type { DriverOptions } from './options.js';
export type { RescueResult, RescueSource } from './rescue-backup.js';
export {
  AlreadyInitialized,
  type LogNodeOptions,
  type NodeOptions,
  NotInitialized,
  type StartOptions,
  startDriver,
  startLogDriver,
} from './startup.js';
export type { DriverStatus } from './status.js';

// Internal exports, which are not a stable API.

export { heapLimitBytes } from './heap.js';
export { defaultSnapshotAfterEntries } from './log-budget.js';
export type { LogView } from './log-view.js';
export { CALL_OPTION_NAMES, callOptions, LOG_NODE_OPTION_NAMES, NODE_OPTION_NAMES } from './option-names.js';

// Deprecated exports.

export { AlreadyBegun, type AskOptions, type Beginning, beginLog, type Guard, NotBegun } from './deprecated.js';
