/** Fake signatures for tests. They are trivial to forge, but no test does so. */
export const keys = {
  sign: (by, text) => `${by} signed ${text}`,
  verify: (by, text, signature) => signature === `${by} signed ${text}`,
};
