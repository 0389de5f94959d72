/**
 * A register that deduplicates commands, for protocols that replicate each key independently. There is no global
 * session table, so each register stores recent results along with its value:
 *
 *     sessions: number │ firstUnanswered │ answers: sequence │ result          value?
 *
 * Sessions are numbered from 1. A register tracks a limited number of them and evicts the lowest first. A command from
 * an evicted session is rejected, because it may already have been applied.
 */
import {
  ByteReader,
  ByteWriter,
  readBytes,
  readNullable,
  readVarint,
  writeBytes,
  writeNullable,
  writeVarint,
} from '@dsys/codec';
import { decodeCommand, type SessionCommand, type SessionResult } from '@dsys/core/sessions';
import {
  decodeOperation,
  decodeResult,
  encodeResult,
  latin1,
  MAX_VALUE_BYTES,
  newValueOf,
  type Result,
  resultOf,
} from './store.ts';

/** A session command whose payload is an operation. */
export type Command = Extract<SessionCommand, { type: 'command' }>;

interface Answers {
  readonly firstUnanswered: number;
  /** By sequence. */
  readonly results: ReadonlyMap<number, Result>;
}

interface Register {
  readonly sessions: Map<number, Answers>;
  readonly value: Uint8Array | null;
}

const MOST_SESSIONS = 256;

/** Returns the register after this command, or `false` if it already has a result for it. */
export function applyOnce(before: Uint8Array | null, argument: Uint8Array): Uint8Array | false {
  const command = decodeCommand(argument) as Command;
  if (answerOf(before, command) !== null) return false;
  const { sessions, value } = decodeRegister(before);
  const { session, sequence } = command;
  const { operation } = decodeOperation(command.payload);
  const result = resultOf(operation, value === null ? undefined : latin1(value));
  const known = sessions.get(session);
  const firstUnanswered = Math.max(command.firstUnanswered, known?.firstUnanswered ?? 0);
  const results = new Map(known?.results).set(sequence, result);
  for (const each of results.keys()) if (each < firstUnanswered) results.delete(each);
  if (known === undefined && sessions.size === MOST_SESSIONS) sessions.delete(lowestOf(sessions));
  sessions.set(session, { firstUnanswered, results });
  return encodeRegister({ sessions, value: result === 'done' ? newValueOf(operation) : value });
}

/** Returns the stored result for this command, or null if the register has not seen it. */
export function answerOf(bytes: Uint8Array | null, { session, sequence }: Command): SessionResult | null {
  const { sessions } = decodeRegister(bytes);
  const known = sessions.get(session);
  if (known === undefined) {
    const isForgotten = sessions.size === MOST_SESSIONS && session < lowestOf(sessions);
    return isForgotten ? { outcome: 'session-expired' } : null;
  }
  const result = known.results.get(sequence);
  if (result !== undefined) return { outcome: 'applied', result: encodeResult(result) };
  return sequence < known.firstUnanswered ? { outcome: 'acknowledged' } : null;
}

/** The value that clients see. */
export const valueIn = (bytes: Uint8Array | null): Uint8Array | null => decodeRegister(bytes).value;

const lowestOf = (sessions: Register['sessions']): number => Math.min(...sessions.keys());

function encodeRegister({ sessions, value }: Register): Uint8Array {
  const writer = new ByteWriter();
  writeVarint(writer, sessions.size);
  for (const [session, { firstUnanswered, results }] of sessions) {
    writeVarint(writer, session);
    writeVarint(writer, firstUnanswered);
    writeVarint(writer, results.size);
    for (const [sequence, result] of results) {
      writeVarint(writer, sequence);
      writeBytes(writer, encodeResult(result));
    }
  }
  writeNullable(writer, value, writeBytes);
  return writer.finish();
}

function decodeRegister(bytes: Uint8Array | null): Register {
  const sessions = new Map<number, Answers>();
  if (bytes === null) return { sessions, value: null };
  const reader = new ByteReader(bytes);
  for (let left = readVarint(reader, 'sessions'); left > 0; left--) {
    const session = readVarint(reader, 'session');
    const firstUnanswered = readVarint(reader, 'firstUnanswered');
    const results = new Map<number, Result>();
    for (let more = readVarint(reader, 'results'); more > 0; more--)
      results.set(readVarint(reader, 'sequence'), decodeResult(readBytes(reader, 'result', 1)));
    sessions.set(session, { firstUnanswered, results });
  }
  const value = readNullable(reader, 'value', (from, field) => readBytes(from, field, MAX_VALUE_BYTES));
  reader.end();
  return { sessions, value };
}
