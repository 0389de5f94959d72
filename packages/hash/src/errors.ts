/** Adds a stable `code` to a built-in error. Unlike classes, codes work across installed copies of a package. */
export const withCode = <E extends Error>(error: E, code: string): E => Object.assign(error, { code });
