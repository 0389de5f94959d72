import type { Violation } from '@dsys/core';
import type {} from 'vitest';
import { toTestSource } from '../batch/ready-test.ts';
import { isUnchecked } from '../batch/seed-report.ts';
import type { SeedFailure, SeedsResult } from '../batch/simulate-seeds.ts';
import { summaryLines } from '../batch/summary.ts';
import { UncheckedCalls } from '../checking/mistakes.ts';
import { describeInvariant, STALLED } from '../checking/violation.ts';
import type { SimulationResult } from '../simulation-result.ts';

/** The matcher that {@link simMatchers} adds to `expect`. */
export interface SimMatchers<R> {
  /**
   * For a batch, asserts that all seeds ran, no invariant was violated, at least one seed was conclusive, and every
   * coverage assertion was hit. The failure message contains the seed, the call that reproduces it, and a regression test.
   *
   * For a single result, asserts that no invariant was violated and the recovery phase completed.
   *
   * Both fail if a history was recorded, but neither a judge nor an invariant checked it.
   */
  toPassSimulation(): R;
}

declare module 'vitest' {
  // The type parameters are left out, because they differ between versions of vitest.
  interface Matchers extends SimMatchers<void> {}
}

/** A matcher's result. */
export interface MatcherResult {
  readonly pass: boolean;
  /** Returns the failure message, also for a negated assertion. */
  readonly message: () => string;
}

/** The matchers to pass to `expect.extend`. */
export const simMatchers: {
  /** Implements `toPassSimulation`. Throws `TypeError` if the value is neither a batch nor a simulation result. */
  readonly toPassSimulation: (received: unknown) => MatcherResult;
} = {
  toPassSimulation: match,
};

function match(received: unknown): MatcherResult {
  if (isBatch(received)) return batchHolds(received);
  if (isSimulation(received)) return simulationHolds(received);
  throw new TypeError('toPassSimulation expects the result of simulate or simulateSeeds');
}

const violated = (seed: number, { invariant, detail }: Violation): string =>
  `Seed ${seed} violates the invariant "${describeInvariant(invariant)}"\n  ${detail}`;

function batchHolds({ totals, failure }: SeedsResult): MatcherResult {
  if (failure === null) return { pass: totals.outcome === 'held', message: () => summaryLines(totals).join('\n') };

  const { seed, violation, again } = failure;

  const message = () =>
    [
      violated(seed, violation),
      `To reproduce: ${again}`,
      '',
      ...regressionTestLines(failure),
      ...summaryLines(totals),
    ].join('\n');

  return { pass: false, message };
}

function regressionTestLines({ again, run, whole, options }: SeedFailure): string[] {
  const isService = again.startsWith('await ');
  const source = toTestSource(run, { from: './system.js', isService, simulation: options });
  if (whole === null && run.violation?.invariant === STALLED) {
    return [
      'Shrunk to the faults that the stall needs:',
      `  ${run.violation.detail}`,
      '',
      'The seed as a test:',
      '',
      source,
    ];
  }

  const shrinking = whole === null ? `Shrunk to ${run.actions.length} actions` : `Not shrunk: ${whole}`;

  // A service's test simulates the seed again, so it does not need a shrunk run.
  if (isService) return [`${shrinking}. The seed as a test:`, '', source];
  return whole === null ? [`${shrinking}, as a test:`, '', source] : [`${shrinking}.`, ''];
}

function simulationHolds(result: SimulationResult): MatcherResult {
  const problem = problemOf(result);
  return { pass: problem === null, message: () => problem ?? `Seed ${result.seed} violates no invariant.` };
}

function problemOf(result: SimulationResult): string | null {
  const { seed, violation, end } = result;
  if (violation !== null) {
    return `${violated(seed, violation)}\nTo shrink the run: shrink(system, simulate(system, { seed: ${seed}, record: true, … })).`;
  }
  if (end !== 'peace') return `Seed ${seed} reached maxEvents before the recovery phase ended.`;
  if (isUnchecked(result)) {
    return `In seed ${seed}, no answer was checked. Add an invariant, or run a batch with { from: ${seed}, seeds: 1, judge }.`;
  }

  const uncheckedCalls = new UncheckedCalls();
  uncheckedCalls.add(result);
  const problem = uncheckedCalls.problem();
  if (problem !== null) return `In seed ${seed}, ${problem}.`;
  if (uncheckedCalls.isEveryCall) return `In seed ${seed}, no call succeeded, so no answer was checked.`;
  return null;
}

const isBatch = (value: unknown): value is SeedsResult =>
  typeof value === 'object' && value !== null && 'totals' in value && 'failure' in value;

const isSimulation = (value: unknown): value is SimulationResult =>
  typeof value === 'object' && value !== null && 'violation' in value && 'end' in value && 'seed' in value;
