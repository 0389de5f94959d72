// Vitest finds this file from every workspace that has no configuration in its own folder.
import { tests } from './vitest.base.js';

export default tests();
