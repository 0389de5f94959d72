/** Captions: each event in the paper's terms, in at most 15 words. */
import { plural } from '../kit/format.ts';
import { listed } from '../player/acts.ts';
import { type InFlightMessage, ledgerOf, primaryIn, shownEntry, stateIn, suspectedBy } from './messages.ts';
import { type Action, differenceIn, honestIn, nextRound, type State, traitorsIn } from './state.ts';
import { buyerOf } from './system.ts';
import { rowsOf } from './vote-table.ts';

/** `bolt has`, `bolt and corn have`, `All four have`. */
const have = (ids: readonly string[]): string =>
  `${ids.length === 4 ? 'All four' : listed(ids)} ${plural(ids.length, 'has', 'have')}`;

export function narrate(before: State, action: Action, after: State): string {
  const difference = differenceIn(after);
  if (difference !== null) {
    const [a, b] = difference;
    const [ofA, ofB] = difference.map((id) => ledgerOf(after.net, id)[0]);
    return `${a} records ${ofA}, but ${b} records ${ofB}. The signatures identify the traitors.`;
  }
  if (isOver(after) && !isOver(before)) return conclusion(after);

  switch (action.type) {
    case 'ask':
      return asked(after);
    case 'time':
      return waited(before, after);
    case 'round':
      return received(before, nextRound(before), after);
    case 'deliver':
      return received(before, [action], after);
  }
}

/** With one traitor, the losing request is ordered last, so the last votes are not for the owner. */
const isOver = (state: State): boolean =>
  state.scene === 'one' && honestIn(state).every((id) => ledgerOf(state.net, id).length === 2);

function conclusion(state: State): string {
  const [owner, loser] = ledgerOf(state.net, honestIn(state)[0]!);
  return `${loser}’s request commits too late. All honest ledgers agree: the house is ${owner}’s.`;
}

function asked({ scene, asked: buyers }: State): string {
  const buyer = buyers.at(-1)!;
  if (scene === 'silent')
    return 'Ann requests the house. The primary, acme, should order her request, but stays silent.';
  if (scene !== 'none')
    return `${scene === 'one' ? 'acme equivocates, signing' : 'acme and dune equivocate, signing'} both Ann and Bob for entry 1.`;
  return `${buyer} requests the house. The primary, acme, assigns entry ${buyers.length} and broadcasts PRE-PREPARE.`;
}

/** The honest replicas of which this has become true. */
const newly = (before: State, after: State, is: (state: State, id: string) => boolean): string[] =>
  honestIn(after).filter((id) => !is(before, id) && is(after, id));

const entryOf = ({ net }: State, id: string): number => shownEntry(net, id);
const hasExecuted = ({ net }: State, id: string, entry: number): boolean => stateIn(net, id).lastExecuted >= entry;

function waited(before: State, after: State): string {
  const suspecting = honestIn(after).filter((id) => suspectedBy(after.net, id) > suspectedBy(before.net, id));
  const caughtUp = newly(before, after, (state, id) => hasExecuted(state, id, 1));
  const seconds = (after.net.now / 1_000_000).toFixed(1);
  if (caughtUp.length > 0)
    return `${listed(caughtUp)} ${plural(caughtUp.length, 'fetches', 'fetch')} the signed decision: entry 1 is ${ledgerOf(after.net, caughtUp[0]!)[0]}.`;
  if (suspecting.length === 0)
    return `${seconds} seconds have passed. The replicas resend messages that may have been lost.`;
  const view = suspectedBy(after.net, suspecting[0]!) + 1;
  const timeout = `${listed(suspecting)} ${plural(suspecting.length, 'times', 'time')} out on ${primaryIn(view - 1)}`;
  return suspecting.some((id) => stateIn(after.net, id).view >= view)
    ? `${timeout}. Two suspicions justify a VIEW-CHANGE.`
    : `${timeout} and ${plural(suspecting.length, 'sends', 'send')} SUSPECT, requesting view ${view}.`;
}

function received(before: State, messages: readonly InFlightMessage[], after: State): string {
  const { kind } = messages[0]!;
  switch (kind) {
    case 'PRE-PREPARE':
      return proposed(messages, after);
    case 'PREPARE':
    case 'COMMIT':
      return voted(before, messages, after);
    case 'REPLY':
      return replied(messages, after);
    case 'NEW-VIEW': {
      const ids = [...new Set(messages.map(({ to }) => to))];
      return `${listed(ids)} ${plural(ids.length, 'checks', 'check')} the signatures, and ${plural(ids.length, 'follows', 'follow')} ${messages[0]!.from} into ${messages[0]!.says}.`;
    }
    case 'SUSPECT':
    case 'VIEW-CHANGE':
      return viewWanted(before, messages, after);
  }
}

