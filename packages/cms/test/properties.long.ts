/** Runs the property tests with `DSYS_SCALE` times as many examples. `DSYS_SEED` selects other examples. */
import './properties.test.ts';
