/**
 * Changes the members, as the top of `members.ts` shows. The node that was asked sees to it, and any other one goes on if it falls silent:
 *
 *     1. All new voters answer a greeting, and so does a majority of those to come: they run, and have the members on their disks.
 *     2. The members, which are a register too, become those of before with those to come. Both decide together from now on.
 *     3. Voters of before have each of their keys decided once more: see `key-migration.ts`.
 *     4. Once a majority of them has, the members become those to come. No key is left that only former members know.
 *
 * Step 4 needs a majority, and not each of them: a value that was decided before the change has votes of a majority, so one of these voters
 * had it when it learned of the change.
 */
import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { compareBallots } from '../ballot.js';
import { messageOf } from './batch.js';
import { decodeMembers, encodeMembers } from './codec/members.js';
import { writeIdentity } from './durability.js';
import { adoptedPart, carriedBy, isThere, SILENT_BALLOTS } from './key-migration.js';
import {
  areSame,
  type CasMember,
  type CasMembers,
  checkVoters,
  goesOn,
  isMajority,
  nodesOf,
  voterIn,
} from './members.js';
import { type CasPart, MEMBERS_KEY, membersBytes } from './message.js';
import { begin } from './proposer.js';
import { answerRequest, enqueue } from './requests.js';
import { type CasState, hasChanged, type Turn, tell } from './state.js';
import type { CasChangeAnswer, CasInput } from './types.js';

export function changeMembers(s: CasState, t: Turn, { ref, target }: CasInput): void {
  const { members, settings } = s;
  const refuse = (reason: Extract<CasChangeAnswer, { outcome: 'refused' }>['reason'], message: string): void => {
    t.out.push({ type: 'answer', ref, answer: { outcome: 'refused', reason, message } });
  };
  if (!s.nodes.includes(s.id)) return refuse('not-a-member', `${s.id} is no member. Ask one.`);
  let voters: readonly CasMember[];
  try {
    voters = checkVoters(target.voters, 'voters', members.era + 1);
  } catch (error) {
    return refuse('bad-member', String((error as Error).message));
  }
  const former = voters.find(({ id, incarnation }) => incarnation < (memberIn(members.voters, id)?.incarnation ?? 0));
  if (former !== undefined) return refuse('former-incarnation', `${former.id} has a newer disk than that.`);
  const merged = voters.map((voter) => voterIn(members, voter.id, voter.incarnation) ?? voter);
  const wanted = merged.map((voter, i) => ({ ...voter, address: voters[i]!.address || voter.address }));
  const underWay = s.change?.target ?? members.next;
  if (underWay !== null) {
    if (!areSame(wanted, underWay)) return refuse('change-under-way', 'Another change is under way.');
    // An operator asks again, or at another node.
    const untilMs = t.now + settings.requestTimeoutMs;
    const { refs, ...change } = s.change ?? {
      refs: [],
      target: underWay,
      era: members.era - 1,
      isDecided: true,
      untilMs,
    };
    s.change = { ...change, refs: [...refs, ref] };
    return;
  }
  if (membersBytes({ ...members, next: wanted }) > Math.max(settings.valueBytes, settings.batchBytes))
    return refuse('bad-member', 'These members are too many for a message. Raise valueBytes.');
  s.change = {
    refs: [ref],
    target: wanted,
    era: members.era,
    isDecided: false,
    untilMs: t.now + settings.requestTimeoutMs,
  };
  s.adopted.clear(); // Nodes that have answered before may have gone since.
  tellPeers(s, t); // A transport lets in no node that it was not told of.
  onMembersDue(s, t);
}

const memberIn = (voters: readonly CasMember[], id: NodeId): CasMember | undefined =>
  voters.find((each) => each.id === id);

function answerChange(s: CasState, t: Turn, answer: CasChangeAnswer | { readonly outcome: 'unknown' }): void {
  const { refs, isDecided } = s.change!;
  s.change = null;
  if (!isDecided) tellPeers(s, t);
  for (const ref of refs) t.out.push({ type: 'answer', ref, answer });
}

