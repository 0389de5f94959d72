/**
 * The part of a node that clients ask. It asks the replicas of the key, and answers once enough of them have.
 *
 *     siblings       get   read ──► R records, merged
 *                    put   update one replica ──► its record ──► store ──► W copies
 *     newest         get   read ──► R records, the newest
 *                    put   store ──► W copies
 *     linearizable   get   read ──► a majority ──► store the newest, unless a majority has it ──► a majority
 *                    put   read ──► a majority ──► store, above the newest ──► a majority
 *
 * The last two lines are the register of Attiya, Bar-Noy and Dolev (1995), with many writers (Lynch and Shvartsman, 1997).
 */
import type { NodeId } from '@dsys/transport';
import { standInsOf } from './cluster.js';
import { keep, latestOf } from './disk.js';
import type { MessageBody } from './message.js';
import { isMerging, ruleOf } from './prefix-config.js';
import { isEnough } from './quorums.js';
import {
  entriesOf,
  isSameRecord,
  type KeyRecord,
  mergeRecords,
  type RequestId,
  type Timestamp,
  valuesOf,
} from './record.js';
import { isOfRule, isUpdated } from './replica.js';
import { BOTH, homesOf, isServing, joined, placeOf, type RingPosition } from './ring-transition.js';
import type { Heard, Outputs, QuorumState, Request } from './state.js';
import type { QuorumAnswer, QuorumInput } from './types.js';

type Of<Type extends MessageBody['type']> = Extract<MessageBody, { type: Type }>;
type Input<Type extends QuorumInput['type']> = Extract<QuorumInput, { type: Type }>;

/** A request before it is sent. It has all fields from the start: an object that grows costs ten times as much. */
type Draft = Request;

export function get(s: QuorumState, { ref, key, r }: Input<'get'>, now: number, out: Outputs): void {
  if (!isServing(s)) return answer({ ref }, { outcome: 'unavailable' }, out);
  const needed = isLinearizable(s, key) ? 0 : r;
  begin(s, { ...BLANK, ref, kind: 'get', key, needed, to: homeOf(s, key) }, now, out);
}

export function put(s: QuorumState, input: Input<'put'>, now: number, out: Outputs): void {
  const { ref, key, value, context, timeMs, w, standIns } = input;
  if (!isServing(s)) return answer({ ref }, { outcome: 'unavailable' }, out);
  const to = homeOf(s, key);
  const draft: Draft = { ...BLANK, ref, kind: 'put', key, to, needed: w, standIns, value, context };
  switch (ruleOf(s.placement, key)) {
    case 'linearizable':
      // A stand-in is in no majority of the home: it may never count here (Q3).
      begin(s, { ...draft, needed: 0, standIns: false }, now, out);
      return;
    case 'newest': {
      const own = latestOf(s, s.id, key);
      return storeStamped(s, draft, Math.max(timeMs, countAfter(own)), now, out);
    }
    case 'siblings':
      return update(s, draft, now, out);
    default:
      // A change replaces what W replicas have of its part: the one that takes the change may lag behind. It could still have the
      // count of a deleted counter, and an addition would bring that back.
      begin(s, draft, now, out);
  }
}

/** Offers a record to the node for which this one keeps it. */
export function handOff(
  s: QuorumState,
  home: NodeId,
  [key, record]: readonly [string, KeyRecord],
  now: number,
  out: Outputs,
): void {
  begin(s, { ...BLANK, kind: 'handOff', phase: 'storing', key, record, to: [home], needed: 1 }, now, out);
}

export function onFound(
  s: QuorumState,
  from: NodeId,
  { ticket, record, above }: Of<'found'>,
  now: number,
  out: Outputs,
): void {
  const request = requestOf(s, from, ticket);
  if (request === null || !isOfRule(s, request.key, record)) return;
  if (request.phase === 'updating') {
    if (record === null) return;
    s.requests.delete(ticket.number);
    return store(s, { ...request, record, heard: [[from, null]] }, now, out);
  }
  if (request.phase !== 'reading') return;
  const heard = withHeard(request.heard, from, record);
  const next = { ...request, heard, above: Math.max(request.above, above) };
  s.requests.set(ticket.number, next);
  if (next.ref !== null && isEnough(s, next, heard)) return onEnoughRead(s, ticket.number, next, now, out);
  if (next.ref === null) maybeRepair(s, ticket.number, next, out);
}

