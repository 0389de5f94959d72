export { casProtocol } from './cas-protocol.ts';
export { logProtocol } from './log-protocol.ts';
export { membershipSystem } from './system.ts';
export type { Call, Member, Protocol } from './types.ts';
