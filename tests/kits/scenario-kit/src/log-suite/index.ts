/** The tests of the rules that Raft and Multi-Paxos have in common. Each package runs them on its own harness. */

export { testCores } from './cores.ts';
export { startWithSlowDisks, testDrivers } from './drivers.ts';
export { testReadSpace } from './read-space.ts';
