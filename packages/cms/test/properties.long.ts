/** The laws again, on as many more examples as `DSYS_SCALE` says, which `properties.ts` reads. `DSYS_SEED` chooses others. */
import './properties.test.js';
