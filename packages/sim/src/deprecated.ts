/** Deprecated names of exports, kept for compatibility. */
import { type ReproducedSeed, type ReproduceOptions, reproduceSeed, reproduceServiceSeed } from './batch/catch-seed.js';
import { type TestSourceOptions, toTestSource } from './batch/ready-test.js';
import { MINIMUM_ACTIVITY, type MinimumActivity } from './batch/seed-report.js';
import { NO_FAULTS } from './profile.js';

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
