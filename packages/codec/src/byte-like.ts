import { wrongType } from './bad-option.ts';
import { isUint8Array } from './realms.ts';

const isByte = (value: number): boolean => typeof value === 'number' && (value & 0xff) === value;

/**
 * Returns whether copying a value into a `Uint8Array` keeps its content. That holds for arrays of bytes, although the
 * types do not allow them. Text would turn into zeros, and wider elements would lose their upper bytes.
 *
 * @internal
 */
export const isByteLike = (value: unknown): boolean =>
  isUint8Array(value) ||
  (Array.isArray(value)
    ? value.every(isByte)
    : ArrayBuffer.isView(value) && (value as Int8Array).BYTES_PER_ELEMENT === 1);

/** @internal Throws a `TypeError` unless the value passes {@link isByteLike}. */
export function checkBytes(what: string, value: Uint8Array): void {
  if (!isByteLike(value)) throw wrongType(what, 'a Uint8Array', value);
}
