/**
 * The values of a job's keys. Each holds JSON with a format version. Releases 0.1 and 0.2 know only the claim, and throw on
 * any other version of it.
 */
import { bytesOf, textOf } from '../../api/bytes.ts';
import type { RunRecord } from './types.ts';

/** The latest tick that has started. Its time, unlike its number, stays comparable when the schedule changes. */
export interface Claim {
  readonly startMs: number;
  /** The run's fencing token, or 0 in a claim that was restored. */
  readonly token: number;
}

export interface ScheduleRecord {
  readonly schedule: string;
  /** Earlier ticks were not missed, because the job did not have this schedule yet. */
  readonly sinceMs: number;
}

type Stored = { readonly value: Uint8Array } | undefined;
type Check = (field: unknown) => boolean;

const VERSION = 1;
const isInteger: Check = Number.isSafeInteger;
const isText: Check = (field) => typeof field === 'string';
const isTime: Check = (field) => isInteger(field) && !Number.isNaN(new Date(field as number).getTime());
const orNull =
  (check: Check): Check =>
  (field) =>
    field === null || check(field);

/** Returns `null` if the key is absent, or does not hold such a record. */
function decode<T>(stored: Stored, checks: Record<keyof T, Check>): T | null {
  if (stored === undefined) return null;
  try {
    const { version, ...record } = JSON.parse(textOf(stored.value));
    return version === VERSION && Object.entries<Check>(checks).every(([name, check]) => check(record[name]))
      ? record
      : null;
  } catch {
    return null;
  }
}

export const claimIn = (stored: Stored): Pick<Claim, 'startMs'> | null =>
  decode<Pick<Claim, 'startMs'>>(stored, { startMs: isTime });

export const scheduleIn = (stored: Stored): ScheduleRecord | null =>
  decode<ScheduleRecord>(stored, { schedule: isText, sinceMs: isTime });

export const runIn = (stored: Stored): RunRecord | null =>
  decode<RunRecord>(stored, {
    instance: isText,
    token: isInteger,
    scheduledMs: isTime,
    attempt: isInteger,
    maxAttempts: isInteger,
    startedMs: isTime,
    durationMs: orNull(isInteger),
    outcome: isText,
    error: orNull(isText),
    lastSuccessMs: orNull(isTime),
  });

export const encodeRecord = (record: Claim | ScheduleRecord | RunRecord): Uint8Array =>
  bytesOf('record', JSON.stringify({ version: VERSION, ...record }));
