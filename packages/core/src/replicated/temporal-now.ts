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
const followingDate = temporal && /* @__PURE__ */ nowFromDate(temporal);

/** Runs a function while `Temporal.Now` reads `Date.now()`. */
export function withTemporalFollowingDate<A, T>(run: (argument: A) => T, argument: A): T {
  if (temporal === undefined) return run(argument);

  const outer = temporal.Now;
  temporal.Now = followingDate!;
  try {
    return run(argument);
  } finally {
    temporal.Now = outer;
  }
}

function nowFromDate({ Now, Instant }: TemporalGlobal): TemporalGlobal['Now'] {
  const instant = () => Instant.fromEpochMilliseconds(Math.floor(Date.now()));
  const zoned = (zone: unknown = Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return Object.assign(Object.create(Now), {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone: unknown) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone: unknown) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone: unknown) => zoned(zone).toPlainTime(),
  });
}
