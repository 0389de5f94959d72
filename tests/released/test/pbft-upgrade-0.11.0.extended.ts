/** A rolling upgrade of `@dsys/pbft/service` from release 0.11.0, and a rollback to it. */
import { apis } from './apis-0.11.0.js';
import { testPbftUpgradeAndRollback } from './upgrade-tests-0.6.0.js';

testPbftUpgradeAndRollback(apis);
