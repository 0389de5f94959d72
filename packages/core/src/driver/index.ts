/**
 * Runs a node of any protocol in a service, a browser or a worker. {@link Driver.start} takes a protocol, a transport,
 * storage and a state machine, and returns a running node. {@link ProtocolNode} is the base class of all nodes, and
 * {@link LogNode} extends it for replicated-log nodes such as `RaftNode`.
 *
 * @module
 */
export type { StateMachine } from '../protocol/state-machine.ts';
export type { DriverLimits } from './configuration/limits.ts';
export type { DriverOptions } from './configuration/options.ts';
export { Driver } from './driver.ts';
export { type FailedPart, type Failure, NodeClosed, NodeFailed, type TimedInput } from './lifecycle/failure.ts';
export { clearSafetyMark } from './lifecycle/safety-mark.ts';
export {
  AlreadyInitialized,
  type LogNodeOptions,
  type NodeOptions,
  NotInitialized,
  type StartOptions,
  startDriver,
  startLogDriver,
} from './lifecycle/startup.ts';
export {
  LogNode,
  type LogNodeEvents,
  type LogNodeParts,
  type OpenResult,
  type ProposeOptions,
  type ProposeResult,
  type ReadResult,
} from './log-node.ts';
export type { FrameAuthenticator } from './network/authenticator.ts';
export type { FrameFault } from './network/frames.ts';
export { ProtocolNode, type ProtocolNodeParts } from './node.ts';
export type { Busy, CallOptions, InputOptions, Lag } from './requests/admission.ts';
export { type BackupParts, backUpLog, type LogBackup } from './snapshots/backup.ts';
export type { RescueResult, RescueSource } from './snapshots/rescue-backup.ts';
export type { DriverEvents } from './telemetry/events.ts';
export type { Health, HealthCode, HealthReason, HealthWarning } from './telemetry/health.ts';
export type { Log, LogField, LogLevel, Trace, TraceStep } from './telemetry/hooks.ts';
export type {
  Attributes,
  Counts,
  Histogram,
  InstrumentOptions,
  Meter,
  Observable,
  ObservableResult,
} from './telemetry/metrics.ts';
export type { DriverStatus } from './telemetry/status.ts';
export { type Clock, systemClock } from './time/clock.ts';
export { ManualClock } from './time/manual-clock.ts';

// Internal exports, which are not a stable API.

export { heapLimitBytes } from './configuration/heap.ts';
export { defaultSnapshotAfterEntries } from './configuration/log-budget.ts';
export {
  CALL_OPTION_NAMES,
  callOptions,
  LOG_NODE_OPTION_NAMES,
  NODE_OPTION_NAMES,
} from './configuration/option-names.ts';
export { hasSafetyMark } from './lifecycle/safety-mark.ts';
export {
  maskConfiguration,
  maskedAddressProblem,
  maskMember,
  maskReport,
  unmaskMembers,
  unmaskTarget,
} from './network/masked-addresses.ts';
export { stalePeersWarning } from './network/stale-peers.ts';
export type { LogView } from './storage/log-view.ts';
export { notCommittingReason } from './telemetry/not-committing.ts';
