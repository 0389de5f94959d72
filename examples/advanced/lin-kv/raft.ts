import { startLog } from './log.ts';
import type { Protocol } from './service.ts';

/** Replication with Raft. */
export const raft: Protocol = {
  name: 'raft',
  number: 1,
  start: async (parts) => startLog((await import('@dsys/raft/driver')).RaftNode, parts),
};
