import { expect, test } from 'vitest';
import { attempts, SETTINGS, searchStates, wins } from './cap-search.ts';

test.each(SETTINGS)(
  'with R = $r and W = $w, no run of up to four clicks reaches the impossible goal of CAP',
  (setting) => {
    expect(attempts(4).filter((steps) => wins(setting, steps))).toEqual([]);
  },
);

test.each(SETTINGS)('with R = $r and W = $w, no reachable state satisfies the impossible goal of CAP', (setting) => {
  const { attemptCount, winners } = searchStates(setting);
  expect(winners).toEqual([]);
  // With W = 3, every write during a partition fails, which ends the run before its read.
  if (setting.w < 3) expect(attemptCount).toBeGreaterThan(0);
});
