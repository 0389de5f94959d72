/** Repeats the tests of repair, restore, releases, shards and the key-value store on old clusters. */
import { repeatOnOldClusters } from './old-cluster.ts';

repeatOnOldClusters([
  './lost-log.test.ts',
  './missed-changes.test.ts',
  './removal.test.ts',
  './restore.test.ts',
  './repair.test.ts',
  './releases.test.ts',
  './shards.test.ts',
  './shards-guarantees.test.ts',
  '../../../packages/kv/test/driver/operations.test.ts',
  '../../../packages/kv/test/driver/missed-change.test.ts',
  '../../../packages/kv/test/driver/removal.test.ts',
  '../../../packages/kv/test/driver/hash-check.test.ts',
  '../../../packages/kv/test/driver/restore.test.ts',
]);
