/** The commander in OM(m) and SM(m). */
export const COMMANDER = 0;

/**
 * Returns the relay paths with `length` distinct generals that start at the commander, end at `from` and exclude `to`.
 */
export function pathsTo(length: number, from: number, to: number, nodes: number): number[][] {
  // The commander sends only in round 1, and receives nothing.
  if (from === to || to === COMMANDER || (length === 1) !== (from === COMMANDER)) return [];
  if (length === 1) return [[COMMANDER]];
  let paths = [[COMMANDER]];
  for (let i = 2; i < length; i++) {
    paths = paths.flatMap((path) => generalsOutside([...path, from, to], nodes).map((next) => [...path, next]));
  }
  return paths.map((path) => [...path, from]);
}

export function generalsOutside(path: readonly number[], nodes: number): number[] {
  return Array.from({ length: nodes }, (_, general) => general).filter((general) => !path.includes(general));
}