/** Enough replicas have said what they have. */
function onEnoughRead(s: QuorumState, number: number, request: Request, now: number, out: Outputs): void {
  const { kind, key, heard } = request;
  const newest = newestOf(heard);
  if (kind === 'put') {
    s.requests.delete(number);
    if (isUpdated(s, key)) return update(s, { ...request, record: newest, heard: [] }, now, out);
    return storeStamped(s, request, Math.max(countAfter(newest), request.above + 1), now, out);
  }
  const holders = heard.filter(([, record]) => isSameRecord(record, newest)).map(([id]) => [id, null] as const);
  if (isLinearizable(s, key) && !isEnough(s, request, holders)) {
    // The next reader could miss what this one has seen: a majority must have it first (Q4).
    s.requests.delete(number);
    return store(s, { ...request, record: newest, heard: holders }, now, out);
  }
  answer(request, found(s, key, newest), out);
  const answered = { ...request, ref: null };
  s.requests.set(number, answered);
  maybeRepair(s, number, answered, out);
}

export function onStored(
  s: QuorumState,
  from: NodeId,
  { ticket, newer }: Of<'stored'>,
  now: number,
  out: Outputs,
): void {
  const request = requestOf(s, from, ticket);
  if (request === null || request.phase !== 'storing') return;
  const { kind, key, ref, record } = request;
  if (kind === 'handOff') {
    s.requests.delete(ticket.number);
    // It may have grown meanwhile: then it is offered again.
    if (latestOf(s, from, key) === record) keep(s, { home: from, key, record: null });
    return;
  }
  if (newer !== null && ref !== null && kind === 'put' && ruleOf(s.placement, key) === 'newest') {
    // A clock that runs ahead must not lock the key: the write takes a time above the one that it has met.
    s.requests.delete(ticket.number);
    return storeStamped(s, request, newer + 1, now, out);
  }
  goOnStoring(s, ticket.number, request, withHeard(request.heard, from, null), out);
}

export function onRefused(
  s: QuorumState,
  from: NodeId,
  { ticket, reason }: Of<'refused'>,
  now: number,
  out: Outputs,
): void {
  const request = requestOf(s, from, ticket);
  if (request === null) return;
  if (request.kind === 'handOff') s.requests.delete(ticket.number);
  if (request.phase !== 'updating') return;
  s.requests.delete(ticket.number);
  if (reason === 'siblings') return answer(request, { outcome: 'too-many-siblings' }, out);
  update(s, { ...request, heard: withHeard(request.heard, from, null) }, now, out);
}

/** Asks the silent nodes again, and gives requests up that have waited for long enough. */
export function onPatienceOver(s: QuorumState, now: number, out: Outputs): void {
  // A request that is sent again goes to the end of the map, with a time to come.
  for (const [number, request] of s.requests) {
    if (request.at > now) return;
    s.requests.delete(number);
    if (request.ref === null || request.isLate) giveUp(s, request, out);
    else askAgain(s, number, request, now, out);
  }
}

function askAgain(s: QuorumState, number: number, request: Request, now: number, out: Outputs): void {
  const { key, phase, to, heard, standIns } = request;
  const silent = to.filter((id) => !hasHeard(heard, id));
  for (const id of silent) s.versions.delete(id);
  // Stand-ins have nothing to read. A change of a counter, a set or a map goes by the replicas that have answered, and others keep it.
  if (phase === 'reading' && standIns && heard.length > 0 && s.rings.step < BOTH)
    return onEnoughRead(s, number, request, now, out);
  const mayStandIn = phase === 'storing' && standIns && s.rings.step < BOTH;
  const others = mayStandIn ? standInsOf(s.placement, key).slice(0, silent.length) : [];
  const at = now + halfPatience(s);
  s.requests.set(number, { ...request, to: [...to, ...others], at, isLate: true });
  // A write that one replica may have taken is not given to another: both would stay. But others need not wait for that replica.
  if (phase === 'updating') for (const id of silent) s.silent.add(id);
  else out.push({ type: 'send', to: silent, message: messageOf(s, number, request) });
  for (const [i, id] of others.entries())
    out.push({
      type: 'send',
      to: [id],
      message: { ...(messageOf(s, number, request) as Of<'store'>), home: silent[i]! },
    });
}

