/**
 * Returns whether a value is a `Uint8Array`, such as a `Buffer`. Unlike `instanceof`, it also accepts an array from
 * another realm: an iframe, `node:vm` or Jest's sandbox.
 *
 * @internal
 */
export const isUint8Array = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array ||
  (ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array');
