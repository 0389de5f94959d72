/**
 * The part of a museum that is visited in this run: all of it, or with `DSYS_SHARE=3/8` the third, the eleventh and so on, and
 * one at least. So each run of CI can afford some, and over the commits all have their turn.
 */
export function shareOf<T>(mutants: readonly T[], share: string = process.env['DSYS_SHARE'] ?? '1/1'): readonly T[] {
  const [part, parts] = share.split('/').map(Number) as [number, number];
  if (!(Number.isInteger(part) && Number.isInteger(parts) && part >= 1 && part <= parts))
    throw new RangeError(`DSYS_SHARE must be such as 3/8, got ${share}`);
  const mine = mutants.filter((_, i) => i % parts === part - 1);
  return mine.length > 0 ? mine : mutants.slice(0, 1);
}
