/**
 * Bounds the registered types in the arguments of one call. A few bytes can describe a large structure, and every member
 * decodes a logged call again at each replay, so a call is decoded with these limits before it is proposed.
 */
import type { RegisteredType, RegisteredTypes } from './value-format.ts';

/**
 * Returns types for decoding one call, whose `fromBytes` throws once `maxArgumentBytes` is used up.
 *
 * @param sizes - Receives the size at which each decoded value was counted.
 */
export const withArgumentLimits = (types: RegisteredTypes, sizes?: Map<object, number>): RegisteredTypes =>
  types.map((type) => {
    let usedBytes = 0;
    return {
      ...type,
      fromBytes(bytes) {
        checkLimit(type, usedBytes + bytes.length);
        const value: { readonly memoryBytes?: unknown } = type.fromBytes(bytes);
        const size = Math.max(1, bytes.length, Number(value.memoryBytes) || 0);
        usedBytes += size;
        checkLimit(type, usedBytes);
        sizes?.set(value, size);
        return value;
      },
    };
  });

function checkLimit({ name, maxArgumentBytes }: RegisteredType, bytes: number): void {
  if (maxArgumentBytes === 0) {
    throw new TypeError(`The type "${name}" is not allowed in arguments. To allow it, set its maxArgumentBytes.`);
  }
  if (bytes > maxArgumentBytes) {
    throw new RangeError(
      `The arguments of the type "${name}" have at least ${bytes} bytes, but its maxArgumentBytes is ${maxArgumentBytes}. Pass less, or raise the limit.`,
    );
  }
}
