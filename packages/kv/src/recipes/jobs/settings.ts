/** Validates the arguments of a job. */
import { type OptionNames, outOfRange } from '@dsys/codec';
import { checkFunction, flagOf, integerOf, positiveOf } from '../../api/arguments.ts';
import type { Context } from '../../api/context.ts';
import { TIMING_NAMES, type Timing, timingOf } from '../../api/lease.ts';
import { BACKGROUND_NAMES, type Reporter, reporterOf } from '../background.ts';
import { checkName } from '../layout.ts';
import type { Timetable } from './timetable.ts';
import type { EveryOptions, Run } from './types.ts';

export interface JobDefinition {
  readonly recipe: 'every' | 'cron';
  readonly name: string;
  readonly timetable: Timetable;
  job(run: Run): unknown;
}

export interface JobSettings extends JobDefinition {
  /** The name with its namespace, for logs and metrics. */
  readonly fullName: string;
  readonly timing: Timing;
  readonly maxAttempts: number;
  readonly retryDelayMs: number;
  readonly maxRetryDelayMs: number;
  readonly missedTicks: 'latest' | 'all';
  readonly maxLatenessMs: number;
  readonly runTimeoutMs: number;
  readonly drainMs: number;
  readonly allowKeyOverlap: boolean;
  readonly signal: AbortSignal | undefined;
  readonly report: Reporter;
}

export const JOB_NAMES: OptionNames<EveryOptions> = {
  ...TIMING_NAMES,
  ...BACKGROUND_NAMES,
  maxAttempts: true,
  retryDelayMs: true,
  maxRetryDelayMs: true,
  missedTicks: true,
  maxLatenessMs: true,
  runTimeoutMs: true,
  drainMs: true,
  allowKeyOverlap: true,
};

export function jobSettingsOf(context: Context, definition: JobDefinition, options: EveryOptions): JobSettings {
  const { recipe, name, job } = definition;
  const { maxAttempts = 1, retryDelayMs = 1000, missedTicks = 'latest', drainMs = 0, signal } = options;
  checkName('name', name);
  checkFunction('job', job);

  if (missedTicks !== 'latest' && missedTicks !== 'all') {
    throw outOfRange('missedTicks', "'latest' or 'all' (to skip late ticks, set maxLatenessMs)", missedTicks);
  }

  return {
    ...definition,
    fullName: context.prefix + name,
    timing: timingOf(options),
    maxAttempts: integerOf('maxAttempts', maxAttempts, 1),
    retryDelayMs: integerOf('retryDelayMs', retryDelayMs, 1),
    maxRetryDelayMs: positiveOf('maxRetryDelayMs', options.maxRetryDelayMs) ?? Math.max(60_000, retryDelayMs),
    missedTicks,
    maxLatenessMs: positiveOf('maxLatenessMs', options.maxLatenessMs) ?? Number.POSITIVE_INFINITY,
    runTimeoutMs: positiveOf('runTimeoutMs', options.runTimeoutMs) ?? Number.POSITIVE_INFINITY,
    drainMs: integerOf('drainMs', drainMs, 0),
    allowKeyOverlap: flagOf('allowKeyOverlap', options.allowKeyOverlap) ?? false,
    signal,
    report: reporterOf(context, recipe, name, options),
  };
}
