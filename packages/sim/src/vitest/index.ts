/**
 * A Vitest matcher for simulation results. Its failure message explains how to reproduce the run.
 *
 *     expect.extend(simMatchers);
 *     test('holds', () => expect(simulateSeeds(system, { seeds: 50 })).toHoldUp());
 */
export { type HoldUpMatchers, type HoldUpVerdict, simMatchers } from './matchers.js';
