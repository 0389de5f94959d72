/**
 * Runs a cluster without sockets or files: in one process for unit tests, or in `@dsys/sim`. It also works in browsers.
 *
 * @module
 */
export type { SimulatedKvOptions } from '../driver/open-in-memory.ts';
export { openKvIn, type TestKvCluster, type TestKvClusterOptions, testKvCluster } from '../driver/test-cluster.ts';
