/**
 * Selects the mutants for this run, at least one. By default, these are all mutants. `DSYS_SHARE=3/8` selects the
 * third, the eleventh and so on, so that successive CI runs cover all of them.
 */
export function shareOf<T>(mutants: readonly T[], share: string = process.env['DSYS_SHARE'] ?? '1/1'): readonly T[] {
  const [part, parts] = share.split('/').map(Number) as [number, number];
  if (!(Number.isInteger(part) && Number.isInteger(parts) && part >= 1 && part <= parts)) {
    throw new RangeError(`DSYS_SHARE must be such as 3/8, got ${share}`);
  }
  const ownShare = mutants.filter((_, i) => i % parts === part - 1);
  return ownShare.length > 0 ? ownShare : mutants.slice(0, 1);
}
