import { caspaxos } from './caspaxos.ts';
import { multiPaxos } from './multi-paxos.ts';
import { raft } from './raft.ts';
import type { Protocol } from './service.ts';

/** The supported protocols, default first. All nodes must use the same one. Each loads its package on startup. */
export const PROTOCOLS: readonly [Protocol, ...Protocol[]] = [raft, multiPaxos, caspaxos];
