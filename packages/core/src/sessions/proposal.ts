/** Session handling on the proposing node: validates a command before it enters the log, and unwraps its result. */
import { isUint8Array, wrongType } from '@dsys/codec';
import type { ClientSession } from './client-session.ts';
import { decodeCommand, encodeCommand } from './commands.ts';
import { decodeResult } from './results.ts';

/**
 * Returns a session command's sequence number and the bytes to propose, with `firstUnanswered` brought up to date.
 * Without that update, a command rejected with `too-many-unanswered` would be rejected on every retry. Throws
 * `TypeError` for any other bytes.
 */
export function commandOf(
  command: Uint8Array,
  { session, firstUnanswered }: ClientSession,
): { readonly sequence: number; readonly bytes: Uint8Array } {
  const decoded = isUint8Array(command) ? decodeCommand(command) : null;
  if (decoded === null || decoded === 'malformed' || decoded.type !== 'command' || decoded.session !== session) {
    throw wrongType('command', `the bytes that command() of session ${session} returned`, command);
  }
  const { sequence } = decoded;
  const first = Math.min(firstUnanswered, sequence);
  if (first <= decoded.firstUnanswered) return { sequence, bytes: command };
  return { sequence, bytes: encodeCommand({ ...decoded, firstUnanswered: first }) };
}

/**
 * Throws for bytes that start with the session prefix but are not a valid command. No node would apply them, and a
 * command with a newer version would stop every node on every start.
 */
export function refuseUnreadable(command: Uint8Array): void {
  if (isUint8Array(command) && decodeCommand(command) === 'malformed') {
    throw wrongType(
      'command',
      "a session command, because it starts with e4 73 73 (wrap other bytes with encodeCommand({ type: 'plain', payload }))",
      command,
    );
  }
}

/** Unwraps the result of a session command, and marks the command as answered if it was applied. */
export function answerOf(
  result: Uint8Array,
  session: ClientSession,
  sequence: number,
):
  | { readonly outcome: 'applied'; readonly answer: Uint8Array }
  | { readonly outcome: 'session-expired' | 'acknowledged' | 'too-many-unanswered' } {
  const decoded = decodeResult(result);
  switch (decoded.outcome) {
    case 'applied':
      session.answered(sequence);
      return { outcome: 'applied', answer: decoded.result };
    case 'acknowledged':
      return { outcome: session.isTakenOver(sequence) ? 'session-expired' : 'acknowledged' };
    case 'session-expired':
    case 'too-many-unanswered':
      return { outcome: decoded.outcome };
    default:
      throw new Error(
        `a session command had the unexpected outcome "${decoded.outcome}": all nodes need the same withSessions`,
      );
  }
}

/** Returns the session ID from the result of `open`. */
export function openedSession(result: Uint8Array): number {
  const decoded = decodeResult(result);
  if (decoded.outcome === 'opened') return decoded.session;
  throw new Error(`expected the outcome "opened" when opening a session, got "${decoded.outcome}"`);
}
