/**
 * Exactly once. A client that got no answer asks again, and without sessions the command is applied twice. With them, a
 * state machine applies each command once, however often it is proposed, and gives the same answer each time:
 *
 *     client ── open ──────────────────► opened, session 17
 *            ── 17, command 1, "x += 1" ─► applied: 1
 *            ── 17, command 1, "x += 1" ─► applied: 1        nothing was applied again
 *
 * The answers are part of the state: they are in every snapshot, in front of the state machine's own bytes.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { optionsOrIndex, warnOfUnknownOptions } from '../options-or-index.js';
import type { Entry } from '../output.js';
import type { StateMachine } from '../state-machine.js';
import { judgeAll, resultsOf } from './batch.js';
import { prependSessionTable, readSessionTable } from './snapshot-prefix.js';
import { type SessionSettings, SessionTable } from './table.js';

/**
 * Options of sessions. They must be the same on all nodes, for as long as the log lives: a snapshot that was taken with
 * others is refused.
 */
export interface SessionOptions {
  /**
   * A session expires when no entry names it for so long, in milliseconds of the time that entries carry. Default an
   * hour.
   */
  readonly expireAfterMs?: number;
  /**
   * Most open sessions, 1..1,000,000. Beyond that, a new session takes the place of the one that was silent for
   * longest. Default 10,000.
   */
  readonly maxSessions?: number;
  /**
   * Most answers of one session that its client has not acknowledged, 1..65,536. Beyond that, new commands are refused
   * until it has. Default 1024.
   */
  readonly maxUnanswered?: number;
}

/**
 * The state machine with sessions. Commands come from `encodeCommand`, their results are read by `decodeResult`; commands
 * that are not of a session pass through. Costs a lookup a command, and memory for each answer that is not acknowledged.
 *
 * Throws `RangeError` or `TypeError` for bad options, and for a state machine that is durable by itself: its state
 * would come back without the answers. Such a state machine must keep them itself.
 */
export function withSessions(stateMachine: StateMachine, options: SessionOptions = {}): StateMachine {
  if (typeof stateMachine !== 'object' || typeof stateMachine?.apply !== 'function')
    throw wrongType('stateMachine', 'an object with apply, snapshot, restore', stateMachine);
  if (stateMachine.appliedIndex !== undefined)
    throw wrongType(
      'stateMachine',
      'one without appliedIndex: a durable one has to keep the sessions itself',
      stateMachine,
    );
  let table = new SessionTable(sessionSettings(options));
  const wrapped: StateMachine & { readonly [HAS_SESSIONS]: true } = {
    [HAS_SESSIONS]: true,
    apply(entries: readonly Entry[]): readonly Uint8Array[] | Promise<readonly Uint8Array[]> {
      const batch = judgeAll(table, entries);
      const applied = batch.toApply.length === 0 ? [] : stateMachine.apply(batch.toApply);
      return 'then' in applied ? applied.then((results) => resultsOf(batch, results)) : resultsOf(batch, applied);
    },
    snapshot: () => prependSessionTable(table.encode(), stateMachine.snapshot()),
    async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
      const { table: bytes, rest } = await readSessionTable(chunks);
      const restored = SessionTable.decode(bytes, table.settings);
      await stateMachine.restore(rest);
      table = restored;
    },
  };
  return wrapped;
}

/** A symbol by name: two installed copies of this package know each other's state machines. */
const HAS_SESSIONS: unique symbol = /* @__PURE__ */ Symbol.for('@dsys/raft has sessions');

/** Was it wrapped by `withSessions`? */
export const hasSessions = (stateMachine: StateMachine): boolean => HAS_SESSIONS in stateMachine;

/** Fills in the defaults. */
export function sessionSettings(options: SessionOptions): SessionSettings {
  const given = optionsOrIndex(options);
  warnOfUnknownOptions('sessions', given, { expireAfterMs: true, maxSessions: true, maxUnanswered: true });
  const of = (name: keyof SessionSettings, byDefault: number, max: number): number => {
    const value = given[name] ?? byDefault;
    if (Number.isSafeInteger(value) && value >= 1 && value <= max) return value;
    throw outOfRange(name, `1..${max}`, value);
  };
  return {
    expireAfterMs: of('expireAfterMs', 3_600_000, Number.MAX_SAFE_INTEGER),
    maxSessions: of('maxSessions', 10_000, 1_000_000),
    maxUnanswered: of('maxUnanswered', 1024, 65_536),
  };
}
