/** A shard's part of a trial; see `../trial-runs.ts`. Its commands run on copies, so there is nothing to undo. */
import type { Handler } from '../definition.ts';
import type { CommandContext } from '../types.ts';
import { encodeResult, runCommand } from './execution.ts';
import type { Held } from './messages.ts';
import type { EntryContext, ShardState } from './state.ts';
import { readValues } from './store.ts';

/**
 * Returns the digest of the values that a call would write. It ignores the shard's locks and pauses, because the call
 * may be applied after they have ended.
 *
 * @throws Error if the command fails, or a value belongs to another state version.
 */
export function tryOut(
  state: ShardState,
  context: CommandContext,
  handler: Handler,
  request: readonly unknown[],
): number {
  const entry = context as EntryContext;
  const { keys, held, args } = callOf(request);
  if (held.some(({ stateVersion }) => stateVersion !== entry.release.stateVersion)) {
    throw new Error('The shard of a locked key has another state version.');
  }

  const locked = held.flatMap(({ values }) => values);
  const ownKeys = [...new Set(keys)].filter((key) => !locked.some(([other]) => other === key));
  runCommand(state, entry, { handler, keys, args }, [...locked, ...readValues(state, ownKeys)], encodeResult, held);
  return entry.shardDigest!;
}

/** A request has one of the two forms that `commandOf` in `definition.ts` describes. */
function callOf([keys, ...rest]: readonly unknown[]): { keys: string[]; held: Held[]; args: unknown[] } {
  if (typeof keys === 'string') return { keys: [keys], held: [], args: rest };
  const [, held, ...args] = rest;
  return { keys: keys as string[], held: (held as Held[] | null) ?? [], args };
}
