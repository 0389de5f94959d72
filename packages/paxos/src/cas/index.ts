/** Exports of CASPaxos. */
export { openRegisterBackup, type RegisterBackup, WrongRegisterBackup } from './backup.js';
export type { ChangeFunction, Changes } from './change.js';
export { CasPaxosCore } from './core.js';
export type { CasGroup } from './group.js';
export type { CasMember, CasMembers, CasTarget } from './members.js';
export type { CasMessage, CasPart } from './message.js';
export type { CasCoreOptions, CasOptions } from './options.js';
export { casPaxos } from './protocol.js';
export type { CasRecord } from './record.js';
export { type CasRequest, encodeRequest } from './request.js';
export type { CasAttempt, Cell, Work } from './state.js';
export type { CasAnswer, CasChangeAnswer, CasEvent, CasInput, CasTypes } from './types.js';
export type { CasVote, Run } from './vote.js';
