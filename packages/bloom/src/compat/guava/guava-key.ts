import { outOfRange } from '@dsys/codec';

/**
 * Encodes a value like Guava's `integerFunnel` (4 bytes) or `unencodedCharsFunnel` (UTF-16). Without it, integers are
 * encoded as 8 bytes and strings as UTF-8.
 *
 * @example
 * ```ts
 * import { GuavaBloomFilter, guavaKey } from '@dsys/bloom/guava';
 *
 * const filter = GuavaBloomFilter.create({ expectedInsertions: 1000 });
 * filter.add(guavaKey('integerFunnel', 42));
 * console.log(filter.has(guavaKey('integerFunnel', 42))); // → true
 * ```
 */
export function guavaKey(funnel: 'integerFunnel', value: number): Uint8Array;
export function guavaKey(funnel: 'unencodedCharsFunnel', value: string): Uint8Array;
export function guavaKey(funnel: 'integerFunnel' | 'unencodedCharsFunnel', value: number | string): Uint8Array {
  if (funnel === 'integerFunnel') {
    if (((value as number) | 0) !== value) throw outOfRange('value', '-2^31..2^31-1', value);
    const bytes = new Uint8Array(4);
    new DataView(bytes.buffer).setInt32(0, value, true);
    return bytes;
  }

  if (funnel !== 'unencodedCharsFunnel') throw outOfRange('funnel', 'integerFunnel or unencodedCharsFunnel', funnel);

  const text = value as string;
  const bytes = new Uint8Array(2 * text.length);
  const view = new DataView(bytes.buffer);
  for (let i = 0; i < text.length; i++) view.setUint16(2 * i, text.charCodeAt(i), true);
  return bytes;
}
