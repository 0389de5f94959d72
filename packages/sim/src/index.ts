/**
 * Deterministic simulation testing. A {@link System} describes the nodes, the workload and the invariants.
 * {@link simulate} runs it with seeded fault injection, and {@link shrink} minimizes a failing run.
 *
 * @module
 */

export { type ReproducedSeed, type ReproduceOptions, reproduceSeed, reproduceServiceSeed } from './batch/catch-seed.ts';
export { faultKinds, hasKind, type ProfileInputs, profileAlone, profileNamed } from './batch/fault-kinds.ts';
export { type TestSourceOptions, toTestSource } from './batch/ready-test.ts';
export {
  type Judge,
  type Judgement,
  MINIMUM_ACTIVITY,
  type MinimumActivity,
  reportOf,
  type SeedReport,
  violationOf,
} from './batch/seed-report.ts';
export {
  type SeedFailure,
  type SeedsResult,
  type SimulateSeedsOptions,
  simulateSeeds,
  simulateServiceSeeds,
} from './batch/simulate-seeds.ts';
export { type Outcome, Summary, summaryLines, type Totals } from './batch/summary.ts';
export { type AnySystem, isService, readSystemModule, type SystemModule } from './batch/system-module.ts';
export type { HistoryEvent } from './checking/history.ts';
export type { Monitor, Observer, Report, WorldEvent } from './checking/monitor.ts';
export { describeInvariant, JUDGED, STALLED } from './checking/violation.ts';
export type { DiskFault } from './faults/disk-faults.ts';
export { drawProfile, NO_FAULTS, type Profile, type Range, type Recurring, type Tolerated } from './faults/profile.ts';
export type { OutgoingFrame, Tamper } from './faults/tamper.ts';
export { disruptsSlowElections } from './liveness/slow-elections.ts';
export type { CoreChoice, LastingFault, LivenessHooks, LivenessOptions, LivenessPlan } from './liveness/types.ts';
export { Digest, digestOf } from './runs/digest.ts';
export type { ReplayMismatch } from './runs/mismatch.ts';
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
} from './runs/run.ts';
export { type Shrinkable, type ShrinkOptions, shrink } from './runs/shrink.ts';
export { type Traceable, type TraceEvent, type TraceFormatters, Tracer, traceOf } from './runs/trace.ts';
export { shiviz, type TranscriptOptions, transcript, transcriptOf } from './runs/transcript.ts';
export type { VectorClock } from './runs/vector-clocks.ts';
export type { Bandwidth } from './scheduler/links.ts';
export type { PendingWork, ScheduledNode, ScheduledWorld } from './scheduler/scheduled.ts';
export type { ServiceClock, SleepOptions, Timer } from './services/clock.ts';
export { ServiceNode } from './services/node.ts';
export type { RunRequest, ServiceRun } from './services/run-control.ts';
export { RealWorldError } from './services/sandbox.ts';
export {
  type ReplayedService,
  replayService,
  type SimulateServiceOptions,
  shrinkService,
  simulateService,
} from './services/simulate.ts';
export type {
  ServiceEnv,
  ServiceEvent,
  ServiceInvariant,
  ServiceOutcome,
  ServiceSystem,
  ServiceWorkload,
} from './services/system.ts';
export { type ServiceTraceFormatters, traceOfService } from './services/trace.ts';
export { type ServiceWatcher, ServiceWorld, type ServiceWorldOptions } from './services/world.ts';
export type { SimulateOptions } from './simulate-options.ts';
export { Simulation, simulate } from './simulation.ts';
export type { LivenessResult, SimulationResult, TimedAction } from './simulation-result.ts';
export type { NodeStart, System, Workload } from './system.ts';
export { named, parseAction, type SimAction } from './world/action.ts';
export type { Budget } from './world/budget.ts';
export type { WorldGuard } from './world/guard.ts';
export { type Machine, noMachine } from './world/machine.ts';
export { type Frame, Network, type NetworkKind } from './world/network.ts';
export type { PendingOperation } from './world/operations.ts';
export { type NodeCallbacks, SimNode } from './world/sim-node.ts';
export type { SnapshotJob } from './world/snapshot-jobs.ts';
export type { Watcher } from './world/watcher.ts';
export { World, type WorldOptions } from './world/world.ts';

// Internal exports, which are not a stable API.

export { systemNamed, variantOfRun } from './batch/system-module.ts';
