/** Formats the parts of an explanation. */
import type { Transaction } from './types.ts';

const MAX_CHARACTERS = 60;
const MAX_ELEMENTS = 6;

export const label = ({ id }: Transaction): string => `T${id}`;

/** Formats a key or an element as JSON, so that `1` and `"1"` differ and a line break stays on the line. */
export function quote(value: string | number): string {
  const isLong = typeof value === 'string' && value.length > MAX_CHARACTERS;
  return JSON.stringify(isLong ? `${value.slice(0, MAX_CHARACTERS)}…` : value);
}

/** Returns `T3 read key "x" as [1, 2]`. A long list is shortened to its end. */
export function readText(
  key: string | number,
  { transaction, list }: { readonly transaction: Transaction; readonly list: readonly (string | number)[] },
): string {
  const shown = list.slice(-MAX_ELEMENTS).map(quote).join(', ');
  return `${label(transaction)} read key ${quote(key)} as [${list.length > MAX_ELEMENTS ? '…, ' : ''}${shown}]`;
}
