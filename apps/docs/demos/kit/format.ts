/** Numbers and lists in sentences. */

export const number = (value: number): string => value.toLocaleString('en');

const PLURAL_RULES = new Intl.PluralRules('en');

/** The form of a noun or verb that agrees with `count`: `plural(2, 'word')`, `plural(1, 'is', 'are')`. */
export const plural = (count: number, one: string, other = `${one}s`): string =>
  PLURAL_RULES.select(count) === 'one' ? one : other;

/** A count and its noun: `1 word`, `2,000 words`, `2 hashes`. */
export const counted = (count: number, one: string, other?: string): string =>
  `${number(count)} ${plural(count, one, other)}`;

/** Like `toFixed`, but a value that would round to zero keeps one significant digit: `12.3`, `0.0`, `0.04`. */
export function fixed(value: number, decimals: number): string {
  const text = value.toFixed(decimals);
  return value !== 0 && Number(text) === 0 ? value.toPrecision(1) : text;
}

/** A share with three significant digits: `12.3 %`, `1.04 %`, `0.0012 %`, `3.14e-12 %`. */
export function percent(share: number): string {
  const value = share * 100;
  if (value === 0) return '0 %';
  const digits = Math.max(0, 2 - Math.floor(Math.log10(Math.abs(value))));
  if (digits > 8) return `${value.toExponential(2)} %`;
  return `${value.toFixed(digits)} %`.replace(/(\.\d*?)0+ %$/, '$1 %').replace('. %', ' %');
}

/** `12 kB`, `1.32 MB`, in thousands. */
export function bytes(count: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB'];
  let value = count;
  let unit = 0;
  while (value >= 999.5 && unit < 3) {
    value /= 1000;
    unit++;
  }
  return unit === 0 ? counted(count, 'byte') : `${Number(value.toPrecision(3))} ${units[unit]}`;
}

/** A key for a sentence or a label. A long one keeps both ends, because keys often share a prefix. */
export const abridged = (key: string): string => key.replace(/^(.{24}).{8,}(.{16})$/su, '$1…$2');

/** `“a”, “b” and “c”`; after `max` of them, how many more. */
export function quoted(words: readonly string[], max = 4): string {
  const names = words.slice(0, max).map((word) => `“${abridged(word)}”`);
  if (words.length > max) names.push(`${words.length - max} more`);
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
