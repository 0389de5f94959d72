/**
 * A Vitest matcher for simulation results. Its failure message explains how to reproduce the run.
 *
 *     expect.extend(simMatchers);
 *     test('holds', () => expect(simulateSeeds(system, { seeds: 50 })).toPassSimulation());
 */
export { type MatcherResult, type SimMatchers, simMatchers } from './matchers.ts';
