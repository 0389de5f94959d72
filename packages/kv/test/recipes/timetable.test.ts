/** The ticks of cron expressions. In 2027, Berlin skips 02:00 to 03:00 on 28 March, and repeats it on 31 October. */
import { Cron } from 'croner';
import { expect, test, vi } from 'vitest';
import { cronTimetable } from '../../src/recipes/jobs/cron.ts';

test.each([
  ['a fixed time follows the offset', '0 3 * * *', 'Europe/Berlin', '03-27T02:00 03-28T01:00 03-29T01:00'],
  ['a fixed time follows the offset', '0 3 * * *', 'Europe/Berlin', '10-30T01:00 10-31T02:00 11-01T02:00'],
  ['a skipped time runs after the gap', '30 2 * * *', 'Europe/Berlin', '03-27T01:30 03-28T01:00 03-29T00:30'],
  ['a skipped time runs after the gap', '30 2,14 * * *', 'Europe/Berlin', '03-27T13:30 03-28T01:00 03-28T12:30'],
  ['a skipped time runs after the gap', '0 0 * * *', 'America/Santiago', '09-04T04:00 09-05T04:00 09-06T03:00'],
  ['a repeated time runs once', '30 2 * * *', 'Europe/Berlin', '10-30T00:30 10-31T00:30 11-01T01:30'],
  ['a repeated time runs once', '30 2,14 * * *', 'Europe/Berlin', '10-30T12:30 10-31T00:30 10-31T13:30'],
  ['a wildcard keeps its pace', '30 * * * *', 'Europe/Berlin', '03-28T00:30 03-28T01:30 03-28T02:30'],
  ['a wildcard keeps its pace', '30 * * * *', 'Europe/Berlin', '10-30T23:30 10-31T00:30 10-31T01:30 10-31T02:30'],
  ['a sixth field has seconds', '*/20 * * * * *', 'UTC', '01-01T00:00:20 01-01T00:00:40 01-01T00:01:00'],
  ['L is the last day', '0 0 L * *', 'UTC', '01-31T00:00 02-28T00:00 03-31T00:00'],
  ['short months are skipped', '0 0 31 * *', 'UTC', '01-31T00:00 03-31T00:00 05-31T00:00'],
  ['a nickname works', '@monthly', 'Asia/Kolkata', '01-31T18:30 02-28T18:30'],
])('%s: %s in %s is due at %s UTC', (_, expression, timeZone, times) => {
  const { next, latest } = cronTimetable(expression, timeZone);
  const ticks = times.split(' ').map((time) => Date.parse(`2027-${time}Z`));
  for (const [i, toMs] of ticks.slice(1).entries()) {
    const fromMs = ticks[i]!;
    const between = [fromMs, fromMs + 1, fromMs + 2_700_000, fromMs + 3_600_000, (fromMs + toMs) / 2, toMs - 1];
    for (const atMs of between.filter((ms) => ms < toMs)) expect([latest(atMs), next(atMs)]).toEqual([fromMs, toMs]);
  }
});

test('spacing does not make an expression a different schedule', () => {
  expect(cronTimetable(' 0  3 * * *\r\n', 'UTC').description).toBe('0 3 * * * (UTC)');
});

test('jobs with the same expression compute a tick once', () => {
  cronTimetable('7 * * * *', 'UTC');
  const spies = [vi.spyOn(Cron.prototype, 'nextRun'), vi.spyOn(Cron.prototype, 'previousRuns')];
  for (let i = 0; i < 100; i++) {
    const { next, latest } = cronTimetable('7 * * * *', 'UTC');
    expect([next(i * 1_000), next(420_000), latest(420_000 + i)]).toEqual([420_000, 4_020_000, 420_000]);
  }
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual([2, 1]);
  vi.restoreAllMocks();
});

// 1 January 2027 is a Friday.
test.each([
  ['0 12 * * ? *', '0 12 * * *', '2027-01-01T12:00'],
  [' cron(0 18 ? * 2-5 *)\n', '0 18 * * MON-THU', '2027-01-04T18:00'],
  ['5/15 * ? * 1,2 *', '5-59/15 * * * SUN,MON', '2027-01-03T00:05'],
  ['0 0 ? * 3#2 *', '0 0 * * TUE#2', '2027-01-12T00:00'],
  ['0 0 ? * 6L *', '0 0 * * FRI#L', '2027-01-29T00:00'],
  ['0 8 L * ? 2028', '0 0 8 L * * 2028', '2028-01-31T08:00'],
])("EventBridge's %j is refused in favour of %s", (given, suggested, first) => {
  expect(() => cronTimetable(given, 'UTC')).toThrow(`written as "${suggested}"`);
  expect(cronTimetable(suggested, 'UTC').next(Date.parse('2027-01-01'))).toBe(Date.parse(`${first}Z`));
});

test.each(['0 12 * * ?', '0 0 12 * * ?', '0 0 12 ? * *'])('%s, with ? as a day, is due at noon', (expression) => {
  expect(cronTimetable(expression, 'UTC').next(0)).toBe(12 * 3_600_000);
});
