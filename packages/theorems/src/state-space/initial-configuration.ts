import type { TransitionSystem } from '@dsys/check';

/**
 * Returns the initial configuration at index `from`, or null. States with the same `text` count as one configuration.
 */
export function initialOf<S>(
  system: TransitionSystem<S>,
  from: number,
  text: (state: S) => string,
): { readonly state: S } | null {
  const met = new Map<string, S>();
  for (const state of system.initial()) if (!met.has(text(state))) met.set(text(state), state);
  return Number.isInteger(from) && from >= 0 && from < met.size ? { state: [...met.values()][from] as S } : null;
}
