/** Sessions for the synchronous, cloneable state machines that `@dsys/sim` runs. */
import { wrongType } from '@dsys/codec';
import type { Entry } from '../protocol/output.ts';
import { classifyAll, resultsOf } from './batch.ts';
import { frameTable, HEAD_BYTES, tableBytes } from './snapshot-prefix.ts';
import { SessionTable } from './table.ts';
import { type SessionOptions, sessionSettings } from './with-sessions.ts';

/** A state machine for simulation. It matches `Machine` from `@dsys/sim`. */
export interface SynchronousMachine {
  /** Applies the entries, and returns one result for each. */
  apply(entries: readonly Entry[]): Uint8Array[];
  /** Serializes the whole state. */
  snapshot(): Uint8Array;
  /** Replaces the state with a snapshot. */
  restore(bytes: Uint8Array): void;
  /** Returns an independent copy. */
  clone(): SynchronousMachine;
  /** Returns a string that is equal only for equal states. */
  fingerprint(): string;
}

/** A synchronous state machine that is wrapped with sessions. */
export interface SessionMachine<M extends SynchronousMachine> extends SynchronousMachine {
  /** The wrapped state machine, for reads. */
  readonly machine: M;
  clone(): SessionMachine<M>;
}

/**
 * Like {@link withSessions}, for a synchronous state machine. Commands, results and snapshots have the same format.
 *
 * @example
 * ```ts
 * import { type SynchronousMachine, sessionMachine } from '@dsys/core/sessions';
 *
 * declare const counter: SynchronousMachine;
 * const machine = sessionMachine(counter, { maxSessions: 100 });
 * ```
 */
export function sessionMachine<M extends SynchronousMachine>(
  machine: M,
  options: SessionOptions = {},
): SessionMachine<M> {
  if (typeof machine !== 'object' || typeof machine?.apply !== 'function') {
    throw wrongType('machine', 'an object with apply, snapshot, restore, clone, fingerprint', machine);
  }
  return wrap(machine, new SessionTable(sessionSettings(options)));
}

function wrap<M extends SynchronousMachine>(machine: M, kept: SessionTable): SessionMachine<M> {
  let table = kept;
  return {
    machine,
    apply(entries) {
      const batch = classifyAll(table, entries);
      return resultsOf(batch, batch.toApply.length === 0 ? [] : machine.apply(batch.toApply));
    },
    snapshot() {
      const head = frameTable(table.encode());
      const own = machine.snapshot();
      const all = new Uint8Array(head.length + own.length);
      all.set(head);
      all.set(own, head.length);
      return all;
    },
    restore(bytes) {
      const end = HEAD_BYTES + tableBytes(bytes);
      const restored = SessionTable.decode(bytes.subarray(HEAD_BYTES, end), table.settings);
      machine.restore(bytes.subarray(end));
      table = restored;
    },
    clone: () => wrap(machine.clone() as M, table.clone()),
    fingerprint: () => `${table.encode().join()} ${machine.fingerprint()}`,
  };
}
