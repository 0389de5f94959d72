/**
 * Cluster-wide key listing. Keys are ordered by shard and then by name, so that a page needs no sorted index. The
 * coordinator asks all nodes for the same page, and merges their versions as a read does, which hides deleted keys.
 */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { TOPOLOGY_VERSION } from '../codec/limits.ts';
import type { ListedKey, MessageOf } from '../message.ts';
import { isServing, nodesOf, ringsAt, stageOf } from '../rebalancing/ring-transition.ts';
import {
  compareRequestIds,
  isDeleted,
  type KeyRecord,
  mapValues,
  mergeRecords,
  metadataBytesOf,
} from '../records/record.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { SHARDS, shardOf } from '../storage/shards.ts';
import { SCAN_RECORDS } from '../storage/store.ts';
import { isFilled } from '../topology/own-disk.ts';
import type { QuorumInput } from '../types.ts';
import { matchesRule } from './replica.ts';
import { requestIdOf } from './requests.ts';

/** A listing that this node coordinates. Immutable. */
export interface Listing extends Pick<MessageOf<'list'>, 'prefix' | 'after' | 'limit'> {
  readonly ref: Ref;
  readonly pages: ReadonlyMap<NodeId, Pick<MessageOf<'listed'>, 'keys' | 'last'>>;
  /** The next deadline: first the midpoint of the request timeout, then its end. */
  readonly at: number;
  readonly isLate: boolean;
}

/** Size at which a node ends its page. One more record always fits in a frame. */
const PAGE_BYTES = 48 << 10;
const NO_BYTES = /* @__PURE__ */ new Uint8Array(0);

/** Compares two keys in the order of a listing. */
const compareKeys = (a: string, b: string): number => shardOf(a) - shardOf(b) || (a === b ? 0 : a < b ? -1 : 1);

/** Starts to list one page. */
export function list(s: QuorumState, input: Extract<QuorumInput, { type: 'list' }>, now: number, out: Outputs): void {
  const { ref, prefix, after, limit } = input;
  if (!isServing(s)) return void out.push({ type: 'answer', ref, answer: { outcome: 'unavailable' } });
  ask(s, ++s.lastRequestNumber, { ref, prefix, after, limit, pages: new Map(), at: 0, isLate: false }, now, out);
}

function ask(s: QuorumState, number: number, listing: Listing, now: number, out: Outputs): void {
  const { prefix, after, limit, pages } = listing;
  s.listings.set(number, { ...listing, at: now + Math.ceil(s.settings.requestTimeoutMs / 2) });
  const to = nodesOf(s.rings).filter((id) => !pages.has(id) && !s.rings.lost.includes(id) && !isOlder(s, id));
  out.push({ type: 'send', to, message: { type: 'list', ticket: requestIdOf(s, number), prefix, after, limit } });
}

const isOlder = ({ rings, versions }: QuorumState, id: NodeId): boolean =>
  rings.topology === undefined && (versions.get(id) ?? TOPOLOGY_VERSION) < TOPOLOGY_VERSION;

/** Responds with the next keys on this node, without their values. */
export function onList(
  s: QuorumState,
  from: NodeId,
  { ticket, prefix, after, limit }: MessageOf<'list'>,
  out: Outputs,
): void {
  if (!isFilled(s)) return;

  const table = s.tables.get(s.id)!;
  const first = after === null ? 0 : shardOf(after);
  const keys: ListedKey[] = [];
  let [bytes, examined] = [0, 0];
  let last: string | null = null;

  for (let index = first; index < SHARDS && last === null; index++) {
    const all = table.index.slotsIn(index).map((slot) => table.index.keyAt(slot));
    const names = all.filter((key) => index > first || after === null || key > after);
    for (const key of names.filter((name) => name.startsWith(prefix)).sort()) {
      const record = table.peekAt(table.index.slotOf(key));
      keys.push({ key, record: withoutValues(record) });
      bytes += 3 * key.length + metadataBytesOf(record);
      if (keys.length < limit && bytes < PAGE_BYTES) continue;
      last = key;
      break;
    }

    examined += names.length;

    // End the page early if few keys match, so that the scan does not block the event loop.
    if (last === null && examined >= 16 * SCAN_RECORDS) last = names.sort().at(-1)!;
  }

  out.push({ type: 'send', to: [from], message: { type: 'listed', ticket, keys, last } });
}

const withoutValues = (record: KeyRecord): KeyRecord => mapValues(record, () => NO_BYTES);

/** Records a node's page, and responds once the pages cover a majority of the replicas of every key. */
export function onListed(
  s: QuorumState,
  from: NodeId,
  { ticket, keys, last }: MessageOf<'listed'>,
  out: Outputs,
): void {
  const listing = s.listings.get(ticket.number);
  if (listing === undefined || compareRequestIds(ticket, requestIdOf(s, ticket.number)) !== 0) return;
  if (!keys.every(({ key, record }) => matchesRule(s, key, record))) return;

  const pages = new Map(listing.pages).set(from, { keys, last });
  s.listings.set(ticket.number, { ...listing, pages });
  if (!coversMajorities(s, pages)) return;

  s.listings.delete(ticket.number);
  out.push({
    type: 'answer',
    ref: listing.ref,
    answer: { outcome: 'listed', ...merged([...pages.values()], listing.limit) },
  });
}

const coversMajorities = ({ rings }: QuorumState, pages: Listing['pages']): boolean =>
  ringsAt(rings, stageOf(rings)).every(
    ({ ids, minCopies }) => 2 * ids.filter((id) => !pages.has(id)).length < Math.min(minCopies, ids.length),
  );

/** Merges the pages up to the point that all of them have reached. */
function merged(
  pages: readonly Pick<MessageOf<'listed'>, 'keys' | 'last'>[],
  limit: number,
): { keys: string[]; next: string | null } {
  const [end = null] = pages.flatMap(({ last }) => last ?? []).sort(compareKeys);
  const records = new Map<string, KeyRecord>();
  for (const { key, record } of pages.flatMap(({ keys }) => keys)) {
    if (end === null || compareKeys(key, end) <= 0) records.set(key, mergeRecords(records.get(key) ?? null, record)!);
  }
  const keys = [...records].flatMap(([key, record]) => (isDeleted(record) ? [] : [key])).sort(compareKeys);
  return keys.length > limit ? { keys: keys.slice(0, limit), next: keys[limit - 1]! } : { keys, next: end };
}

/** Asks again after the first half of the timeout, and fails the listing after the second. */
export function onListingTimeouts(s: QuorumState, now: number, out: Outputs): void {
  for (const [number, listing] of s.listings) {
    if (listing.at > now) return;
    s.listings.delete(number);
    const reason = nodesOf(s.rings).some((id) => isOlder(s, id)) && ({ reason: 'upgrade-required' } as const);
    if (listing.isLate) {
      out.push({ type: 'answer', ref: listing.ref, answer: { outcome: 'unavailable', ...reason } });
    } else {
      ask(s, number, { ...listing, isLate: true }, now, out);
    }
  }
}

/** Starts all listings over after the ring or its disks have changed. */
export function restartListings(s: QuorumState, now: number, out: Outputs): void {
  for (const [number, listing] of [...s.listings]) {
    s.listings.delete(number);
    ask(s, ++s.lastRequestNumber, { ...listing, pages: new Map() }, now, out);
  }
}
