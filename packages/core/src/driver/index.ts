/**
 * Runs a node of any protocol in a service, a browser or a worker. {@link Driver.start} takes a protocol, a transport,
 * storage and a state machine, and returns a running node. {@link ProtocolNode} is the base class of all nodes, and
 * {@link LogNode} extends it for replicated-log nodes such as `RaftNode`.
 *
 * @module
 */
export type { StateMachine } from '../protocol/state-machine.js';
export type { DriverLimits } from './configuration/limits.js';
export type { DriverOptions } from './configuration/options.js';
export { Driver } from './driver.js';
export { type FailedPart, type Failure, NodeClosed, NodeFailed, type TimedInput } from './lifecycle/failure.js';
export { clearSafetyMark } from './lifecycle/safety-mark.js';
export {
  AlreadyInitialized,
  type LogNodeOptions,
  type NodeOptions,
  NotInitialized,
  type StartOptions,
  startDriver,
  startLogDriver,
} from './lifecycle/startup.js';
export {
  LogNode,
  type LogNodeEvents,
  type LogNodeParts,
  type OpenResult,
  type ProposeOptions,
  type ProposeResult,
  type ReadResult,
} from './log-node.js';
export type { FrameAuthenticator } from './network/authenticator.js';
export type { FrameFault } from './network/frames.js';
export { ProtocolNode, type ProtocolNodeParts } from './node.js';
export type { Busy, CallOptions, InputOptions, Lag } from './requests/admission.js';
export { type BackupParts, backUpLog, type LogBackup } from './snapshots/backup.js';
export type { RescueResult, RescueSource } from './snapshots/rescue-backup.js';
export type { DriverEvents } from './telemetry/events.js';
export type { Health, HealthCode, HealthReason, HealthWarning } from './telemetry/health.js';
export type { Log, LogField, LogLevel, Trace, TraceStep } from './telemetry/hooks.js';
export type {
  Attributes,
  Counts,
  Histogram,
  InstrumentOptions,
  Meter,
  Observable,
  ObservableResult,
} from './telemetry/metrics.js';
export type { DriverStatus } from './telemetry/status.js';
export { type Clock, systemClock } from './time/clock.js';
export { ManualClock } from './time/manual-clock.js';

// Internal exports, which are not a stable API.

export { heapLimitBytes } from './configuration/heap.js';
export { defaultSnapshotAfterEntries } from './configuration/log-budget.js';
export {
  CALL_OPTION_NAMES,
  callOptions,
  LOG_NODE_OPTION_NAMES,
  NODE_OPTION_NAMES,
} from './configuration/option-names.js';
export { hasSafetyMark } from './lifecycle/safety-mark.js';
export {
  maskConfiguration,
  maskedAddressProblem,
  maskMember,
  maskReport,
  unmaskMembers,
  unmaskTarget,
} from './network/masked-addresses.js';
export { stalePeersWarning } from './network/stale-peers.js';
export type { LogView } from './storage/log-view.js';
export { notCommittingReason } from './telemetry/not-committing.js';
