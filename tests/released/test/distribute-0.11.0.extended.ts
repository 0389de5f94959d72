/** Instances of release 0.11.0 and current ones share a group on a real etcd. */
import { apis } from './apis-0.11.0.js';
import { testMixedGroup } from './distribute-tests.js';

testMixedGroup(apis);
