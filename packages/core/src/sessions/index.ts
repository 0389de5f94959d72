/**
 * Client sessions: a command is applied once, however often it is asked for (Ongaro's thesis §6.3). `withSessions` goes round
 * the state machine of any protocol that keeps a log, with the same options on all nodes; `ClientSession` is the client's half.
 *
 * Sessions expire by the time in the log, so a protocol that has them gives its entries a `timeMs` that never falls.
 *
 * Start reading at `table.ts`.
 *
 * @module
 */
export { ClientSession, type ClientSessionOptions } from './client-session.js';
export { decodeCommand, encodeCommand, type SessionCommand } from './commands.js';
export { joinTable, splitTable } from './deprecated.js';
export { decodeResult, encodeResult, type SessionResult } from './results.js';
export { type SessionMachine, type SynchronousMachine, sessionMachine } from './session-machine.js';
export { prependSessionTable, readSessionTable } from './snapshot-prefix.js';
export { hasSessions, type SessionOptions, withSessions } from './with-sessions.js';
