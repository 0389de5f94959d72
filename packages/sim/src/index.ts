/**
 * Deterministic simulation testing. A {@link System} describes the nodes, the workload and the invariants.
 * {@link simulate} runs it with seeded fault injection, and {@link shrink} minimizes a failing run.
 *
 * @module
 */
export { named, parseAction, type SimAction } from './action.js';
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
export {
  type AnySystem,
  isService,
  readSystemModule,
  type SystemModule,
  systemNamed,
  variantOfRun,
} from './batch/system-module.js';
export type { Budget } from './budget.js';
export {
  type Asked,
  type CatchOptions,
  type CaughtSeed,
  COUNTS_FROM,
  type CountsFrom,
  catchSeed,
  catchServiceSeed,
  type DiskHarm,
  type Draw,
  GENTLE,
  type Owed,
  type ReadyTestOptions,
  readyTest,
  type Said,
  type ServiceShow,
  type Show,
  type Surroundings,
} from './deprecated.js';
export { Digest, digestOf } from './digest.js';
export type { DiskFault } from './disk-faults.js';
export { garbled } from './garble.js';
export type { WorldGuard } from './guard.js';
export type { HistoryEvent } from './history.js';
export { type Bandwidth, Links } from './links.js';
export { type Machine, noMachine } from './machine.js';
export type { Monitor, Observer, Report, WorldEvent } from './monitor.js';
export { type Frame, Network, type NetworkKind } from './network.js';
export type { PendingOperation } from './operations.js';
export { drawProfile, NO_FAULTS, type Profile, type Range, type Recurring, type Tolerated } from './profile.js';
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
} from './run.js';
export type { PendingWork, ScheduledNode, ScheduledWorld } from './scheduled.js';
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
export { type Shrinkable, type ShrinkOptions, shrink } from './shrink.js';
export { type NodeCallbacks, SimNode } from './sim-node.js';
export type { Settings, SimulateOptions } from './simulate-options.js';
export { Simulation, simulate } from './simulation.js';
export type { SimulationResult, TimedAction } from './simulation-result.js';
export type { SnapshotJob } from './snapshot-jobs.js';
export type { NodeStart, System, Workload } from './system.js';
export type { OutgoingFrame, Tamper } from './tamper.js';
export { type Traceable, type TraceEvent, type TraceFormatters, Tracer, traceOf } from './trace.js';
export { shiviz, type TranscriptOptions, transcript, transcriptOf } from './transcript.js';
export type { VectorClock } from './vector-clocks.js';
export { describeInvariant, JUDGED } from './violation.js';
export type { Watcher } from './watcher.js';
export { World, type WorldOptions } from './world.js';
