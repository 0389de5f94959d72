/**
 * The run-time switch that instrumented sources call. It applies the active mutant, and records every mutant that would
 * have changed a value. A test in which a mutant changes no value cannot detect that mutant.
 */
export const NO_MUTANT = -1;

let active = NO_MUTANT;
let hits = 0;
let maxHits = Infinity;
let infected = new Uint8Array(0);

/** Starts a test run. After `limit` evaluations, every further one throws, which ends an infinite loop. */
export function activate(mutant: number, mutantCount: number, limit: number): void {
  active = mutant;
  hits = 0;
  maxHits = limit;
  infected = new Uint8Array(mutantCount);
}

/** Ends a test run. Returns the number of evaluations, and the mutants that would have changed a value. */
export function deactivate(): { hits: number; infected: Uint8Array } {
  const result = { hits, infected };
  activate(NO_MUTANT, 0, Infinity);
  return result;
}

export function isActive(mutant: number, differs = true): boolean {
  if (++hits > maxHits) throw new Error('the mutant causes an infinite loop');
  if (!differs) return false;
  infected[mutant] = 1;
  return mutant === active;
}

export const force = (mutant: number, neutral: boolean, value: unknown): unknown =>
  isActive(mutant, Boolean(value) !== neutral) ? neutral : value;
export const negate = (mutant: number, value: boolean): boolean => isActive(mutant) !== value;
export const replace = (mutant: number, value: number, other: number): number =>
  isActive(mutant, value !== other) ? other : value;
export const less = (mutant: number, a: number, b: number): boolean => isActive(mutant, a === b) || a < b;
export const greater = (mutant: number, a: number, b: number): boolean => isActive(mutant, a === b) || a > b;
export const atMost = (mutant: number, a: number, b: number): boolean => !isActive(mutant, a === b) && a <= b;
export const atLeast = (mutant: number, a: number, b: number): boolean => !isActive(mutant, a === b) && a >= b;
