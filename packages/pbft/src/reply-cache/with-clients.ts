import { wrongType } from '@dsys/codec';
import type { Entry, StateMachine } from '@dsys/core';
import { prependSessionTable, readSessionTable } from '@dsys/core/sessions';
import type { PbftEntry } from '../types.ts';
import { ClientTable, classifyAll, type ServiceRules } from './table.ts';

/**
 * Wraps a state machine in a reply cache, so that each request is executed at most once. Results are in the format of
 * `decodeOutcome`, and the cache is prepended to each snapshot. Throws a `TypeError` for a durable state machine (one
 * with `appliedIndex`), because it would restart without the cache.
 *
 * @param onVersion - Called with the format version after an upgrade, and after a restore.
 */
export function withClients(
  stateMachine: StateMachine,
  rules?: ServiceRules,
  onVersion?: (version: number) => void,
): StateMachine & { formatVersion(): number; hasCommands(): boolean } {
  if (typeof stateMachine?.apply !== 'function') {
    throw wrongType('stateMachine', 'an object with apply, snapshot, restore', stateMachine);
  }
  if (stateMachine.appliedIndex !== undefined) {
    throw wrongType(
      'stateMachine',
      'a state machine without appliedIndex that starts empty, because each start rebuilds the reply cache from the log (see the guide "Replicated SQLite")',
      stateMachine,
    );
  }

  let table = new ClientTable(rules);
  return {
    formatVersion: () => table.version,
    hasCommands: () => !table.isEmpty,
    apply(entries: readonly Entry[]) {
      const { version } = table;
      const { toExecute, resultsOf } = classifyAll(table, entries as readonly PbftEntry[]);
      if (table.version !== version) onVersion?.(table.version);

      const executed = toExecute.length === 0 ? [] : stateMachine.apply(toExecute);
      return 'then' in executed ? executed.then(resultsOf) : resultsOf(executed);
    },
    snapshot: () => prependSessionTable(table.encode(), stateMachine.snapshot()),
    async restore(chunks) {
      const { table: bytes, rest } = await readSessionTable(chunks);
      const restored = ClientTable.decode(bytes, rules);
      await stateMachine.restore(rest);
      table = restored;
      onVersion?.(table.version);
    },
  };
}