function proposed(messages: readonly InFlightMessage[], after: State): string {
  const accepts = ({ to, says }: InFlightMessage): boolean => {
    const { slots } = stateIn(after.net, to);
    const { proposal } = slots.get(entryOf(after, to)) ?? { proposal: null };
    return proposal !== null && buyerOf(proposal.digest) === says;
  };
  const accepted = messages.filter(accepts);
  const { from, to } = messages[0]!;
  const entry = entryOf(after, to);
  if (accepted.length === 0) {
    const { proposal } = stateIn(after.net, to).slots.get(entry) ?? { proposal: null };
    if (proposal === null) return `${to} is in another view, and ignores the proposal from ${from}.`;
    return `${to} already accepted ${buyerOf(proposal.digest)}. It rejects this proposal, which proves that ${from} equivocates.`;
  }
  const buyers = [...new Set(accepted.map(({ says }) => says))];
  const [ids = [], others = []] = buyers.map((buyer) =>
    accepted.filter(({ says }) => says === buyer).map(({ to }) => to),
  );
  const first = `${listed(ids)} ${plural(ids.length, 'accepts', 'accept')}`;
  return others.length === 0
    ? `${first} that entry ${entry} is ${buyers[0]}. ${plural(ids.length, 'It', 'Each')} broadcasts PREPARE.`
    : `${first} ${buyers[0]}, but ${listed(others)} ${plural(others.length, 'accepts', 'accept')} ${buyers[1]}. Each broadcasts PREPARE.`;
}

function voted(before: State, messages: readonly InFlightMessage[], after: State): string {
  const isPrepare = messages[0]!.kind === 'PREPARE';
  const entry = entryOf(before, messages[0]!.to);
  const certificateIn = ({ net }: State, id: string) => {
    const slot = stateIn(net, id).slots.get(entry);
    if (!isPrepare) return slot?.decided ?? null;
    return slot?.prepared?.view === slot?.proposal?.view ? (slot?.prepared ?? null) : null;
  };
  const done = newly(before, after, (state, id) => certificateIn(state, id) !== null);
  if (done.length === 0) return describeVote(messages[0]!, after, certificateIn(before, messages[0]!.to) !== null);
  const buyers = [...new Set(done.map((id) => buyerOf(certificateIn(after, id)!.digest)))];
  const votes = buyers.map((buyer) => {
    const ids = done.filter((id) => buyerOf(certificateIn(after, id)!.digest) === buyer);
    return `${have(ids)} 3 ${isPrepare ? 'votes' : 'COMMITs'} for ${buyer}`;
  });
  if (votes.length > 1) return `${votes.join(', but ')}.`;
  return isPrepare
    ? `${votes[0]}, a quorum, and ${plural(done.length, 'sends', 'send')} COMMIT.`
    : `${votes[0]}: entry ${entry} is final.`;
}

/** One vote that completes no certificate. */
function describeVote({ kind, from, to, says }: InFlightMessage, after: State, hadQuorum: boolean): string {
  const vote = `${to} receives ${from}’s ${kind} for ${says}`;
  if (hadQuorum) return `${vote}, but already has a quorum.`;
  const { have: count, seats } = rowsOf(after, to).find(({ title }) => title === kind)!;
  const matching = seats.filter(({ cells }) => cells.some((cell) => cell.received === says)).length;
  return matching < count
    ? `${vote}, but has more votes for another buyer.`
    : `${vote}, and has ${count} of the 3 votes needed.`;
}

function replied(messages: readonly InFlightMessage[], { replies }: State): string {
  const { to, says } = messages[0]!;
  const count = replies.filter((reply) => reply.endsWith(` ${to}`)).length;
  if (count < 2) return `${to} has one reply. It may be a lie, so ${to} waits for another.`;
  return `${to} has ${count} matching replies, and two suffice: the house is ${says === to ? '' : 'already '}${says}’s.`;
}

function viewWanted(before: State, messages: readonly InFlightMessage[], after: State): string {
  const view = messages[0]!.says;
  const begins = newly(before, after, ({ net }, id) => stateIn(net, id).isActive && stateIn(net, id).view > 0);
  if (begins.length > 0) return `${begins[0]} has a quorum of VIEW-CHANGEs, leads ${view}, and broadcasts NEW-VIEW.`;
  const joins = newly(before, after, ({ net }, id) => stateIn(net, id).view > 0);
  if (joins.length > 0)
    return `Two replicas want ${view}, so ${listed(joins)} ${plural(joins.length, 'sends', 'send')} VIEW-CHANGE too.`;
  const ids = [...new Set(messages.map(({ to }) => to))];
  const isFirst = ids.every((id) => stateIn(after.net, id).view === 0);
  return `${listed(ids)} ${plural(ids.length, 'receives', 'receive')} ${messages[0]!.kind} for ${view}.${isFirst ? ' One request is not enough.' : ''}`;
}

/** The first thing to do in each scene. */
export function intro({ scene }: Pick<State, 'scene'>): string {
  const [first, second] = traitorsIn({ scene });
  switch (scene) {
    case 'none':
      return 'Ann wants to buy the house. Press Play to watch four companies record it.';
    case 'one':
      return `${first} is a traitor. Press Play, or deliver messages yourself to sell the house twice.`;
    case 'two':
      return `${first} and ${second} are traitors, one too many. Press Play, or deliver messages yourself.`;
    case 'silent':
      return `${first} is the primary, but sends nothing. Press Play to see the view change.`;
  }
}
