/** Runs seeds, and reports how to reproduce the first failure. */
import type { ProtocolTypes } from '@dsys/core';
import { type SimulateOptions, type SimulationResult, type System, simulate } from '../src/index.ts';

/** Throws at the first violation, with the line that replays it. */
export function allHold<V extends ProtocolTypes>(
  system: System<V>,
  options: Omit<SimulateOptions, 'seed'>,
  seeds: Iterable<number>,
): SimulationResult[] {
  const results: SimulationResult[] = [];
  for (const seed of seeds) {
    const result = simulate(system, { ...options, seed });
    if (result.violation !== null)
      throw new Error(
        `${result.violation.invariant}: ${result.violation.detail}\nAgain: simulate(${system.name}, ${JSON.stringify({ ...options, seed })})`,
      );
    results.push(result);
  }
  return results;
}

/** Returns the seeds `from..to`, inclusive. If DSYS_SEED is set, returns only that seed. */
export function* seeds(from: number, to: number): Generator<number> {
  const one = process.env['DSYS_SEED'];
  if (one !== undefined) yield Number(one);
  else for (let seed = from; seed <= to; seed++) yield seed;
}
