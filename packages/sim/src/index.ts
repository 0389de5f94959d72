/**
 * Deterministic simulation testing. A {@link System} describes the nodes, the workload and the invariants.
 * {@link simulate} runs it with seeded fault injection, and {@link shrink} minimizes a failing run.
 *
 * @module
 */

export { type ReproducedSeed, type ReproduceOptions, reproduceSeed, reproduceServiceSeed } from './batch/catch-seed.js';
export { faultKinds, hasKind, type ProfileInputs, profileAlone, profileNamed } from './batch/fault-kinds.js';
export { type TestSourceOptions, toTestSource } from './batch/ready-test.js';
export {
  type Judge,
  type Judgement,
  MINIMUM_ACTIVITY,
  type MinimumActivity,
  reportOf,
  type SeedReport,
  violationOf,
} from './batch/seed-report.js';
export {
  type SeedFailure,
  type SeedsResult,
  type SimulateSeedsOptions,
  simulateSeeds,
  simulateServiceSeeds,
} from './batch/simulate-seeds.js';
export { type Outcome, Summary, summaryLines, type Totals } from './batch/summary.js';
export { type AnySystem, isService, readSystemModule, type SystemModule } from './batch/system-module.js';
export type { HistoryEvent } from './checking/history.js';
export type { Monitor, Observer, Report, WorldEvent } from './checking/monitor.js';
export { describeInvariant, JUDGED, STALLED } from './checking/violation.js';
export type { DiskFault } from './faults/disk-faults.js';
export { drawProfile, NO_FAULTS, type Profile, type Range, type Recurring, type Tolerated } from './faults/profile.js';
export type { OutgoingFrame, Tamper } from './faults/tamper.js';
export { disruptsSlowElections } from './liveness/slow-elections.js';
export type { CoreChoice, LastingFault, LivenessHooks, LivenessOptions, LivenessPlan } from './liveness/types.js';
export { Digest, digestOf } from './runs/digest.js';
export type { ReplayMismatch } from './runs/mismatch.js';
export {
  parseRun,
  type Replayable,
  type Replayed,
  type ReplayOptions,
  RUN_VERSION,
  type Run,
  type RunOptions,
  replay,
  runOf,
} from './runs/run.js';
export { type Shrinkable, type ShrinkOptions, shrink } from './runs/shrink.js';
export { type Traceable, type TraceEvent, type TraceFormatters, Tracer, traceOf } from './runs/trace.js';
export { shiviz, type TranscriptOptions, transcript, transcriptOf } from './runs/transcript.js';
export type { VectorClock } from './runs/vector-clocks.js';
export type { Bandwidth } from './scheduler/links.js';
export type { PendingWork, ScheduledNode, ScheduledWorld } from './scheduler/scheduled.js';
export type { ServiceClock, SleepOptions, Timer } from './services/clock.js';
export { ServiceNode } from './services/node.js';
export type { RunRequest, ServiceRun } from './services/run-control.js';
export { RealWorldError } from './services/sandbox.js';
export {
  type ReplayedService,
  replayService,
  type SimulateServiceOptions,
  shrinkService,
  simulateService,
} from './services/simulate.js';
export type {
  ServiceEnv,
  ServiceEvent,
  ServiceInvariant,
  ServiceOutcome,
  ServiceSystem,
  ServiceWorkload,
} from './services/system.js';
export { type ServiceTraceFormatters, traceOfService } from './services/trace.js';
export { type ServiceWatcher, ServiceWorld, type ServiceWorldOptions } from './services/world.js';
export type { SimulateOptions } from './simulate-options.js';
export { Simulation, simulate } from './simulation.js';
export type { LivenessResult, SimulationResult, TimedAction } from './simulation-result.js';
export type { NodeStart, System, Workload } from './system.js';
export { named, parseAction, type SimAction } from './world/action.js';
export type { Budget } from './world/budget.js';
export type { WorldGuard } from './world/guard.js';
export { type Machine, noMachine } from './world/machine.js';
export { type Frame, Network, type NetworkKind } from './world/network.js';
export type { PendingOperation } from './world/operations.js';
export { type NodeCallbacks, SimNode } from './world/sim-node.js';
export type { SnapshotJob } from './world/snapshot-jobs.js';
export type { Watcher } from './world/watcher.js';
export { World, type WorldOptions } from './world/world.js';

// Internal exports, which are not a stable API.

export { systemNamed, variantOfRun } from './batch/system-module.js';
