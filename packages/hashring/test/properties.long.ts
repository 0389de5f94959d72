/** Runs the property tests with all their examples, times `DSYS_SCALE`. `DSYS_SEED` selects other examples. */
import './bounded.test.ts';
import './bytes.test.ts';
import './diff.test.ts';
import './jump.test.ts';
import './owners.test.ts';
import './ownership.test.ts';
import './points.test.ts';
import './ring.test.ts';
import './strategies.test.ts';
import './pool/model.test.ts';