/** These members are decided: goes by them from now on, and by nothing that belongs to those of before. */
export function adopt(s: CasState, t: Turn, members: CasMembers): void {
  const before = s.members;
  if (members.era <= before.era) return;
  const { id, settings } = s;
  const hasMemory = goesOn(before.era, members, id, settings.incarnation);
  s.leaving = before.voters.filter((each) => each.id !== id && !nodesOf(members).includes(each.id));
  s.members = members;
  s.nodes = nodesOf(members);
  s.isVoter = voterIn(members, id, settings.incarnation) !== null;
  s.eraSinceMs = t.now;
  s.adopted.clear();
  if (members.floor !== null && (s.floor === null || compareBallots(members.floor, s.floor) > 0))
    s.floor = members.floor;
  if (!hasMemory) forgetAll(s, t);
  if (isImpostor(before.era, voterIn(members, id, settings.incarnation))) {
    s.hasForgotten = true;
    t.out.push({ type: 'event', event: { type: 'abstains', reason: 'replaced' } });
  }
  // Words of the former era must not be said or heard in this one.
  t.toSelf.length = 0;
  t.toOthers.length = 0;
  t.toOne.clear();
  s.hasIdentity = false;
  writeIdentity(s, t);
  s.owned.clear();
  s.clearing.clear();
  s.toCarry = carriedBy(s);
  t.out.push({ type: 'event', event: { type: 'configuration', configuration: members } });
  tellPeers(s, t);
  followChange(s, t);
  s.membersAtMs = t.now + settings.ballotTimeoutMs;
  for (const [key, work] of [...s.works]) {
    work.attempt = null;
    work.atMs = t.now;
    if (s.nodes.includes(id)) begin(s, t, key, work);
    else {
      for (const request of work.requests)
        answerRequest(s, t, request, { outcome: request.tries.some(hasChanged) ? 'unknown' : 'unavailable' });
      s.works.delete(key);
    }
  }
}

/**
 * The members name a disk once it has answered in the era before. One that knew only earlier members has taken the place of that disk, under the
 * same incarnation: it doesn't know what the other has voted.
 */
const isImpostor = (before: number, self: CasMember | null): boolean =>
  self !== null && before < Math.max(1, self.since - 1);

/** This disk was left out, or is let in: its votes are of no use to the present members. */
function forgetAll(s: CasState, t: Turn): void {
  s.slots.clear();
  s.deleted.clear();
  t.changed.length = 0;
  s.inFlight = s.inFlight.map((write) => ({ ...write, cells: [] }));
}

/** Where all addresses are known, the transport is to reach those that vote or may soon, and for a while those that are leaving. */
export function tellPeers({ id, members, leaving, change }: CasState, t: Turn): void {
  const peers = new Map<NodeId, string>();
  for (const each of [...leaving, ...(change?.target ?? []), ...members.voters, ...(members.next ?? [])])
    if (each.id !== id) peers.set(each.id, each.address);
  const list = Array.from(peers, ([peer, address]) => ({ id: peer, address })).sort((a, b) => (a.id < b.id ? -1 : 1));
  if (list.length > 0 && list.every(({ address }) => address !== '')) t.out.push({ type: 'peers', peers: list });
}

/** The members have changed while this node sees to a change. */
function followChange(s: CasState, t: Turn): void {
  const { change, members } = s;
  if (change === null) return;
  const steps = members.era - change.era;
  // Other members were decided since. They may have back those that the caller would stop after `changed`.
  if (steps > 2) return answerChange(s, t, { outcome: 'unknown' });
  change.isDecided ||= areSame(steps === 1 ? members.next! : members.voters, change.target);
  if (change.isDecided) return;
  const message = 'Another change came first.';
  answerChange(s, t, { outcome: 'refused', reason: 'change-under-way', message });
}

/** A change is under way, or was a moment ago: asks all whom it concerns how far they are. */
export function onMembersDue(s: CasState, t: Turn): void {
  const { change, members, settings, leaving } = s;
  s.membersAtMs = null;
  const isOver = change === null && members.next === null;
  if (isOver && t.now >= s.eraSinceMs + SILENT_BALLOTS * settings.ballotTimeoutMs) {
    s.leaving = [];
    if (leaving.length > 0) tellPeers(s, t);
    if (hasUnheardMembers(s)) {
      s.membersAtMs = t.now + SILENT_BALLOTS * settings.ballotTimeoutMs;
      return propose(s, t, members); // It finds those that were decided, if any were.
    }
    // A member that was away may know only former ones, and these may be gone.
    const unheard = s.nodes.filter((id) => id !== s.id && !s.adopted.has(id));
    if (unheard.length > 0 && s.isVoter) s.membersAtMs = t.now + settings.tombstoneGcIntervalMs;
    for (const id of unheard) tell(s, t, id, { type: 'greeting', key: MEMBERS_KEY });
    return;
  }
  s.membersAtMs = t.now + settings.ballotTimeoutMs;
  const asked = new Set([...s.nodes, ...leaving.map(({ id }) => id), ...(change?.target ?? []).map(({ id }) => id)]);
  for (const id of asked) tell(s, t, id, { type: 'greeting', key: MEMBERS_KEY });
  advance(s, t);
}

