/**
 * Gives the new homes of keys what they lack, while clients go on:
 *
 *     old home                 new home
 *      ── keys, digests ────►   says which of them it lacks
 *      ── a record ─────────►   has it on disk
 *
 * Every node does so with all that it has: a write that one replica alone has confirmed is nowhere else. The first of them gives, and
 * for the others there is little left to do. A few messages are under way at a time, so that clients don't wait behind them.
 */
import type { NodeId } from '@dsys/transport';
import { digestIn } from './anti-entropy.js';
import { homeOf } from './cluster.js';
import { ticketOf } from './coordinator.js';
import { durableOf, keep, latestOf, replyWhenDurable } from './disk.js';
import { digestOf } from './merkle-tree.js';
import type { MessageBody } from './message.js';
import { compareTickets } from './record.js';
import { mergeIn } from './replica.js';
import type { Outputs, QuorumState } from './state.js';

type Of<Type extends MessageBody['type']> = Extract<MessageBody, { type: Type }>;

/** A record: the node's own, or one that it keeps for another. */
type Kept = readonly [home: NodeId, key: string];

/** Records that one new home is offered, or the one that it lacks. */
export interface Task {
  readonly to: NodeId;
  readonly records: readonly Kept[];
  readonly isLacking: boolean;
}

/** All that a node has to give. */
export interface Moving {
  /** The next one last. */
  readonly tasks: Task[];
  /** The tasks that wait for an answer, by ticket, and when they are sent again. */
  readonly sent: Map<number, Task & { readonly at: number }>;
}

/** Messages under way at a time, and keys in an offer. */
const WINDOW = 32;
const KEYS = 64;

/** Looks for the keys of which the next ring has another home. Records that are kept for others go to the new homes in any case. */
export function beginMoving(s: QuorumState): void {
  const { now, next } = s.rings;
  const offers = new Map<NodeId, Kept[]>();
  for (const [home, shelf] of s.shelves)
    for (const key of shelf.keys()) {
      const [before, after] = [homeOf(now, key), homeOf(next!, key)];
      const isSame = before.length === after.length && before.every((id) => after.includes(id));
      if (home === s.id && isSame && before.includes(s.id)) continue;
      for (const to of after) {
        if (home === s.id && to === s.id) continue;
        if (!offers.has(to)) offers.set(to, []);
        offers.get(to)!.push([home, key]);
      }
    }
  const tasks: Task[] = [];
  for (const [to, all] of offers)
    for (let i = 0; i < all.length; i += KEYS) tasks.push({ to, records: all.slice(i, i + KEYS), isLacking: false });
  s.moving = { tasks, sent: new Map() };
}

/** Sends what there is room for. */
export function goOnMoving(s: QuorumState, now: number, out: Outputs): void {
  const { moving } = s;
  if (moving === null) return;
  for (const [number, { at, ...task }] of moving.sent) {
    if (at > now) break;
    moving.sent.delete(number);
    moving.tasks.push(task);
  }
  while (moving.sent.size < WINDOW && moving.tasks.length > 0) {
    const task = moving.tasks.pop()!;
    if (s.rings.lost.includes(task.to)) continue;
    const number = ++s.lastNumber;
    const message = messageOf(s, number, task);
    if (message === null) continue;
    moving.sent.set(number, { ...task, at: now + s.settings.requestTimeoutMs });
    out.push({ type: 'send', to: [task.to], message, lane: 'bulk' });
  }
  if (moving.sent.size > 0) return;
  // The new homes have what was kept for others: it is dropped, and again where the disk was full. An old copy would come back one day.
  // A record whose new homes are all gone for good stays, for the change that leaves these out.
  const isGiven = (key: string) => homeOf(s.rings.next!, key).some((id) => !s.rings.lost.includes(id));
  const kept = [...s.shelves].flatMap(([home, shelf]) =>
    home === s.id ? [] : [...shelf.keys()].filter(isGiven).map((key) => ({ home, key, record: null })),
  );
  for (const change of kept) if (latestOf(s, change.home, change.key) !== null) keep(s, change);
  if (kept.length === 0) s.moving = null;
}

function messageOf(s: QuorumState, number: number, { records, isLacking }: Task): MessageBody | null {
  const ticket = ticketOf(s, number);
  const there = records.flatMap(([home, key]) => {
    const record = durableOf(s, home, key);
    return record === null ? [] : [{ key, record }];
  });
  const [first] = there;
  if (first === undefined) return null;
  if (isLacking) return { type: 'move', ticket, ...first };
  return { type: 'offer', ticket, keys: there.map(({ key, record }) => ({ key, digest: digestOf(key, record) })) };
}

export function onOffer(s: QuorumState, from: NodeId, { ticket, keys }: Of<'offer'>, out: Outputs): void {
  const lacking = keys.filter(({ key, digest }) => digestIn(s, key) !== digest).map(({ key }) => key);
  out.push({ type: 'send', to: [from], message: { type: 'lacks', ticket, keys: lacking }, lane: 'bulk' });
}

/** Takes a record over. Where there is no room for it, it will be offered again. */
export function onMove(s: QuorumState, from: NodeId, { ticket, key, record }: Of<'move'>, out: Outputs): void {
  if (mergeIn(s, s.id, [key, record], out) === null) return;
  replyWhenDurable(s, { home: s.id, key }, { to: from, message: { type: 'lacks', ticket, keys: [] } }, out);
}

export function onLacks(s: QuorumState, from: NodeId, { ticket, keys }: Of<'lacks'>, now: number, out: Outputs): void {
  const { moving } = s;
  const task = moving?.sent.get(ticket.number);
  if (task?.to !== from || compareTickets(ticket, ticketOf(s, ticket.number)) !== 0) return;
  moving!.sent.delete(ticket.number);
  const lacking = new Set(keys);
  if (!task.isLacking)
    for (const kept of task.records)
      if (lacking.has(kept[1])) moving!.tasks.push({ to: from, records: [kept], isLacking: true });
  goOnMoving(s, now, out);
}
