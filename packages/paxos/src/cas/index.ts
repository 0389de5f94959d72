/** Exports of CASPaxos. */
export { openRegisterBackup, type RegisterBackup, WrongRegisterBackup } from './backup.ts';
export type { ChangeFunction, Changes } from './change.ts';
export { CasPaxosCore } from './core.ts';
export type { CasGroup } from './group.ts';
export type { CasMember, CasMembers, CasTarget } from './members.ts';
export type { CasMessage, CasPart } from './message.ts';
export type { CasCoreOptions, CasOptions } from './options.ts';
export { casPaxos } from './protocol.ts';
export type { CasRecord } from './record.ts';
export { type CasRequest, encodeRequest } from './request.ts';
export type { CasAttempt, Cell, Work } from './state.ts';
export type { CasAnswer, CasChangeAnswer, CasEvent, CasInput, CasTypes } from './types.ts';
export type { CasVote, Run } from './vote.ts';
