/** Deprecated names of exports, kept for compatibility. */
import type { ProtocolTypes } from '@dsys/core';
import { type ReproducedSeed, type ReproduceOptions, reproduceSeed, reproduceServiceSeed } from './batch/catch-seed.js';
import type { ProfileInputs } from './batch/fault-kinds.js';
import { type TestSourceOptions, toTestSource } from './batch/ready-test.js';
import { MINIMUM_ACTIVITY, type MinimumActivity } from './batch/seed-report.js';
import type { DiskFault } from './faults/disk-faults.js';
import { NO_FAULTS } from './faults/profile.js';
import type { OutgoingFrame } from './faults/tamper.js';
import type { TraceFormatters } from './runs/trace.js';
import type { PendingWork } from './scheduler/scheduled.js';
import type { ServiceTraceFormatters } from './services/trace.js';
import type { PendingOperation } from './world/operations.js';
import type { NodeCallbacks } from './world/sim-node.js';

/** @deprecated Use {@link reproduceSeed}. */
export const catchSeed: typeof reproduceSeed = reproduceSeed;

/** @deprecated Use {@link reproduceServiceSeed}. */
export const catchServiceSeed: typeof reproduceServiceSeed = reproduceServiceSeed;

/** @deprecated Use {@link ReproduceOptions}. */
export type CatchOptions = ReproduceOptions;

/** @deprecated Use {@link ReproducedSeed}. */
export type CaughtSeed = ReproducedSeed;

/** @deprecated Use {@link toTestSource}. */
export const readyTest: typeof toTestSource = toTestSource;

/** @deprecated Use {@link TestSourceOptions}. */
export type ReadyTestOptions = TestSourceOptions;

/** @deprecated Use {@link NO_FAULTS}. */
export const GENTLE: typeof NO_FAULTS = NO_FAULTS;

/** @deprecated Use {@link MINIMUM_ACTIVITY}. */
export const COUNTS_FROM: typeof MINIMUM_ACTIVITY = MINIMUM_ACTIVITY;

/** @deprecated Use {@link MinimumActivity}. */
export type CountsFrom = MinimumActivity;

/** @deprecated Use {@link PendingWork}. */
export type Owed = PendingWork;

/** @deprecated Use {@link OutgoingFrame}. */
export type Said = OutgoingFrame;

/** @deprecated Use {@link PendingOperation}. */
export type Asked = PendingOperation;

/** @deprecated Use {@link NodeCallbacks}. */
export type Surroundings<V extends ProtocolTypes> = NodeCallbacks<V>;

/** @deprecated Use {@link DiskFault}. */
export type DiskHarm = DiskFault;

/** @deprecated Use {@link ProfileInputs}. */
export type Draw = ProfileInputs;

/** @deprecated Use {@link TraceFormatters}. */
export type Show<V extends ProtocolTypes> = TraceFormatters<V>;

/** @deprecated Use {@link ServiceTraceFormatters}. */
export type ServiceShow<S> = ServiceTraceFormatters<S>;
