/** A value of each Temporal class, and those that `toString()` and `from()` would not restore. The texts are frozen. */
export const NO_TEMPORAL = 'this build of Node.js has no Temporal';

export const temporalSamples = (): [value: object, text: string][] => [
  [new Temporal.Instant(-1_000_000_001n), '-1000000001'],
  [Temporal.ZonedDateTime.from('2030-10-27T02:30+01:00[Europe/Berlin]'), '1919295000000000000 Europe/Berlin iso8601'],
  [new Temporal.ZonedDateTime(1n, '+05:30', 'japanese'), '1 +05:30 japanese'],
  [Temporal.PlainDate.from('2030-01-31'), '2030 1 31 iso8601'],
  [new Temporal.PlainDate(-271_821, 4, 19, 'gregory'), '-271821 4 19 gregory'],
  [Temporal.PlainTime.from('01:02:03.004005006'), '1 2 3 4 5 6'],
  [Temporal.PlainDateTime.from('2030-01-31T01:02:03.004005006[u-ca=hebrew]'), '2030 1 31 1 2 3 4 5 6 hebrew'],
  [Temporal.PlainYearMonth.from('2030-02'), '2030 2 iso8601 1'],
  [new Temporal.PlainYearMonth(2030, 2, 'iso8601', 15), '2030 2 iso8601 15'],
  [Temporal.PlainMonthDay.from('02-29'), '2 29 iso8601 1972'],
  [new Temporal.PlainMonthDay(2, 3, 'hebrew', 2001), '2 3 hebrew 2001'],
  [new Temporal.Duration(1, 2, 3, 4, 5, 6, 7, 1_500, 9, 10), '1 2 3 4 5 6 7 1500 9 10'],
  [Temporal.Duration.from({ nanoseconds: -(2 ** 70) }), '0 0 0 0 0 0 0 0 0 -1.1805916207174113e+21'],
];

export const temporalValues = (): object[] => temporalSamples().map(([value]) => value);

/** Describes a value with all of its parts, and without the codec. */
export const described = (value): string =>
  `${value[Symbol.toStringTag]} ${value.toString({ calendarName: 'always' })} ${value.milliseconds}`;
