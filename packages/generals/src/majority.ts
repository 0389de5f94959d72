/** Returns the strict majority value, or `otherwise`. */
export function majority<V>(votes: readonly V[], otherwise: V): V {
  for (const [value, count] of tally(votes)) if (2 * count > votes.length) return value;
  return otherwise;
}

/** How often each value occurs. */
export function tally<V>(votes: readonly V[]): Map<V, number> {
  const counts = new Map<V, number>();
  for (const vote of votes) counts.set(vote, (counts.get(vote) ?? 0) + 1);
  return counts;
}