function giveUp(s: QuorumState, request: Request, out: Outputs): void {
  const { kind, phase, to, heard } = request;
  for (const id of to) if (!hasHeard(heard, id)) s.silent.add(id);
  if (phase === 'reading' && kind === 'get') repair(s, request, out);
  endRequest(request, out);
}

/** A write that has not begun is not made any more. */
const endRequest = (request: Request, out: Outputs): void =>
  answer(request, { outcome: request.kind === 'get' || request.phase === 'reading' ? 'unavailable' : 'unknown' }, out);

/** Nobody hears this node any more. Clients whose writes have not begun can ask another one, and must not wait: the node may be closed now. */
export function endAll(s: QuorumState, out: Outputs): void {
  for (const request of s.requests.values()) endRequest(request, out);
  s.requests.clear();
}

/**
 * Requests go by other homes from now on. The answers that were heard are those of the old ones: a new home may have been asked before
 * it had anything. So each request begins its phase anew. A replica that has taken a write is waited for.
 */
export function beginAnew(s: QuorumState, now: number, out: Outputs): void {
  for (const [number, request] of [...s.requests]) {
    if (request.phase === 'updating') continue;
    s.requests.delete(number);
    if (request.ref === null) continue;
    const draft = { ...request, heard: [] };
    if (request.phase === 'storing') store(s, draft, now, out);
    else begin(s, { ...draft, to: homeOf(s, request.key) }, now, out);
  }
}

/** Has one replica take the write: this node itself if it is one, else the first that was not silent lately. */
function update(s: QuorumState, draft: Draft, now: number, out: Outputs): void {
  // A node that gets a key back may lack writes of its own: with a new one it would say that it has seen them, and they were replaced.
  const [filled] = homesOf(s, draft.key);
  const home = filled!.filter((id) => !hasHeard(draft.heard, id));
  const writer = home.find((id) => id === s.id) ?? home.find((id) => !s.silent.has(id)) ?? home[0];
  if (writer === undefined) return answer(draft, { outcome: 'unavailable' }, out);
  begin(s, { ...draft, phase: 'updating', to: [writer] }, now, out);
}

function storeStamped(s: QuorumState, draft: Draft, count: number, now: number, out: Outputs): void {
  // Each phase has a number of its own, so no two writes have one stamp.
  const { incarnation } = s.settings;
  const stamp: Timestamp = { count, id: s.id, incarnation, boot: s.boot, number: s.lastNumber + 1 };
  const record: KeyRecord = { type: 'register', stamp, value: draft.value };
  store(s, { ...draft, record, heard: [] }, now, out);
}

/** Has the key's home keep the record. The nodes in `heard` have it already. */
function store(s: QuorumState, draft: Draft, now: number, out: Outputs): void {
  const number = begin(s, { ...draft, phase: 'storing', to: homeOf(s, draft.key) }, now, out);
  if (draft.heard.length > 0) goOnStoring(s, number, s.requests.get(number)!, draft.heard, out);
}

function goOnStoring(s: QuorumState, number: number, request: Request, heard: Heard, out: Outputs): void {
  const { kind, ref, key, to, record } = request;
  const isDone = ref !== null && isEnough(s, request, heard);
  if (isDone) answer(request, kind === 'get' ? found(s, key, record) : { outcome: 'stored' }, out);
  if (to.every((id) => hasHeard(heard, id))) s.requests.delete(number);
  else s.requests.set(number, { ...request, heard, ref: isDone ? null : ref });
}

/** Sends the newest versions to the replicas that lack them, once all have answered. */
function maybeRepair(s: QuorumState, number: number, request: Request, out: Outputs): void {
  if (request.heard.length < request.to.length) return;
  s.requests.delete(number);
  repair(s, request, out);
}

