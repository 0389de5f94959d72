/** `Temporal.Now` reads the system's clock without `Date`, so replacing `Date` does not affect it. */

interface ZonedDateTime {
  toPlainDateTime(): unknown;
  toPlainDate(): unknown;
  toPlainTime(): unknown;
}

interface TemporalGlobal {
  Now: { timeZoneId(): string };
  readonly Instant: { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): ZonedDateTime } };
}

/** Some browsers, and some builds of Node.js, have none. */
const temporal = (globalThis as { Temporal?: TemporalGlobal }).Temporal;
const withProcessZone = temporal && /* @__PURE__ */ nowFromDate(temporal, false);
const withoutProcessZone = temporal && /* @__PURE__ */ nowFromDate(temporal, true);

/**
 * Runs a function while `Temporal.Now` reads `Date.now()`.
 *
 * @param requiresTimeZone - Whether a function of `Temporal.Now` throws instead of using the time zone of the process.
 */
export function withTemporalFollowingDate<A, T>(run: (argument: A) => T, argument: A, requiresTimeZone = false): T {
  if (temporal === undefined) return run(argument);

  const outer = temporal.Now;
  temporal.Now = requiresTimeZone ? withoutProcessZone! : withProcessZone!;
  try {
    return run(argument);
  } finally {
    temporal.Now = outer;
  }
}

function refuseProcessZone(): never {
  // This text becomes a result, so it must not change within a format level.
  throw new TypeError(
    "A command cannot use the time zone of its process, because members can have different ones. Pass a time zone, as in Temporal.Now.plainDateISO('UTC'), or use Temporal.Now.instant(). Deploy that correction as a new version of the command.",
  );
}

function nowFromDate({ Now, Instant }: TemporalGlobal, requiresTimeZone: boolean): TemporalGlobal['Now'] {
  const timeZoneId = () => (requiresTimeZone ? refuseProcessZone() : Now.timeZoneId());
  const instant = () => Instant.fromEpochMilliseconds(Math.floor(Date.now()));
  const zoned = (zone: unknown = timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return Object.assign(Object.create(Now), {
    timeZoneId,
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone: unknown) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone: unknown) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone: unknown) => zoned(zone).toPlainTime(),
  });
}
