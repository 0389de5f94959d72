import { expect, test } from 'vitest';
import { measure } from '../src/measure.ts';
import { median, quantile } from '../src/numbers.ts';
import { generationOf } from '../src/processor.ts';

/** A clock that only the contenders move: `takes(2)` is a run of two seconds. */
function handClock() {
  let now = 0;
  return { read: () => now, takes: (seconds: number) => () => void (now += seconds) };
}

test('contenders run in turn, and every round has a run of each', async () => {
  const order: string[] = [];
  await measure({
    title: 't',
    unit: 'runs',
    operations: 1,
    rounds: 2,
    warmup: 1,
    contenders: ['a', 'b'].map((name) => ({ name, run: (round: number) => order.push(`${name}${round}`) })),
  });
  expect(order).toEqual(['a0', 'b0', 'a1', 'b1', 'a2', 'b2']);
});

test("rates account for a contender's own operation count", async () => {
  const clock = handClock();
  const measured = await measure(
    {
      title: 't',
      unit: 'loops',
      operations: 2_000,
      contenders: [
        { name: 'all', run: clock.takes(10) },
        { name: 'tenth', run: clock.takes(1), operations: 200 },
      ],
      baseline: 'tenth',
    },
    clock.read,
  );
  expect(measured.figures.map((f) => f.perSecond)).toEqual([200, 200]);
  expect(measured.figures[0]!.ratio).toBe(1);
});

test('the ratio is the median of per-round ratios, so machine slowdown cancels out', async () => {
  const clock = handClock();
  const measured = await measure(
    {
      title: 't',
      unit: 'loops',
      operations: 1,
      rounds: 3,
      warmup: 0,
      contenders: [
        { name: 'ours', run: (round) => clock.takes(1 + 10 * round)() },
        { name: 'theirs', run: (round) => clock.takes(3 * (1 + 10 * round))() },
      ],
      baseline: 'theirs',
      atLeast: 3.5,
    },
    clock.read,
  );
  expect(measured.figures[0]!.ratio).toBeCloseTo(3, 9);
  expect(measured.target).toEqual({ atLeast: 3.5, reached: false });
});

test('a ratio comes with the range of its rounds', async () => {
  const clock = handClock();
  const contenders = [
    { name: 'ours', run: clock.takes(2) },
    { name: 'theirs', run: (round) => clock.takes([8, 1, 4][round])() },
  ];
  const comparison = { title: 't', unit: 'loops', operations: 1, rounds: 3, warmup: 0, contenders, baseline: 'theirs' };
  const { figures } = await measure(comparison, clock.read);
  expect(figures[0]).toMatchObject({ ratio: 2, ratioRange: [0.5, 4] });
});

test('in long rounds, a periodic pause lowers the rate and does not widen the range', async () => {
  const clock = handClock();
  const contenders = [
    { name: 'pauses', run: (turn: number) => clock.takes(turn % 4 === 0 ? 5 : 1)() },
    { name: 'steady', run: clock.takes(1) },
  ];
  const comparison = { title: 't', unit: 'loops', operations: 10, warmup: 0, contenders, baseline: 'steady' };
  const short = await measure(comparison, clock.read);
  expect(short.figures[0]).toMatchObject({ perSecond: 10, ratioRange: [0.2, 1] });
  const long = await measure({ ...comparison, minRoundSeconds: 12 }, clock.read);
  expect(long.figures[0]).toMatchObject({ perSecond: 5, ratioRange: [0.5, 0.5] });
});

test('asynchronous setup completes before the run is timed', async () => {
  const clock = handClock();
  const takesLater = (seconds: number) => () => Promise.resolve().then(clock.takes(seconds));
  const contenders = [{ name: 'a', prepare: takesLater(9), run: takesLater(1) }];
  const { figures } = await measure({ title: 't', unit: 'runs', operations: 1, contenders }, clock.read);
  expect(figures[0]!.perSecond).toBe(1);
});

test("cores are unknown if another process's processor time cannot be read", async () => {
  const contenders = [{ name: 'a', run: () => 0 }];
  const { figures } = await measure({ title: 't', unit: 'runs', operations: 1, contenders, pids: [-1] });
  expect(figures[0]!.cores).toBeNull();
});

test('the fastest npm peer is reported regardless of the baseline', async () => {
  const clock = handClock();
  const contenders = [
    { name: 'ours', run: clock.takes(1) },
    { name: 'npm slow', run: clock.takes(8) },
    { name: 'npm fast', run: clock.takes(2) },
  ];
  const comparison = { title: 't', unit: 'loops', operations: 1, contenders, baseline: 'npm slow' };
  const measured = await measure(comparison, clock.read);
  expect(measured.figures[0]!.ratio).toBe(8);
  expect(measured.fastestPeer).toEqual({ name: 'npm fast', ratio: 2 });
});

test('after the time limit, one round is measured and no other starts', async () => {
  let runs = 0;
  const contenders = [{ name: 'a', run: () => ++runs }];
  await measure({ title: 't', unit: 'runs', operations: 1, warmup: 1, mostSeconds: -1, contenders });
  expect(runs).toBe(2);
});

test('a CPU that reports only its brand is identified by family and model', () => {
  const epyc = (family: number, model: number): string =>
    `vendor_id\t: AuthenticAMD\ncpu family\t: ${family}\nmodel\t\t: ${model}\nmodel name\t: AMD EPYC\n`;
  expect([epyc(23, 1), epyc(25, 1), epyc(25, 17), epyc(99, 3)].map(generationOf)).toEqual([
    'Zen 1',
    'Zen 3',
    'Zen 4',
    'family 99, model 3',
  ]);
});

test('an unknown baseline and duplicate contender names are rejected', async () => {
  const one = { name: 'a', run: () => 0 };
  const base = { title: 't', unit: 'u', operations: 1, rounds: 1, warmup: 0 };
  await expect(measure({ ...base, contenders: [one], baseline: 'b' })).rejects.toThrow('no contender is named "b"');
  await expect(measure({ ...base, contenders: [one, one] })).rejects.toThrow('same name');
});

test('median and quantile interpolate between ranks', () => {
  expect(median([3, 1, 2])).toBe(2);
  expect(median([4, 1, 2, 3])).toBe(2.5);
  expect(quantile([0, 10], 0.25)).toBe(2.5);
});
