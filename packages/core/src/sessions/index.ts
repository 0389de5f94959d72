/**
 * Client sessions, which deduplicate retries so that each command is applied exactly once (Ongaro's thesis §6.3).
 * {@link withSessions} wraps the state machine of any replicated log, with the same options on all nodes.
 * {@link ClientSession} is the client side.
 *
 * Sessions expire by log time, so the protocol's entries must have a `timeMs` that never decreases.
 *
 * @module
 */
export { ClientSession, type ClientSessionOptions } from './client-session.ts';
export { decodeCommand, encodeCommand, type SessionCommand } from './commands.ts';
export { decodeResult, encodeResult, type SessionResult } from './results.ts';
export { type SessionMachine, type SynchronousMachine, sessionMachine } from './session-machine.ts';
export { prependSessionTable, readSessionTable } from './snapshot-prefix.ts';
export { hasSessions, type SessionOptions, withSessions } from './with-sessions.ts';
