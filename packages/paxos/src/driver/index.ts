/**
 * Paxos in a service, over any transport and storage: `PaxosNode` is one node of a single decision, `MultiPaxosNode` one of a
 * replicated log, `CasRegister` one of many registers without a leader.
 *
 * Start reading at `paxos-node.ts`, `multi-paxos-node.ts` or `cas-register.ts`.
 *
 * @module
 */
export {
  type CasChangeResult,
  CasRegister,
  type CasRegisterEvents,
  type CasRegisterHealth,
  type CasRegisterOptions,
  type CasRegisterRestartOptions,
  type CasRegisterStatus,
  type CasResult,
  ChangeFailed,
  type RegisterBackupResult,
} from './cas-register.js';
export { foundLog, foundRegisters, type LogFounder } from './deprecated.js';
export {
  type MultiPaxosBackupResult,
  type MultiPaxosChangeResult,
  type MultiPaxosHealth,
  MultiPaxosNode,
  type MultiPaxosNodeEvents,
  type MultiPaxosNodeOptions,
  type MultiPaxosOpenResult,
  type MultiPaxosProposeResult,
  type MultiPaxosRefusal,
  type MultiPaxosRestartOptions,
  type MultiPaxosStatus,
  type MultiPaxosTransferResult,
} from './multi-paxos-node.js';
export {
  NotAProposer,
  PaxosNode,
  type PaxosNodeEvents,
  type PaxosNodeOptions,
  type PaxosStatus,
} from './paxos-node.js';
export { type RestoreTarget, restoreLog, restoreRegisters } from './restore.js';
export type { VotingDisabledEvent } from './voting-disabled.js';
