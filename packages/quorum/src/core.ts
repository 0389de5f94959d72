/**
 * A node of the store. Its parts are in files of their own:
 *
 *     coordinator.ts   asks the replicas of a key for a client
 *     replica.ts       keeps records
 *     tombstone-gc.ts    forgets deleted keys
 *     anti-entropy.ts     finds what two replicas have not in common
 *     refill.ts        restores the keys of a lost disk from peers
 *     disk.ts          knows what is on disk, and on its way there
 *     membership-change.ts      goes from ring to ring, when nodes come and go
 *     rebalance.ts        gives new homes their records
 *
 * A node that is a replica of a key asks itself with the same messages as others; only that these need no network.
 */
import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { maybeCompare, maybeHandOff, onKeys, onSums, onWant } from './anti-entropy.js';
import { get, onFound, onPatienceOver, onRefused, onStored, put } from './coordinator.js';
import { onPersisted, onWriteRefused, persistChanges } from './disk.js';
import { fingerprintState } from './fingerprint.js';
import { hearVersion, toVersion } from './format-version.js';
import {
  changeNodes,
  dropAgain,
  isChanging,
  maybeAsk,
  maybeForgetPeers,
  maybeGoOn,
  onRing,
  onRingsKept,
  tell,
} from './membership-change.js';
import type { MessageBody, QuorumMessage } from './message.js';
import { goOnMoving, onLacks, onMove, onOffer } from './rebalance.js';
import { advanceRefill, isRefilling, onPeerHashes, onRefillPersisted } from './refill.js';
import { hintCountOf, isOfRule, isUpdated, onRead, onStore, onUpdate } from './replica.js';
import { isHeard, isHomeAt, isServing, placeOf } from './ring-transition.js';
import { cloneState, type Outputs, type QuorumState } from './state.js';
import { isBehindFence, maybeCollect, onCollect, onCollected } from './tombstone-gc.js';
import type { QuorumTypes } from './types.js';

/** See the top of `core.ts`. Made by the protocol's `recover`. */
export class QuorumCore implements CoreOf<QuorumTypes> {
  private readonly s: QuorumState;

  constructor(state: QuorumState) {
    this.s = state;
  }

  step(input: Input<QuorumTypes>, now: number): Output<QuorumTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    take(s, input, now, out);
    advanceRefill(s, now, out);
    const outside = hearOneself(s, out, now);
    maybeGoOn(s);
    const persists: Outputs = [];
    persistChanges(s, persists);
    return toVersion(s, persists.length === 0 ? outside : [...outside, ...(persists as Output<QuorumTypes>[])]);
  }

  deadline(): number | null {
    const { s } = this;
    const at = Math.min(
      firstOf(s.requests)?.at ?? NEVER,
      s.writeAgainAt ?? NEVER,
      s.placement.ids.length > 1 ? s.compareAt : NEVER,
      hintCountOf(s) > 0 ? s.handOffAt : NEVER,
      s.deleted.size > 0 ? s.collectAt : NEVER,
      s.collection?.at ?? NEVER,
      (s.moving && firstOf(s.moving.sent)?.at) ?? NEVER,
      isChanging(s) ? s.askAt : NEVER,
      s.forgetPeersAt ?? NEVER,
      isRefilling(s) ? s.refill!.retryAt : NEVER,
    );
    return at === NEVER ? null : at;
  }

  /** All of it, to be looked at: by monitors, and by whoever draws it. */
  get state(): Readonly<QuorumState> {
    return this.s;
  }

  clone(): this {
    return new QuorumCore(cloneState(this.s)) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return fingerprintState(this.s, now, rename);
  }
}

const NEVER = Number.POSITIVE_INFINITY;

const firstOf = <T>(all: ReadonlyMap<unknown, T>): T | undefined => all.values().next().value;

