/** Discovers a store's membership through the admin API. */

import type { QuorumMember } from '@dsys/quorum';
import type { OperatorStatus } from '@dsys/quorum/operator';
import type { Context } from '../../shared/context.ts';
import { inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { accessProblemOf, type Found, type OperatorOptions, Operators } from '../../shared/operators.ts';
import { shellWord } from '../../shared/shell-word.ts';

/** The response to a membership change or a new prefix. */
export interface Changed {
  readonly outcome: string;
  readonly reason?: string;
  readonly message?: string;
}

export type Status = OperatorStatus;

/** A node that has responded. */
export interface Responder {
  readonly url: string;
  readonly status: Status;
}

/** The admin API of a store's nodes. */
export class StoreOperators extends Operators<Status, Changed> {
  constructor(context: Context, options: OperatorOptions) {
    super(context, 'quorum', options);
  }
}

/** Returns the reachable members, starting with the one that has the latest topology. */
export const membersOf = (found: readonly Found<Status>[]): Responder[] =>
  found
    .flatMap((each) => (each.status !== null && each.status.ring.membership === 'member' ? [each] : []))
    .sort(({ status: { ring: a } }, { status: { ring: b } }) => b.version - a.version || b.epoch - a.epoch);

/** Describes the separate stores to which the responding members belong, or returns null if there is one. */
export function splitOf(found: readonly Found<Status>[]): { readonly message: string; readonly hint: string } | null {
  const stores: Status[][] = [];
  for (const { status } of membersOf(found)) {
    const store = stores.find((others) => !others.some((other) => areSeparate(status, other)));
    if (store === undefined) {
      stores.push([status]);
    } else {
      store.push(status);
    }
  }

  if (stores.length < 2) return null;

  const listed = stores.map((store) => `${showText(store[0]!.cluster)} on ${names(store.map(({ id }) => id))}`);
  return {
    message: `these nodes belong to ${stores.length} separate stores: ${listed.join('; ')}`,
    hint: 'Pass the nodes of one store with --url. If a backup was restored more than once, keep one store and copy what you need from the others. Then start their nodes on empty folders, and add them with dsys quorum add.',
  };
}

function areSeparate(a: Status, b: Status): boolean {
  if (a.cluster !== b.cluster) return true;
  if (a.storeId && b.storeId) return a.storeId !== b.storeId;
  // A node has no ID before its store's first epoch. Within one store, two rings of the same version share a node.
  return a.ring.version === b.ring.version && !a.ring.nodes.some((id) => b.ring.nodes.includes(id));
}

/**
 * Returns the member with the latest topology, and all responses. Throws an input error if no member responds, or the
 * members belong to separate stores.
 */
export async function latestOf(
  operators: StoreOperators,
): Promise<Responder & { readonly found: readonly Found<Status>[] }> {
  const found = await operators.survey();
  const split = splitOf(found);
  if (split !== null) throw inputError(split.message, split.hint);
  const [latest] = membersOf(found);
  if (latest !== undefined) return { ...latest, found };
  const why = found.map((each) => `${each.url}: ${each.status === null ? each.problem : each.status.ring.membership}`);
  const refusal = accessProblemOf(found);
  if (refusal !== null) throw inputError(`${refusal}: ${why.join('; ')}`);
  throw inputError(`no node of the store answers: ${why.join('; ')}`, 'Pass other nodes with --url.');
}

/** Whether a membership change is in progress or queued. */
export const isChanging = ({ ring }: Status): boolean =>
  ring.next !== null || idsOf(ring.targetMembers).sort().join() !== [...ring.nodes].sort().join();

/** Whether the nodes decide the topology by consensus. They do once all of them have started. */
export const hasEpoch = ({ ring }: Status): boolean => ring.epoch > 0;

/** Returns the members of either ring to which this node's transport cannot connect. It may still dial removed nodes. */
export const unreachableFrom = ({ ring, warnings }: Status): string[] =>
  warnings
    .flatMap((warning) => (warning.kind === 'unreachable' ? [warning.peer] : []))
    .filter((id) => ring.nodes.includes(id) || ring.next?.includes(id));

export const idsOf = (members: readonly QuorumMember[]): string[] => members.map(({ id }) => id);

/** Formats node IDs as a list. */
export const names = (ids: readonly string[]): string => ids.map((id) => showText(id)).join(', ');

/** Formats node IDs as the operands of a command. */
export const operands = (ids: readonly string[]): string => ids.map(shellWord).join(' ');

/** Formats the statement that these nodes are down. */
export const areDown = (ids: readonly string[]): string => `${names(ids)} ${ids.length === 1 ? 'is' : 'are'} down`;
