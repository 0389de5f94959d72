/** Starts and stops this instance's participation in a job. */
import { outOfRange } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { checkNames, integerOf } from '../../api/arguments.ts';
import type { Context } from '../../api/context.ts';
import { LeaseEnded } from '../../api/lease.ts';
import { Scope, wakeUnlessAborted } from '../../api/scope.ts';
import { Scheduler } from './scheduler.ts';
import { JOB_NAMES, type JobSettings, jobSettingsOf } from './settings.ts';
import { periodicTimetable } from './timetable.ts';
import type { EveryOptions, Run, Schedule } from './types.ts';

type Job = (run: Run) => unknown;

export function every(context: Context, name: string, periodMs: number, job: Job, options: EveryOptions): Schedule {
  checkNames('every', options, JOB_NAMES);
  const timetable = periodicTimetable(integerOf('periodMs', periodMs, 1));
  return startSchedule(context, jobSettingsOf(context, { recipe: 'every', name, timetable, job }, options));
}

export function startSchedule(context: Context, settings: JobSettings): Schedule {
  const { clock, drains, jobNames } = context;
  context.stopping.throwIfAborted();
  if (jobNames.has(settings.fullName)) {
    const expected =
      'unique among the jobs of a store, because each tick runs only one of them (to replace a job, first close it or abort its signal)';
    throw outOfRange('name', expected, settings.fullName);
  }

  const stopping = new Scope(context.stopping, settings.signal);
  const aborting = new Scope(context.closing);
  const abortRun = (): void => aborting.abort(stopping.signal.reason);
  jobNames.add(settings.fullName);
  shared.onAbort(stopping.signal, () => jobNames.delete(settings.fullName));
  drains.add(aborting.signal);
  shared.onAbort(aborting.signal, () => drains.delete(aborting.signal));
  shared.onAbort(stopping.signal, () => wakeUnlessAborted(clock, settings.drainMs, aborting.signal, abortRun));

  const stopped = new Scheduler(context, settings, stopping.signal, aborting.signal).run().catch((error: unknown) => {
    if (!stopping.signal.aborted) settings.report(error);
    stopping.abort();
    aborting.abort();
  });

  const close = (): Promise<void> => {
    stopping.abort(new LeaseEnded('released'));
    return stopped;
  };

  return { close, [Symbol.asyncDispose]: close };
}
