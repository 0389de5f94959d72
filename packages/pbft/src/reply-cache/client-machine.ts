/** The table of clients for state machines that are plain data and synchronous, as `@dsys/sim` runs them. */
import { writeFixedBytes } from '@dsys/codec';
import type { Entry } from '@dsys/core';
import type { SynchronousMachine } from '@dsys/core/sessions';
import type { PbftEntry } from '../types.js';
import { ClientTable, judgeAll } from './table.js';

/** A state machine with the table round it. */
export interface ClientMachine<M extends SynchronousMachine> extends SynchronousMachine {
  /** The machine itself, to be looked at. */
  readonly machine: M;
  clone(): ClientMachine<M>;
}

/** The length of the table stands first. */
const HEAD_BYTES = 4;

/** As `withClients`, with the same results. */
export const clientMachine = <M extends SynchronousMachine>(machine: M): ClientMachine<M> =>
  wrap(machine, new ClientTable());

function wrap<M extends SynchronousMachine>(machine: M, kept: ClientTable): ClientMachine<M> {
  let table = kept;
  return {
    machine,
    apply(entries: readonly Entry[]) {
      const { toExecute, resultsOf } = judgeAll(table, entries as readonly PbftEntry[]);
      return resultsOf(toExecute.length === 0 ? [] : machine.apply(toExecute));
    },
    snapshot() {
      const state = machine.snapshot();
      const writer = table.writer(HEAD_BYTES + state.length);
      writer.claim(HEAD_BYTES);
      table.write(writer);
      const tableBytes = writer.length - HEAD_BYTES;
      writeFixedBytes(writer, state, state.length);
      const bytes = writer.finish();
      new DataView(bytes.buffer, bytes.byteOffset).setUint32(0, tableBytes);
      return bytes;
    },
    restore(bytes) {
      const end = HEAD_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
      const restored = ClientTable.decode(bytes.subarray(HEAD_BYTES, end));
      machine.restore(bytes.subarray(end));
      table = restored;
    },
    clone: () => wrap(machine.clone() as M, table.clone()),
    fingerprint: () => `${table.encode().join()} ${machine.fingerprint()}`,
  };
}
