/** Runs the property tests with all their examples, times `DSYS_SCALE`. `DSYS_SEED` selects other examples. */
import './bounded.test.js';
import './bytes.test.js';
import './diff.test.js';
import './jump.test.js';
import './owners.test.js';
import './ownership.test.js';
import './points.test.js';
import './ring.test.js';
import './strategies.test.js';
import './pool/model.test.js';
