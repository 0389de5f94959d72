/**
 * The in-flight messages to honest replicas, as displayed. The user delivers votes, suspicions and view changes. Catch-up
 * messages, vouches and messages to Byzantine replicas are delivered immediately.
 */
import type { PbftCore, PbftMessage, PbftState, PbftTypes, Signature } from '@dsys/pbft';
import { type Frame, named, type World } from '@dsys/sim';
import type { Ledger } from './ledger.ts';
import { buyerOf, clusterOf, protocol, REPLICAS } from './system.ts';

export type Net = World<PbftTypes, string>;

/** In the order in which a round delivers them. `REPLY` goes to the client. */
export const KINDS = ['NEW-VIEW', 'PRE-PREPARE', 'PREPARE', 'COMMIT', 'REPLY', 'SUSPECT', 'VIEW-CHANGE'] as const;
export type Kind = (typeof KINDS)[number];

export interface InFlightMessage {
  readonly kind: Kind;
  readonly from: string;
  readonly to: string;
  /** The buyer whom it is for, or the view: `view 1`. */
  readonly says: string;
}

/** A message that a replica sent, with its simulated frame. */
export interface Posted extends InFlightMessage {
  readonly frame: Frame;
  readonly message: PbftMessage;
}

const MESSAGES = new WeakMap<Uint8Array, PbftMessage>();

/** All who hear a broadcast share its bytes. */
function messageIn({ bytes }: Frame): PbftMessage {
  let message = MESSAGES.get(bytes);
  if (message === undefined) MESSAGES.set(bytes, (message = protocol.decodeMessage(bytes)));
  return message;
}

export const stateIn = (net: Net, id: string): Readonly<PbftState> =>
  (net.nodes.get(id)!.executor!.core as PbftCore).state;

/** A message's kind and label, or null for a catch-up message. */
function readingOf(message: PbftMessage): Pick<InFlightMessage, 'kind' | 'says'> | null {
  switch (message.type) {
    case 'prePrepare':
      return { kind: 'PRE-PREPARE', says: buyerOf(message.vote.digest) };
    case 'prepare':
      return { kind: 'PREPARE', says: buyerOf(message.vote.digest) };
    case 'commit':
      return { kind: 'COMMIT', says: buyerOf(message.vote.digest) };
    case 'suspect':
      return { kind: 'SUSPECT', says: `view ${Math.max(...message.suspicions.map(({ view }) => view)) + 1}` };
    case 'viewChange':
      return { kind: 'VIEW-CHANGE', says: `view ${message.viewChange.view}` };
    case 'newView':
      return { kind: 'NEW-VIEW', says: `view ${message.newView.view}` };
    default:
      return null;
  }
}

/** A replica's current entry: the first unexecuted one, provided that a message refers to it. */
export function shownEntry(net: Net, id: string): number {
  const { lastExecuted, slots } = stateIn(net, id);
  const isStarted =
    slots.has(lastExecuted + 1) || postedTo(net, id).some(({ message }) => sequenceOf(message) === lastExecuted + 1);
  return isStarted ? lastExecuted + 1 : Math.max(1, lastExecuted);
}

const sequenceOf = (message: PbftMessage): number | null => ('vote' in message ? message.vote.sequence : null);

/** All in-flight messages to a replica, oldest first. */
function postedTo(net: Net, id: string): Posted[] {
  const posted = net.network.inOrder().flatMap((frame): Posted[] => {
    if (frame.to !== id) return [];
    const message = messageIn(frame);
    const reading = readingOf(message);
    return reading === null ? [] : [{ ...reading, from: frame.from, to: id, frame, message }];
  });
  return posted.sort((a, b) => a.frame.number - b.frame.number);
}

/** The messages that can be delivered to a replica: those about its entry, and about views. */
export function messagesTo(net: Net, id: string): Posted[] {
  const entry = shownEntry(net, id);
  return postedTo(net, id).filter(({ message }) => (sequenceOf(message) ?? entry) === entry);
}

/** Delivers all messages that the user does not control, until none remain. */
export function settle(net: Net, traitors: readonly string[]): void {
  for (;;) {
    dropStale(net);
    const next = net.network
      .inOrder()
      .filter((frame) => traitors.includes(frame.to) || readingOf(messageIn(frame)) === null)
      .sort((a, b) => a.number - b.number)[0];
    if (next === undefined) return;
    net.perform(named({ type: 'deliver', frame: next.id }));
  }
}

function dropStale(net: Net): void {
  for (const frame of net.network.inOrder())
    if (isStale(net, frame)) net.perform(named({ type: 'drop', frame: frame.id }));
}

const isBy =
  (replica: number) =>
  (signed: Signature): boolean =>
    signed.replica === replica;

/** Whether a message is a duplicate or obsolete, and so has no effect. */
function isStale(net: Net, frame: Frame): boolean {
  const { view, isActive, lastExecuted, slots, suspicions, viewChanges } = stateIn(net, frame.to);
  const message = messageIn(frame);
  switch (message.type) {
    case 'requests':
      return message.requests.every(({ client }) => ledgerOf(net, frame.to).includes(client));
    case 'vouchedPrePrepare':
      return true; // All replicas authorize both buyers, so it repeats a PRE-PREPARE that the user delivers.
    case 'suspect':
      return message.suspicions.every(
        (each) => each.view < view || each.view <= (suspicions[each.replica]?.view ?? -1),
      );
    case 'newView':
      return message.newView.view < view || (message.newView.view === view && isActive);
    case 'viewChange': {
      const { viewChange } = message;
      const known = viewChanges[viewChange.replica]?.view ?? -1;
      return viewChange.view < view || known >= viewChange.view || (viewChange.view === view && isActive);
    }
    case 'prePrepare':
    case 'prepare':
    case 'commit': {
      const { vote, type } = message;
      if (vote.sequence < lastExecuted || (vote.view < view && type !== 'commit')) return true;
      const slot = slots.get(vote.sequence);
      // The decision of others has come with this very vote in it.
      const { decided } = slot ?? { decided: null };
      if (type === 'commit' && decided?.digest === vote.digest && decided.signatures.some(isBy(vote.replica)))
        return true;
      const votes = type === 'prepare' ? slot?.prepares : slot?.commits;
      const known = type === 'prePrepare' ? slot?.proposal : votes?.[vote.replica];
      return known?.view === vote.view && known.digest === vote.digest;
    }
    default:
      return false;
  }
}

/** The buyers in the ledger of a replica, in their order. */
export const ledgerOf = (net: Net, id: string): readonly string[] => (net.nodes.get(id)!.machine as Ledger).buyers;

/** The last view whose primary a replica has suspected, or -1. */
export const suspectedBy = (net: Net, id: string): number => stateIn(net, id).suspicions[indexOf(id)]?.view ?? -1;

export const initialOf = (id: string): string => id.slice(0, 1);
export const indexOf = (id: string): number => REPLICAS.indexOf(id);
/** The replica that leads a view. */
export const primaryIn = (view: number): string => REPLICAS[view % clusterOf.replicas.length]!;
