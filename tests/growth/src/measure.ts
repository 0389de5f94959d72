/** Measures a row in processor time, which depends little on other programs. */
import { median } from '@dsys/bench-kit';
import type { Row, SetUp, Subject } from './row.ts';
import { VirtualClock } from './virtual-clock.ts';

const MAX_FACTOR = { flat: 3, linear: 30 } as const;
/** An odd number, for the median. It discards the rounds in which the compiler or the garbage collector was busy. */
const ROUNDS = 7;
const MIN_ROUND_US = 40_000;

export interface Result {
  /** The cost at 10 n divided by that at n, or the cost divided by that of the simpler call. */
  readonly factor: number;
  readonly maxFactor: number;
}

interface Side {
  readonly subject: Subject;
  readonly clock: VirtualClock;
}

function processorUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

export async function measureRow({ n, setUp, expected }: Row, nowUs: () => number = processorUs): Promise<Result> {
  const isGrowth = typeof expected === 'string';
  const base = await open(isGrowth ? setUp : expected.setUp, n);
  const measured = await open(setUp, isGrowth ? 10 * n : n);

  // The sides alternate, so that a change in the machine's speed affects both.
  const factors: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const baseUs = await usPerRun(base, nowUs);
    factors.push((await usPerRun(measured, nowUs)) / baseUs);
  }

  for (const { subject, clock } of [base, measured]) await clock.during(subject.close?.());
  return { factor: median(factors), maxFactor: isGrowth ? MAX_FACTOR[expected] : expected.atMost };
}

async function open(setUp: SetUp, n: number): Promise<Side> {
  const clock = new VirtualClock();
  return { subject: await clock.during(setUp(n, clock)), clock };
}

function usPerRun({ subject, clock }: Side, nowUs: () => number): Promise<number> {
  async function round(): Promise<number> {
    const startUs = nowUs();
    let runs = 0;
    for (; nowUs() - startUs < MIN_ROUND_US; runs++) await subject.run();
    return (nowUs() - startUs) / runs;
  }
  return clock.during(round());
}
