import { wrongType } from '@dsys/codec';
import type { Entry, StateMachine } from '@dsys/core';
import { joinTable, splitTable } from '@dsys/core/sessions';
import type { PbftEntry } from '../types.js';
import { ClientTable, judgeAll } from './table.js';

/**
 * The state machine with the table of its clients: requests are executed once, and results are as `decodeOutcome` reads them. The table stands in
 * front of each snapshot. Throws `TypeError` for a state machine that is durable by itself: it would come back without the table.
 */
export function withClients(stateMachine: StateMachine): StateMachine {
  if (typeof stateMachine?.apply !== 'function')
    throw wrongType('stateMachine', 'an object with apply, snapshot, restore', stateMachine);
  if (stateMachine.appliedIndex !== undefined)
    throw wrongType('stateMachine', 'one without appliedIndex: its clients’ table is kept in snapshots', stateMachine);
  let table = new ClientTable();
  return {
    apply(entries: readonly Entry[]) {
      const { toExecute, resultsOf } = judgeAll(table, entries as readonly PbftEntry[]);
      const executed = toExecute.length === 0 ? [] : stateMachine.apply(toExecute);
      return 'then' in executed ? executed.then(resultsOf) : resultsOf(executed);
    },
    snapshot: () => joinTable(table.encode(), stateMachine.snapshot()),
    async restore(chunks) {
      const { table: bytes, rest } = await splitTable(chunks);
      const restored = ClientTable.decode(bytes);
      await stateMachine.restore(rest);
      table = restored;
    },
  };
}
