import { tests } from '../../vitest.base.js';

// Run files serially, because one cluster can saturate the machine.
export default tests({ fileParallelism: false });
