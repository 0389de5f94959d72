/**
 * Exactly-once semantics. A client that gets no response retries, which would apply its command twice. With sessions,
 * the state machine applies each command once and returns the same result for every retry:
 *
 *     client ── open ──────────────────► opened, session 17
 *            ── 17, command 1, "x += 1" ─► applied: 1
 *            ── 17, command 1, "x += 1" ─► applied: 1        from the cache
 *
 * The cached results are part of the state, so every snapshot has them before the state machine's own bytes.
 *
 * `docs/decisions/0020-raft-bytes-and-sessions.md` has the reasons for keeping sessions outside the core.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { optionsOrIndex } from '../protocol/options-or-index.ts';
import type { Entry } from '../protocol/output.ts';
import type { StateMachine } from '../protocol/state-machine.ts';
import { classifyAll, resultsOf } from './batch.ts';
import { prependSessionTable, readSessionTable } from './snapshot-prefix.ts';
import { type SessionSettings, SessionTable } from './table.ts';

/**
 * Options of {@link withSessions}. They must be the same on all nodes for the lifetime of the log. A snapshot that was
 * taken with other values is rejected.
 */
export interface SessionOptions {
  /**
   * Idle time after which a session expires, in milliseconds of log time.
   *
   * @defaultValue 3,600,000 (one hour)
   */
  readonly expireAfterMs?: number;
  /**
   * Maximum number of open sessions, at most 1,000,000. At this limit, a new session evicts the least recently used
   * one.
   *
   * @defaultValue 10,000
   */
  readonly maxSessions?: number;
  /**
   * Maximum number of unacknowledged results per session, at most 65,536. At this limit, new commands are rejected with
   * `too-many-unanswered`.
   *
   * @defaultValue 1,024
   */
  readonly maxUnanswered?: number;
}

/**
 * Wraps a state machine so that it deduplicates retried commands. Commands come from {@link ClientSession} or
 * {@link encodeCommand}, and {@link decodeResult} reads their results. Commands without a session pass through. The
 * cost is one lookup per command, and memory for each unacknowledged result.
 *
 * @throws TypeError if the state machine has `appliedIndex`. A durable state machine would recover without the cached
 * results, so it must store sessions itself. The wrapped one must start empty, as in the guide "Replicated SQLite".
 * @throws RangeError if an option is out of range.
 * @example
 * ```ts
 * import type { StateMachine } from '@dsys/core';
 * import { withSessions } from '@dsys/core/sessions';
 *
 * declare const store: StateMachine;
 * const stateMachine = withSessions(store, { expireAfterMs: 600_000 });
 * ```
 */
export function withSessions(stateMachine: StateMachine, options: SessionOptions = {}): StateMachine {
  if (typeof stateMachine !== 'object' || typeof stateMachine?.apply !== 'function') {
    throw wrongType('stateMachine', 'an object with apply, snapshot, restore', stateMachine);
  }
  if (stateMachine.appliedIndex !== undefined) {
    throw wrongType(
      'stateMachine',
      'a state machine without appliedIndex that starts empty, because each start rebuilds the sessions from the log (see the guide "Replicated SQLite")',
      stateMachine,
    );
  }

  let table = new SessionTable(sessionSettings(options));
  const wrapped: Wrapped = {
    [HAS_SESSIONS]: () => table,
    apply(entries: readonly Entry[]): readonly Uint8Array[] | Promise<readonly Uint8Array[]> {
      const batch = classifyAll(table, entries);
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

/** A registered symbol, so that the check also works across two installed copies of this package. */
const HAS_SESSIONS: unique symbol = /* @__PURE__ */ Symbol.for('@dsys/raft has sessions');

interface Wrapped extends StateMachine {
  readonly [HAS_SESSIONS]: () => SessionTable;
}

/** Returns the current table of a state machine that {@link withSessions} has returned. */
export const sessionTableOf = (wrapped: StateMachine): SessionTable => (wrapped as Wrapped)[HAS_SESSIONS]();

/** Returns whether {@link withSessions} has wrapped this state machine. */
export const hasSessions = (stateMachine: StateMachine): boolean => HAS_SESSIONS in stateMachine;

/** Fills in the defaults. */
export function sessionSettings(options: SessionOptions): SessionSettings {
  const given = optionsOrIndex('sessions', options, { expireAfterMs: true, maxSessions: true, maxUnanswered: true });

  const of = (name: keyof SessionSettings, defaultValue: number, max: number): number => {
    const value = given[name] ?? defaultValue;
    if (Number.isSafeInteger(value) && value >= 1 && value <= max) return value;
    throw outOfRange(name, `1..${max}`, value);
  };

  return {
    expireAfterMs: of('expireAfterMs', 3_600_000, Number.MAX_SAFE_INTEGER),
    maxSessions: of('maxSessions', 10_000, 1_000_000),
    maxUnanswered: of('maxUnanswered', 1024, 65_536),
  };
}
