/** Real processes under faults, and the histories of their clients. Start reading at `cluster.ts`. */
export { Cluster, NEEDS, type Place } from './cluster.ts';
export { type Faults, MaelstromNetwork, NO_FAULTS } from './maelstrom.ts';
export { processesOf } from './programs.ts';
export { judge, RegisterClients, type RegisterRun } from './register-clients.ts';
export { sleep, until } from './waiting.ts';
