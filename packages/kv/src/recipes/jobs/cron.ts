/** Cron jobs. This is a function and not a method, so that only its users bundle the parser. */
import { outOfRange, wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { Cron } from 'croner';
import { checkNames } from '../../api/arguments.ts';
import type { KvNamespace } from '../../api/namespace.ts';
import { fromEventBridge } from './eventbridge.ts';
import { startSchedule } from './schedule.ts';
import { JOB_NAMES, jobSettingsOf } from './settings.ts';
import { memoized, type Timetable } from './timetable.ts';
import type { CronOptions, Run, Schedule } from './types.ts';

const NEVER = Number.POSITIVE_INFINITY;
const EXPECTED = 'a cron expression such as "0 3 * * *"';
const MAX_SHARED_TIMETABLES = 1_024;

/** Jobs with the same schedule share a timetable, because computing a tick in a time zone is slow. */
const timetables = /* @__PURE__ */ new Map<string, Timetable>();

/**
 * Like {@link KvNamespace.every}, at the times of a cron expression. A new or changed schedule waits for its first tick.
 *
 * A fixed time, such as `30 2 * * *`, runs once on the day of a daylight-saving change: at the end of the gap if it
 * does not exist, and at its first occurrence if it is repeated. A time with wildcards or steps runs whenever the
 * local clock matches.
 *
 * A new job does not run if its name is a key, or has data under `name/`.
 *
 * @param kv - A member, a client or a namespace.
 * @param expression - Minute, hour, day of month, month and day of week, optionally preceded by the second.
 * @throws RangeError if the expression or the time zone is invalid, or the store already has a job with this name.
 * @example
 * ```ts
 * import { cron, type Kv } from '@dsys/kv';
 *
 * declare const kv: Kv;
 * cron(kv, 'jobs/invoices', '0 3 * * *', ({ signal }) => fetch('http://localhost:8000/invoices', { signal }), {
 *   timeZone: 'Europe/Berlin',
 *   maxAttempts: 5,
 * });
 * ```
 */
export function cron(
  kv: KvNamespace,
  name: string,
  expression: string,
  job: (run: Run) => unknown,
  options: CronOptions = {},
): Schedule {
  const context = kv?.recipeContext;
  if (context === undefined) throw wrongType('kv', 'a store from openKv or connectKv', kv);
  const { timeZone = 'UTC' } = checkNames('cron', options, { ...JOB_NAMES, timeZone: true });
  const timetable = cronTimetable(expression, timeZone);
  return startSchedule(context, jobSettingsOf(context, { recipe: 'cron', name, timetable, job }, options));
}

export function cronTimetable(expression: string, timeZone: string): Timetable {
  if (typeof timeZone !== 'string') throw wrongType('timeZone', 'a string', timeZone);
  if (typeof expression !== 'string') throw wrongType('expression', EXPECTED, expression);
  const key = JSON.stringify([expression, timeZone]);
  const timetable = timetables.get(key) ?? memoized(newTimetable(expression, timeZone));
  if (timetables.size === MAX_SHARED_TIMETABLES) timetables.clear();
  timetables.set(key, timetable);
  return timetable;
}

function newTimetable(expression: string, timeZone: string): Timetable {
  const cron = parse(expression, checkTimeZone(timeZone));
  return {
    description: `${expression.trim().replace(/\s+/g, ' ')} (${timeZone})`,
    unitMs: 1000,
    next: (afterMs) => (afterMs === NEVER ? NEVER : (cron.nextRun(new Date(afterMs))?.getTime() ?? NEVER)),
    // `previousRuns` excludes the second that it is given.
    latest: (atMs) => cron.previousRuns(1, new Date(Math.floor(atMs / 1000) * 1000 + 1000))[0]!.getTime(),
    since: (nowMs) => nowMs,
  };
}

function checkTimeZone(timeZone: string): string {
  try {
    new Intl.DateTimeFormat('en-US', { timeZone });
  } catch {
    throw outOfRange('timeZone', 'an IANA time zone such as "Europe/Berlin"', timeZone);
  }
  return timeZone;
}

/** Without a callback, a `Cron` only computes dates, and starts no timer. */
function parse(expression: string, timezone: string): Cron {
  const translated = fromEventBridge(expression);
  if (translated !== null) {
    throw outOfRange(
      'expression',
      `written as "${translated}" (six fields start with the second, unlike in Amazon EventBridge)`,
      expression,
    );
  }

  let cron: Cron;
  try {
    // By default, `30 2,14 * * *` would lose a tick in spring, and gain one in autumn (croner's README, "Pattern").
    cron = new Cron(expression, { timezone, fixedTimeRule: 'no-wildcard' });
  } catch (error) {
    throw outOfRange('expression', `${EXPECTED} (${shared.messageOf(error)})`, expression);
  }

  if (cron.getOnce() !== null) throw outOfRange('expression', `${EXPECTED}, and not a date`, expression);
  if (cron.nextRun(new Date(0)) === null) throw outOfRange('expression', 'one that matches some date', expression);
  return cron;
}
