import type { Ballot } from '@dsys/paxos';
import { showText } from '../../shared/key.ts';
import { byteSize, count } from '../../shared/table.ts';

const UTF8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Formats a value as text if possible, or else as leading bytes in hexadecimal. Adds the size if the value is
 * truncated.
 */
export function shownValue(value: Uint8Array, maxLength = 60): string {
  if (value.length === 0) return 'the empty value';
  try {
    const text = UTF8.decode(value);
    return `“${showText(text, maxLength)}”${text.length > maxLength ? ` (${byteSize(value.length)})` : ''}`;
  } catch {
    const digits = value.subarray(0, 16).toHex();
    return `0x${digits}${value.length > 16 ? `… (${byteSize(value.length)})` : ''}`;
  }
}

/** Formats a ballot. */
export function shownBallot({ round, id }: Ballot): string {
  return round === 0 ? 'the fast round' : `${count(round)} of ${showText(id)}`;
}