/** This acceptor has voted for other members, and nobody has told it of a decision: their proposer may have died with it. */
function hasUnheardMembers({ slots, members }: CasState): boolean {
  const value = slots.get(MEMBERS_KEY)?.saved.vote?.value ?? null;
  return value !== null && (decodeMembers(value)?.era ?? 0) > members.era;
}

/** This acceptor was asked to vote for other members: looks after a while whether something has come of it. */
export function expectMembers(s: CasState, t: Turn): void {
  s.membersAtMs ??= t.now + SILENT_BALLOTS * s.settings.ballotTimeoutMs;
}

export function onGreeting(s: CasState, t: Turn, from: NodeId): void {
  if (isThere(s)) tell(s, t, from, adoptedPart(s));
}

export function onAdopted(s: CasState, t: Turn, from: NodeId, part: Extract<CasPart, { type: 'adopted' }>): void {
  s.adopted.set(from, part);
  advance(s, t);
}

/** Goes a step on with a change, if it is time. */
function advance(s: CasState, t: Turn): void {
  const { change, members, settings } = s;
  const has = ({ id, incarnation }: CasMember): boolean => s.adopted.get(id)?.incarnation === incarnation;
  if (members.next !== null) {
    const isSilent = t.now >= s.eraSinceMs + SILENT_BALLOTS * settings.ballotTimeoutMs;
    const carriers = members.voters.filter((voter) => has(voter) && s.adopted.get(voter.id)!.hasCarried);
    const ids = carriers.map(({ id }) => id);
    if ((change === null && !isSilent) || !isMajority(members.voters, ids)) return;
    let { floor } = members;
    for (const id of ids) {
      const other = s.adopted.get(id)!.floor;
      if (other !== null && (floor === null || compareBallots(other, floor) > 0)) floor = other;
    }
    return propose(s, t, { era: members.era + 1, voters: members.next, next: null, floor });
  }
  if (change === null) return;
  // This node may have been away, and only a majority knows that no others have become members.
  if (change.isDecided || isInForce(members, change.target)) {
    const ids = members.voters.filter(has).map(({ id }) => id);
    if (isMajority(members.voters, ids)) return answerChange(s, t, { outcome: 'changed', configuration: members });
    if (change.isDecided) return;
  }
  // Members that could not decide would never end the change, and nothing else would be decided meanwhile.
  const missing = change.target.filter((voter) => !has(voter));
  const isReady =
    missing.length * 2 < change.target.length &&
    missing.every((voter) => voterIn(members, voter.id, voter.incarnation));
  if (isReady) propose(s, t, { ...members, era: members.era + 1, next: change.target });
  if (t.now < change.untilMs) return;
  answerChange(
    s,
    t,
    isReady ? { outcome: 'unknown' } : { outcome: 'not-caught-up', members: missing.map(({ id }) => id) },
  );
}

/** Whether these are the voters already, at the same addresses. */
const isInForce = ({ voters }: CasMembers, target: readonly CasMember[]): boolean =>
  areSame(voters, target) && voters.every(({ address }, i) => address === target[i]!.address);

/** Asks the present members to decide on others. `onMembersDue` asks again if that comes to nothing. */
function propose(s: CasState, t: Turn, members: CasMembers): void {
  if (s.works.has(MEMBERS_KEY) || !s.nodes.includes(s.id)) return;
  const request = { key: MEMBERS_KEY, change: MEMBERS_KEY, argument: encodeMembers(members) };
  begin(s, t, MEMBERS_KEY, enqueue(s, t, request, null));
}

/** The members were decided here: tells all whom it concerns. */
export function onMembersDecided(s: CasState, t: Turn, members: CasMembers): void {
  if (members.era <= s.members.era) return advance(s, t);
  const { nodes } = s;
  adopt(s, t, members);
  // At once, and so before all that the turn has to say: nobody else would hear that.
  const to = [...new Set([...nodes, ...s.nodes])].filter((id) => id !== s.id);
  const message = messageOf(s, [{ type: 'members', key: MEMBERS_KEY, members }]);
  if (to.length > 0) t.out.push({ type: 'send', to, message });
}

/**
 * A change of members that this node was asked for.
 *
 * @internal
 */
export interface CasMembersChange {
  /** Callers that wait for its end. */
  readonly refs: readonly Ref[];
  readonly target: readonly CasMember[];
  /** The era in which it was asked for. */
  readonly era: number;
  isDecided: boolean;
  /** Without a decision it is given up then. */
  readonly untilMs: number;
}
