/** Runs the property tests with `DSYS_SCALE` times as many examples. `DSYS_SEED` selects other examples. */
import './bounded.test.js';
import './diff.test.js';
import './owners.test.js';
import './ownership.test.js';
import './points.test.js';
import './ring.test.js';
import './strategies.test.js';
