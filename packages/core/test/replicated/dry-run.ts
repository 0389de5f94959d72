/** Makes the checked dry run of a migration, without a cluster. */
import { CommandRunner } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { type HeapGuard, migrateCopy } from '../../src/replicated/releases/migration-steps.ts';
import { migrationContext } from '../../src/replicated/releases/migrator.ts';
import { shardedHandlersOf, shardService } from '../../src/replicated/shards/definition.ts';
import { emptyShard } from '../../src/replicated/shards/state.ts';
import { writeValues } from '../../src/replicated/shards/store.ts';
import type { DefinedSharded } from '../../src/replicated/shards/types.ts';
import { encodeValue } from '../../src/values/values.ts';

/** @param stored - The state at version 1. */
export function dryRunOf(definition: object, stored: object, heapGuard?: HeapGuard): Promise<unknown> {
  const runner = new CommandRunner(handlersOf(definition), 100);
  runner.state = stored;
  const context = migrationContext(0, 0, 'test');
  const to = runner.handlers.stateVersion;
  return migrateCopy(runner, { from: 1, to, context, isChecked: true, copiesResults: true, heapGuard });
}

/** @param stored - The values of the shard's keys at version 1. */
export function shardDryRunOf(definition: object, stored: object, heapGuard?: HeapGuard): Promise<unknown> {
  const handlers = shardedHandlersOf(definition as DefinedSharded);
  const state = emptyShard(0, 1, handlers.previous!.handlers.initialState);
  writeValues(
    state,
    Object.entries(stored).map(([key, value]) => [key, encodeValue(value, 'value')]),
  );
  return dryRunOf(shardService(handlers, 0, 1), state, heapGuard);
}
