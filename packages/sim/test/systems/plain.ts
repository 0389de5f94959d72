/** Small protocols written as pure functions over JSON. One of them is also used as an example. */
export * from '../../../../examples/testing/two-phase-commit/plain.ts';
