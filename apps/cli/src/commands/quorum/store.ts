/** Discovers a store's membership through the admin API. */

import type { QuorumMember } from '@dsys/quorum';
import type { OperatorStatus } from '@dsys/quorum/operator';
import type { Context } from '../../shared/context.js';
import { inputError } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { type Found, type OperatorOptions, Operators } from '../../shared/operators.js';
import { shellWord } from '../../shared/shell-word.js';

/** The response to a membership change or a new prefix. */
export interface Changed {
  readonly outcome: string;
  readonly reason?: string;
  readonly message?: string;
}

type Ring = OperatorStatus['ring'];
type NewInRing = 'epoch' | 'targetMembers' | 'voters' | 'waitingFor' | 'lost' | 'refilling' | 'scannedPercent';
type NewInStatus = 'storeId' | 'replicationFactor' | 'down' | 'heapBytes' | 'quotaBytes' | 'addedPrefixes';
type WithOptional<T, Keys extends keyof T> = Omit<T, Keys> & Partial<Pick<T, Keys>>;

/** The status of a node of any release. Older releases lack the optional fields. */
export type Status = WithOptional<Omit<OperatorStatus, 'ring'>, NewInStatus> & {
  readonly ring: WithOptional<Ring, NewInRing>;
};

/** A node that has responded. */
export interface Responder {
  readonly url: string;
  readonly status: Status;
}

export type StoreOperators = Operators<Status, Changed>;

export const operatorsOf = (context: Context, options: OperatorOptions): StoreOperators =>
  new Operators(context, 'quorum', options);

/** Returns the reachable members, starting with the one that has the latest topology. */
export const membersOf = (found: readonly Found<Status>[]): Responder[] =>
  found
    .flatMap((each) => (each.status !== null && each.status.ring.membership === 'member' ? [each] : []))
    .sort(
      ({ status: { ring: a } }, { status: { ring: b } }) => b.version - a.version || (b.epoch ?? 0) - (a.epoch ?? 0),
    );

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
  // Older releases report no ID. Within one store, two rings of the same version share a node.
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
  throw inputError(`no node of the store answers: ${why.join('; ')}`, 'Pass other nodes with --url.');
}

/** Returns the members after all requested changes. */
export const targetOf = ({ ring }: Status): readonly QuorumMember[] =>
  ring.targetMembers ?? ring.nextMembers ?? ring.members;

/** Whether a membership change is in progress or queued. */
export const isChanging = (status: Status): boolean =>
  status.ring.next !== null || idsOf(targetOf(status)).sort().join() !== [...status.ring.nodes].sort().join();

/** Whether the nodes decide the topology by consensus. They do once all of them support it. */
export const hasEpoch = ({ ring }: Status): boolean => (ring.epoch ?? 0) > 0;

/** Returns the members of either ring to which this node's transport cannot connect. It may still dial removed nodes. */
export const unreachableFrom = ({ ring, warnings }: Status): string[] =>
  warnings
    .flatMap((warning) => (warning.kind === 'unreachable' ? [warning.peer] : []))
    .filter((id) => ring.nodes.includes(id) || ring.next?.includes(id));

/** Returns the peers that this node considers down. Older nodes have no heartbeats. */
export const downOf = (status: Status): readonly string[] => status.down ?? unreachableFrom(status);

export const idsOf = (members: readonly QuorumMember[]): string[] => members.map(({ id }) => id);

/** Formats node IDs as a list. */
export const names = (ids: readonly string[]): string => ids.map((id) => showText(id)).join(', ');

/** Formats node IDs as the operands of a command. */
export const operands = (ids: readonly string[]): string => ids.map(shellWord).join(' ');

/** Formats the statement that these nodes are down. */
export const areDown = (ids: readonly string[]): string => `${names(ids)} ${ids.length === 1 ? 'is' : 'are'} down`;