function repair(s: QuorumState, { key, heard }: Request, out: Outputs): void {
  const record = newestOf(heard);
  if (record === null) return;
  const behind = heard.filter(([, other]) => !isSameRecord(other, record)).map(([id]) => id);
  if (behind.length > 0)
    out.push({
      type: 'send',
      to: behind,
      message: { type: 'store', ticket: null, sentAt: lastTicketOf(s), home: null, key, record },
    });
}

function begin(s: QuorumState, draft: Draft, now: number, out: Outputs): number {
  const number = ++s.lastNumber;
  const request: Request = { ...draft, at: now + halfPatience(s), isLate: false };
  s.requests.set(number, request);
  const to = draft.heard.length === 0 ? draft.to : draft.to.filter((id) => !hasHeard(draft.heard, id));
  if (to.length > 0) out.push({ type: 'send', to, message: messageOf(s, number, request) });
  return number;
}

function messageOf(
  s: QuorumState,
  number: number,
  { phase, key, value, context, record }: Request,
): MessageBody & { at: RingPosition } {
  const at = placeOf(s.rings);
  const ticket = ticketOf(s, number);
  switch (phase) {
    case 'reading':
      return { type: 'read', at, ticket, key };
    case 'updating':
      return { type: 'update', at, ticket, key, value, context, over: record };
    case 'storing':
      return { type: 'store', at, ticket, sentAt: lastTicketOf(s), home: null, key, record: record! };
  }
}

const BLANK: Draft = {
  ref: null,
  kind: 'get',
  key: '',
  phase: 'reading',
  to: [],
  needed: 0,
  standIns: false,
  heard: [],
  above: 0,
  value: null,
  context: [],
  record: null,
  at: 0,
  isLate: false,
};

function answer(
  { ref }: Pick<Request, 'ref'>,
  with_: QuorumAnswer | { readonly outcome: 'unknown' },
  out: Outputs,
): void {
  if (ref !== null) out.push({ type: 'answer', ref, answer: with_ });
}

const found = ({ placement }: QuorumState, key: string, record: KeyRecord | null): QuorumAnswer => ({
  outcome: 'found',
  values: isMerging(ruleOf(placement, key)) ? entriesOf(record) : valuesOf(record),
  seen: record?.type === 'versions' ? record.seen : [],
});

/** The request that waits for this answer of this node. Tickets of earlier starts and of other disks are nobody's. */
function requestOf(s: QuorumState, from: NodeId, { incarnation, boot, number }: RequestId): Request | null {
  if (boot !== s.boot || incarnation !== s.settings.incarnation) return null;
  const request = s.requests.get(number);
  return request?.to.includes(from) ? request : null;
}

export const ticketOf = ({ settings, boot }: QuorumState, number: number): RequestId => ({
  incarnation: settings.incarnation,
  boot,
  number,
});

export const lastTicketOf = (s: QuorumState): RequestId => ticketOf(s, s.lastNumber);

const newestOf = (heard: Heard): KeyRecord | null => {
  let newest: KeyRecord | null = null;
  for (const [, record] of heard) newest = mergeRecords(newest, record);
  return newest;
};

const hasHeard = (heard: Heard, id: NodeId): boolean => heard.some(([from]) => from === id);

/** A node that was asked again may answer twice: its last word counts. */
const withHeard = (heard: Heard, id: NodeId, record: KeyRecord | null): Heard =>
  hasHeard(heard, id) ? heard.map((each) => (each[0] === id ? [id, record] : each)) : [...heard, [id, record]];

const countAfter = (record: KeyRecord | null): number => (record?.type === 'register' ? record.stamp.count + 1 : 1);

const homeOf = (s: QuorumState, key: string): readonly NodeId[] => joined(homesOf(s, key));

const isLinearizable = (s: QuorumState, key: string): boolean => ruleOf(s.placement, key) === 'linearizable';

const halfPatience = ({ settings }: QuorumState): number => Math.ceil(settings.requestTimeoutMs / 2);
