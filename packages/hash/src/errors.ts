/** Adds a stable `code` to a built-in error. Unlike classes, codes work across installed copies of a package. */
export const withCode = <E extends Error>(error: E, code: string): E => Object.assign(error, { code });

/** Throws for a third argument. `keys.map(xxh32)` passes one, and would use each key's index as its seed. */
export function refuseCallback(): never {
  const message =
    'a hash function takes a key and a seed, but got more arguments. As a callback, write (key) => hash(key).';
  throw withCode(new TypeError(message), 'bad-option');
}
