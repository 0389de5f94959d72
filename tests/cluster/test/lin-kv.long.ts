import { mixedFaults } from './under-load.ts';

mixedFaults('raft', 100);
