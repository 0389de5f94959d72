/** Sessions for state machines that are plain data and synchronous, as `@dsys/sim` runs them. */
import { wrongType } from '@dsys/codec';
import type { Entry } from '../output.js';
import { judgeAll, resultsOf } from './batch.js';
import { frameTable, HEAD_BYTES, tableBytes } from './snapshot-prefix.js';
import { SessionTable } from './table.js';
import { type SessionOptions, sessionSettings } from './with-sessions.js';

/** A state machine that a world runs: `Machine` of `@dsys/sim`. */
export interface SynchronousMachine {
  /** One result for each entry. */
  apply(entries: readonly Entry[]): Uint8Array[];
  /** All of its state. */
  snapshot(): Uint8Array;
  /** Takes that state in place of its own. */
  restore(bytes: Uint8Array): void;
  /** The same state, to be changed apart. */
  clone(): SynchronousMachine;
  /** Equal for equal states only. */
  fingerprint(): string;
}

/** A state machine with sessions round it. */
export interface SessionMachine<M extends SynchronousMachine> extends SynchronousMachine {
  /** The machine itself, to be looked at: reads take place there. */
  readonly machine: M;
  clone(): SessionMachine<M>;
}

/** As `withSessions`: the same bytes of commands and results, and of snapshots in front of the machine's own. */
export function sessionMachine<M extends SynchronousMachine>(
  machine: M,
  options: SessionOptions = {},
): SessionMachine<M> {
  if (typeof machine !== 'object' || typeof machine?.apply !== 'function')
    throw wrongType('machine', 'an object with apply, snapshot, restore, clone, fingerprint', machine);
  return wrap(machine, new SessionTable(sessionSettings(options)));
}

function wrap<M extends SynchronousMachine>(machine: M, kept: SessionTable): SessionMachine<M> {
  let table = kept;
  return {
    machine,
    apply(entries) {
      const batch = judgeAll(table, entries);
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
