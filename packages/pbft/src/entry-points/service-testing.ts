/**
 * Runs a service on an in-memory PBFT cluster, for unit tests. It also works in browsers.
 *
 * @module
 */
export { type PbftTestCluster, type PbftTestClusterOptions, testCluster } from '../service/test-cluster.ts';
