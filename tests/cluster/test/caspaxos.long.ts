import { killsUnderLoad, mixedFaults } from './under-load.ts';

mixedFaults('caspaxos', 30);
killsUnderLoad('caspaxos', 3);
