/** Sessions at the node to which a client proposes: a command is checked before it goes into the log, and its answer unwrapped. */
import { wrongType } from '@dsys/codec';
import type { ClientSession } from './client-session.js';
import { decodeCommand, encodeCommand } from './commands.js';
import { decodeResult } from './results.js';

/**
 * The number of a session's command, and the bytes to propose now. They say which answers have come since the command was made: else one
 * that was refused for too many of them would be refused each time. Throws `TypeError` for any other bytes.
 */
export function commandOf(
  command: Uint8Array,
  { session, firstUnanswered }: ClientSession,
): { readonly sequence: number; readonly bytes: Uint8Array } {
  const decoded = command instanceof Uint8Array ? decodeCommand(command) : null;
  if (decoded === null || decoded === 'malformed' || decoded.type !== 'command' || decoded.session !== session)
    throw wrongType('command', `the bytes that command() of session ${session} gave`, command);
  const { sequence } = decoded;
  const first = Math.min(firstUnanswered, sequence);
  if (first <= decoded.firstUnanswered) return { sequence, bytes: command };
  return { sequence, bytes: encodeCommand({ ...decoded, firstUnanswered: first }) };
}

/**
 * Throws for bytes that begin as a command of sessions and are none that the nodes know. In the log, no node would
 * apply them, and a command of a later version would stop every node, at each of its starts.
 */
export function refuseUnreadable(command: Uint8Array): void {
  if (command instanceof Uint8Array && decodeCommand(command) === 'malformed')
    throw wrongType(
      'command',
      "one of sessions, as it begins with e4 73 73, or wrapped by encodeCommand({ type: 'plain', payload })",
      command,
    );
}

/** The answer to a command of a session, out of its envelope. The session learns that it came. */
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
      throw new Error(`a command of a session was answered "${decoded.outcome}": all nodes need the same withSessions`);
  }
}

/** The session that the answer to `open` names. */
export function openedSession(result: Uint8Array): number {
  const decoded = decodeResult(result);
  if (decoded.outcome === 'opened') return decoded.session;
  throw new Error(`a session was to be opened, and the answer was ${decoded.outcome}`);
}
