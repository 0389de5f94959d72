/** Rolling upgrades from release 0.11.0, and rollbacks to it. */
import { apis } from './apis-0.11.0.js';
import { testUpgradeAndRollback } from './upgrade-tests-0.6.0.js';

testUpgradeAndRollback(apis);
