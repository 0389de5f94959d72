export { casProtocol } from './cas-protocol.js';
export { logProtocol } from './log-protocol.js';
export { membershipSystem } from './system.js';
export type { Call, Member, Protocol } from './types.js';
