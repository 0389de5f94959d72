/** Runs the property tests with eight times as many examples, times `DSYS_SCALE`. `DSYS_SEED` chooses others. */
import './properties.test.ts';
