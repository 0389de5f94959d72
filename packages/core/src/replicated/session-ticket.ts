/**
 * Binds a session to the client that opened it. A session's ID is a log index, which anyone can guess. A client that
 * wrote into another caller's session would make that caller's next command look like a retry, so it would not run.
 *
 * The member that opens a session for a client returns a ticket, and every member requires it with each command. The
 * ticket is an HMAC of the session's ID under a key in the registry, so it needs no state of its own.
 */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import type { Registry } from './registry.ts';

export const TICKET_BYTES = 16;
export const NO_TICKET: Uint8Array = new Uint8Array(0);

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

export const ticketFor = ({ sessionKey }: Registry, session: number): Uint8Array =>
  hmac(sha256, utf8(sessionKey), utf8(`${session}`)).subarray(0, TICKET_BYTES);

/** Compares digests, so that the time taken does not reveal how much of a guess was right. */
export const isTicketFor = (registry: Registry, session: number, ticket: Uint8Array): boolean =>
  sha256(ticket).toHex() === sha256(ticketFor(registry, session)).toHex();
