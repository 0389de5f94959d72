import { tests } from '../../../vitest.base.js';

export default tests({ exclude: ['test/fixture/**'] });
