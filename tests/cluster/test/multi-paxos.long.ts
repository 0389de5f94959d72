import { killsUnderLoad, mixedFaults } from './under-load.ts';

mixedFaults('multi-paxos', 30);
killsUnderLoad('multi-paxos', 3);
