/**
 * Serializes all state that can affect a node's behavior, for model checking. Times are relative to `now`, write IDs
 * are relative to the last write, and node IDs are renamed. Derived state is omitted, as are the sizes and positions
 * that only affect when the log is compacted.
 */
import type { Rename } from '@dsys/core';
import { shownCollected, shownRecord, shownRings, shownSaid } from './codec/fingerprints.js';
import type { MessageBody } from './message.js';
import type { Task } from './rebalance.js';
import type { Change, QuorumState, Request } from './state.js';
import { renamed } from './version-vector.js';

/** Returns the fingerprint of a node's state. */
export function fingerprintState(s: QuorumState, now: number, rename: Rename = (id) => id): string {
  const { random, memory, memoryAsked, shelves, inFlight, replies, requests, silent } = s;
  const shownChange = ({ home, key, record }: Change) =>
    `${rename(home)} ${JSON.stringify(key)} ${shownRecord(record, rename)}`;
  const kept = Array.from(shelves, ([home, shelf]) =>
    Array.from(shelf, ([key, record]) => shownChange({ home, key, record })),
  );
  const since = (at: number | null) => (at === null ? '' : at - now);
  return [
    `${rename(s.id)} ${s.boot} ${shownMemory(memory)} ${shownMemory(memoryAsked)} @${since(s.writeAgainAt)}`,
    kept.flat().sort().join('\n'),
    inFlight.map(({ id, changes }) => `${id - s.lastId}:${changes.map(shownChange).join()}`).join('\n'),
    replies
      .map(({ id, to, message }) => {
        // The ring position is overwritten when the reply is sent.
        const said = Object.assign({}, message, { at: undefined }) as MessageBody;
        const shown = said.type === 'found' ? shownRecord(said.record, rename) : shownSaid(said, rename);
        return `${id - s.lastId} ${rename(to)} ${JSON.stringify(message.ticket)} ${shown}`;
      })
      .join('\n'),
    Array.from(requests, ([number, request]) => shownRequest(number, request, now, rename)).join('\n'),
    `${s.lastNumber} ${Array.from(silent, rename).sort().join()}`,
    `${since(s.compareAt)} ${s.comparedWith} ${since(s.handOffAt)} ${since(s.collectAt)}`,
    shownCollected(s.collected, rename),
    shownCollected(s.collectedAsked, rename),
    shownCollection(s.collection, now, rename),
    shownRings(s.rings, rename),
    s.ringsWanted === s.rings ? '' : shownRings(s.ringsWanted, rename),
    `${Array.from(s.stages, ([id, stage]) => `${rename(id)}:${stage}`)} ${[...s.changing.keys()]} ${s.nextChanges.map(({ ref }) => ref)} @${since(s.askAt)} @${since(s.forgetPeersAt)}`,
    shownMoving(s.moving, now, rename) + shownRefill(s.refill, now, rename),
    s.versions.size === 0 ? '' : Array.from(s.versions, ([id, reads]) => `${rename(id)}:${reads}`).join(),
    `${random.a},${random.b},${random.c},${random.counter}`,
  ].join('\n|');
}

const shownMemory = (memory: QuorumState['memoryAsked']): string =>
  memory === null ? '' : `${memory.life}.${memory.losses}${memory.hasForgotten ? 'f' : ''}`;

function shownCollection(collection: QuorumState['collection'], now: number, rename: Rename): string {
  if (collection === null) return '';
  const { number, step, keys, heard, at } = collection;
  const upTo = Array.from(heard, ([id, last]) => [rename(id), last]);
  return `${number} ${step} ${JSON.stringify([keys.map(({ key }) => key), upTo])} @${at - now}`;
}

const shownMoving = (moving: QuorumState['moving'], now: number, rename: Rename): string =>
  moving === null
    ? ''
    : JSON.stringify([
        moving.tasks.map((task) => shownTask(task, rename)),
        Array.from(moving.sent, ([number, { at, ...task }]) => [number, shownTask(task, rename), at - now]),
      ]);

function shownRefill(refill: QuorumState['refill'], now: number, rename: Rename): string {
  if (refill === null) return '';
  const unverified = Array.from(refill.unverified, ([peer, branches]) => [rename(peer), [...branches]]);
  return JSON.stringify([unverified, refill.responsesDue, refill.requested, refill.retryAt - now]);
}

const shownTask = ({ to, records, isLacking }: Task, rename: Rename) => [
  rename(to),
  records.map(([home, key]) => [rename(home), key]),
  isLacking,
];

function shownRequest(number: number, request: Request, now: number, rename: Rename): string {
  const { ref, kind, key, phase, to, needed, standIns, heard, above, value, context, record, at, isLate } = request;
  return [
    number,
    ref,
    `${kind} ${phase} ${JSON.stringify(key)} ${needed}^${above}${standIns ? 's' : ''}${isLate ? 'l' : ''} @${at - now}`,
    to.map(rename).join(),
    Array.from(heard, ([id, had]) => `${rename(id)}:${shownRecord(had, rename)}`).join(),
    value,
    context.map(({ by, count }) => `${renamed(by, rename)}:${count}`).join(),
    shownRecord(record, rename),
  ].join(' ');
}
