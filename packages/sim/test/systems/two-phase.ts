/** Two-phase commit. It is shared with the examples and the documentation site. */
export * from '../../../../examples/testing/two-phase-commit/two-phase.ts';
