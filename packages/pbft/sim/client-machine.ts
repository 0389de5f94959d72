/** The reply cache for synchronous state machines, as `@dsys/sim` uses them. */
import { writeFixedBytes } from '@dsys/codec';
import type { Entry } from '@dsys/core';
import type { SynchronousMachine } from '@dsys/core/sessions';
import { ClientTable, classifyAll, type ServiceRules } from '../src/reply-cache/table.ts';
import type { PbftEntry } from '../src/types.ts';

/** A state machine wrapped in a reply cache. */
export interface ClientMachine<M extends SynchronousMachine> extends SynchronousMachine {
  /** The wrapped state machine, for inspection. */
  readonly machine: M;
  clone(): ClientMachine<M>;
}

/** A snapshot starts with the length of the reply cache. */
const HEAD_BYTES = 4;

/** The synchronous equivalent of `withClients`. */
export const clientMachine = <M extends SynchronousMachine>(machine: M, rules?: ServiceRules): ClientMachine<M> =>
  wrap(machine, new ClientTable(rules), rules);

function wrap<M extends SynchronousMachine>(machine: M, kept: ClientTable, rules?: ServiceRules): ClientMachine<M> {
  let table = kept;
  return {
    machine,
    apply(entries: readonly Entry[]) {
      const { toExecute, resultsOf } = classifyAll(table, entries as readonly PbftEntry[]);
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
      const restored = ClientTable.decode(bytes.subarray(HEAD_BYTES, end), rules);
      machine.restore(bytes.subarray(end));
      table = restored;
    },
    clone: () => wrap(machine.clone() as M, table.clone(), rules),
    fingerprint: () => `${table.encode().join()} ${machine.fingerprint()}`,
  };
}
