/** Runs the migrations between two state versions, one at a time, on a copy of a state or of a shard's values. */
import { decodeValue } from '../../values/values.js';
import { type Handlers, handlersFor, migrated, type ShardHooks } from '../definition.js';
import { messageOf } from '../errors.js';
import type { StateSerializer } from '../state-serializer.js';
import type { CommandContext } from '../types.js';
import { MigrationCheck } from './migration-check.js';

export type MigrationContext = Pick<CommandContext, 'now' | 'random'>;

/** A shard encodes each result before the check sees it, so this key of the context makes that encoding refuse losses. */
export const IS_CHECKED: unique symbol = Symbol('isChecked');

export interface MigrationRun {
  readonly from: number;
  readonly to: number;
  readonly context: MigrationContext;
  /** Whether a loss of data is an error. It must be false for a migration that a log has activated. */
  readonly isChecked: boolean;
  /**
   * Whether to copy each result. After `{ ...initial, ...old }`, the state would otherwise share objects with the program,
   * and with the other members in its process. Commands and old checksums can observe that sharing, so a log below format
   * level 7 needs it.
   */
  readonly copiesResults: boolean;
}

interface Owner {
  readonly handlers: Handlers;
  readonly state: unknown;
  readonly serializer: Pick<StateSerializer, 'copy' | 'fromChunks' | 'run' | 'toChunks'>;
}

/** Returns the new state, or a shard's new values. */
export async function migrateCopy({ handlers, state, serializer }: Owner, run: MigrationRun): Promise<unknown> {
  const steps = Array.from({ length: run.to - run.from }, (_, i) => handlersFor(handlers, run.from + i + 1)!);
  if (handlers.shard !== undefined) return serializer.run(migrateValues(handlers.shard, state, steps, run));

  const advance = async (step: Handlers, input: unknown): Promise<unknown> => {
    const migrate = (): unknown => runStep(step, input, run.context);
    return run.isChecked ? serializer.run(new MigrationCheck(step).run(input, migrate)) : migrate();
  };

  if (!run.copiesResults) {
    let current = await serializer.copy(state);
    for (const step of steps) current = await advance(step, current);
    return current;
  }

  // Only this function refers to a result, so the heap need not hold both the result and its copy.
  const advanceEncoded = async (step: Handlers, input: Uint8Array[]): Promise<Uint8Array[]> =>
    serializer.toChunks(await advance(step, await serializer.fromChunks(input)));

  let chunks = await serializer.toChunks(state);
  for (const step of steps) chunks = await advanceEncoded(step, chunks);
  return serializer.fromChunks(chunks);
}

const runStep = (step: Handlers, state: unknown, context: MigrationContext): unknown =>
  migrated(step, state, step.stateVersion - 1, step.stateVersion, context);

/** A shard encodes each result, so it needs no copy. Unlike a service's migration, it can pause between its values. */
function* migrateValues(
  shard: ShardHooks,
  state: unknown,
  steps: readonly Handlers[],
  run: MigrationRun,
): Generator<undefined> {
  const checks = run.isChecked ? steps.map((step) => new MigrationCheck(step.shard!.application)) : null;
  const context = Object.freeze({ ...run.context, [IS_CHECKED]: run.isChecked });
  const parts: unknown[] = [];
  for (let part of shard.split(state)) {
    for (const [i, step] of steps.entries()) {
      const before = checks && shard.entriesOf(part);
      part = runStep(step, part, context);
      if (before !== null) yield* checkValues(checks![i]!, before, new Map(shard.entriesOf(part)));
    }
    parts.push(part);
    yield;
  }
  return shard.valuesOf(parts);
}

function* checkValues(
  check: MigrationCheck,
  before: Iterable<readonly [string, Uint8Array]>,
  after: ReadonlyMap<string, Uint8Array>,
): Generator<undefined, void> {
  for (const [key, bytes] of before) {
    try {
      yield* check.run(decodeValue(bytes), () => decodeValue(after.get(key)!));
    } catch (cause) {
      throw failedAtKey(key, cause);
    }
  }
}

/** The key is cut, so that the log has room for the cause. */
export const failedAtKey = (key: string, cause: unknown): Error =>
  new Error(`key ${JSON.stringify(key.slice(0, 80))}: ${messageOf(cause)}`, { cause });