function take(s: QuorumState, input: Input<QuorumTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      return hear(s, input.from, input.message, now, out);
    case 'get':
      return get(s, input, now, out);
    case 'put':
      return put(s, input, now, out);
    case 'changeNodes':
      return changeNodes(s, input, out);
    case 'timeout':
      if (s.writeAgainAt !== null && now >= s.writeAgainAt) {
        s.writeAgainAt = null;
        dropAgain(s);
      }
      onPatienceOver(s, now, out);
      maybeHandOff(s, now, out);
      maybeCollect(s, now, out);
      goOnMoving(s, now, out);
      maybeAsk(s, now, out);
      maybeForgetPeers(s, now, out);
      return maybeCompare(s, now, out);
    case 'persisted':
      onPersisted(s, input.id, input.position, out);
      onRefillPersisted(s, now);
      onRingsKept(s, input.id, now, out);
      return goOnMoving(s, now, out);
    case 'refused':
      return onWriteRefused(s, input.id, now, out);
    default: // There is no log, so there is nothing to propose to it.
      return;
  }
}

/** Takes a message of another node, unless that goes by another ring, or is further away than a step. */
function hear(s: QuorumState, from: NodeId, message: QuorumMessage, now: number, out: Outputs): void {
  s.silent.delete(from);
  hearVersion(s, from, message);
  if (message.type === 'ring') return onRing(s, from, message, out);
  if (isServing(s) && isHeard(s, from, message.at)) return receive(s, from, message, message.at.stage, now, out);
  tell(s, [from], out);
}

function receive(s: QuorumState, from: NodeId, message: MessageBody, stage: number, now: number, out: Outputs): void {
  switch (message.type) {
    case 'read':
      return onRead(s, from, message, out);
    case 'update':
      // It is sent once, with its ticket.
      if (message.over !== null && from !== s.id && isBehindFence(s, from, message.ticket)) return;
      return isHomeAt(s, stage, s.id, message.key) &&
        isUpdated(s, message.key) &&
        isOfRule(s, message.key, message.over)
        ? onUpdate(s, from, message, out)
        : undefined;
    case 'store':
      if (from !== s.id && isBehindFence(s, from, message.sentAt)) return;
      return isHomeAt(s, stage, message.home ?? s.id, message.key) && isOfRule(s, message.key, message.record)
        ? onStore(s, from, message, out)
        : undefined;
    case 'found':
      return onFound(s, from, message, now, out);
    case 'stored':
      return onStored(s, from, message, now, out);
    case 'refused':
      return onRefused(s, from, message, now, out);
    case 'sums':
      onPeerHashes(s, from, message, stage, now);
      return onSums(s, from, message, out);
    case 'keys':
      return onKeys(s, from, message, out);
    case 'want':
      return onWant(s, from, message, out);
    case 'collect':
      return onCollect(s, from, message, out);
    case 'collected':
      return onCollected(s, from, message, now, out);
    case 'offer':
      return onOffer(s, from, message, out);
    case 'move':
      return isHomeAt(s, stage, s.id, message.key) && isOfRule(s, message.key, message.record)
        ? onMove(s, from, message, out)
        : undefined;
    case 'lacks':
      return onLacks(s, from, message, now, out);
    case 'ring':
      return;
    default:
      return unreachable(message);
  }
}

/** Takes out what this node has said to itself, and lets it hear that in the same step. All else says where the node stands. */
function hearOneself(s: QuorumState, said: Outputs, now: number): Output<QuorumTypes>[] {
  const outside: Output<QuorumTypes>[] = [];
  const at = placeOf(s.rings);
  // Hearing a message may make the node say more: `said` grows meanwhile.
  for (const output of said) {
    if (output.type !== 'send') {
      outside.push(output);
      continue;
    }
    const { message } = output;
    const all = output.to as readonly NodeId[];
    const to = all.includes(s.id) ? all.filter((id) => id !== s.id) : all;
    if (to.length > 0)
      outside.push({ ...output, to, message: message.at === at ? (message as QuorumMessage) : { ...message, at } });
    if (to.length < all.length) receive(s, s.id, message, at.stage, now, said);
  }
  return outside;
}

/** Says with each message where this node stands. */
export function from(s: QuorumState, outputs: Outputs): Output<QuorumTypes>[] {
  const at = placeOf(s.rings);
  return toVersion(
    s,
    outputs.map((output) => (output.type === 'send' ? { ...output, message: { ...output.message, at } } : output)),
  );
}
