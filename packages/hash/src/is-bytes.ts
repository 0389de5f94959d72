/**
 * Returns whether a value is a Uint8Array, such as a Buffer. Also accepts arrays from another realm (an iframe,
 * `node:vm` or a test runner).
 */
export const isBytes = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]';
