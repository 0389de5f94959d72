import { startLog } from './log.ts';
import type { Protocol } from './service.ts';

/** Replication with Multi-Paxos. */
export const multiPaxos: Protocol = {
  name: 'multi-paxos',
  number: 2,
  start: async (parts) => startLog((await import('@dsys/paxos/driver')).MultiPaxosNode, parts),
};
