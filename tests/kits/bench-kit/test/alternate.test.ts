import { expect, onTestFinished, test, vi } from 'vitest';
import { alternate } from '../src/alternate.ts';
import { ratioSpread, spread } from '../src/numbers.ts';

test('the sides take turns, warm-up rounds are dropped, and no process receives a signal', async () => {
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  onTestFinished(() => kill.mockRestore());
  const steps: string[] = [];
  const sides = Object.entries({ a: [process.pid], b: [] }).map(([name, pids]) => ({
    pids,
    async run(round: number) {
      steps.push(`${name}${round}`);
      return { round };
    },
  }));

  const results = await alternate(sides, { rounds: 2, drainMs: 0 });

  expect(steps.join(' ')).toBe('a-1 b-1 a0 b0 a1 b1');
  expect(results).toMatchObject(sides.map(() => [{ round: 0 }, { round: 1 }]));
  expect(kill).not.toHaveBeenCalled();
});

/** Runs two sides. The second elects a leader during one round of the side `during`. */
function withElection(during: number, inRound: number, warmup: number) {
  let term = 1;
  const sides = [0, 1].map((side) => ({
    pids: [],
    leadership: () => (side === 1 ? term : 1),
    async run(round: number) {
      if (side === during && round === inRound) term++;
      return {};
    },
  }));
  return alternate(sides, { rounds: 2, warmup });
}

test.each([
  ['in its own round', 1, 1, 1],
  ['while it is idle, just after its warm-up', 0, 0, 1],
  ['in its first round, without a warm-up', 1, 0, 0],
])('a round fails if the side elects a leader %s', async (_, during, round, warmup) => {
  await expect(withElection(during, round, warmup)).rejects.toThrow(
    `leader of side 2 changed by the end of round ${round + 1}, from 1 to 2`,
  );
});

test('an election during the warm-up fails no round', async () => {
  expect((await withElection(1, -1, 2)).flat()).toHaveLength(4);
});

test('a spread shows the median and the range, and ratios are taken per round', () => {
  expect([spread([1_234, 2, 30]), spread([null])]).toEqual(['30 (2 to 1230)', 'unknown']);
  expect(ratioSpread([2, 30, 400], [1, 10, 100])).toBe('3 x (2 to 4)');
});
