/**
 * Changing the members: the leader's half. A caller names the members that it wants, and the leader finds the way:
 *
 *     asked ─► new voters are fed until they have caught up ─► the change is proposed in slot i ─► chosen
 *          ─► slots up to i + `reconfigurationDelaySlots` are filled ─► the new members decide, and know it ─► `changed`
 *
 * One change after the other: the next is proposed only once the last one counts. A leader keeps no change over its end: its
 * caller asks the next one for the same.
 */
import type { Ref } from '@dsys/core';
import { decodeChange, encodeChange } from './codec/members.js';
import { becomeFollower } from './follower.js';
import { newPeer, put } from './leader.js';
import {
  checkMembers,
  diskOf,
  type Era,
  erasBehind,
  isVoterIn,
  type LogMember,
  type LogMembers,
  partsOf,
  votersHave,
} from './members.js';
import { newestEra, possibleMembers } from './membership.js';
import { stand } from './phase1.js';
import { feed } from './replication.js';
import type { Change, LogState, Outputs } from './state.js';
import type { LogTarget, MultiPaxosAnswer, Refused } from './types.js';

const NO_BYTES: Uint8Array = new Uint8Array(0);
/** A new voter that takes nothing for so many election timeouts is not there. */
const STALLED_TIMEOUTS = 20;
/** A former member that is silent for so long is not told any more that it is none. */
const LEAVING_TIMEOUTS = 10;

/** A caller asks for these members. A refusal is an ordinary answer. */
export function changeMembers(s: LogState, ref: Ref, target: LogTarget, now: number, out: Outputs): void {
  const answer = (of: MultiPaxosAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  const { leading } = s;
  if (leading === null) return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.transfer !== null) return answer({ outcome: 'transferring', to: s.transfer.to });
  if (leading.change !== null && leading.change.ref !== null)
    return answer(refused('change-under-way', 'Another change is under way: wait for its answer, or cancel it.'));
  if (s.isFull || leading.stopIndex !== null) return answer({ outcome: 'busy' });
  const checked = checkTarget(s, target);
  if ('outcome' in checked) return answer(checked);
  leading.change = newChange(s, ref, checked, now);
  leading.isSettling = true;
}

const newChange = ({ chosenIndex: endIndex }: LogState, ref: Ref | null, target: LogMembers, now: number): Change => ({
  ref,
  target,
  endIndex,
  progress: 0,
  movedAt: now,
  isProposed: false,
});

function endChange(s: LogState, { ref }: Change, answer: MultiPaxosAnswer, out: Outputs): void {
  s.leading!.change = null;
  if (ref !== null) out.push({ type: 'answer', ref, answer });
}

/** Gives up a change that is not proposed yet. */
export function cancelChange({ leading, leader }: LogState, ref: Ref, out: Outputs): void {
  const answer = (of: MultiPaxosAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  if (leading === null) return answer({ outcome: 'not-leader', hint: leader });
  const { change } = leading;
  if (change === null || change.ref === null) return answer(refused('no-change', 'No change is under way here.'));
  if (change.isProposed) return answer(refused('change-under-way', 'It is proposed already: wait for its answer.'));
  leading.change = null;
  out.push({ type: 'answer', ref: change.ref, answer: { outcome: 'cancelled' } });
  answer({ outcome: 'cancelled' });
}

const refused = (reason: Refused['reason'], message: string): Refused => ({ outcome: 'refused', reason, message });

/** The target, with the known address of a member where none is given. */
function checkTarget(s: LogState, target: LogTarget): LogMembers | Refused {
  const from = newestEra(s)!.members;
  const known = possibleMembers(s);
  let members: LogMembers;
  try {
    const { voters, learners, quorums } = Object(target) as LogTarget;
    const hasOwn = [from.phase1, from.phase2].some((system) => system.kind !== 'majority');
    if (hasOwn && quorums === undefined)
      return refused('no-quorums', 'This log has quorums of its own: name those of the new members too.');
    const { members: wanted } = checkMembers({ voters, learners, ...(quorums !== undefined && { quorums }) });
    const reached = (member: LogMember): LogMember => {
      const before = known.get(member.id);
      if (before === undefined) return { ...member, since: 0 };
      const since = before.incarnation === member.incarnation ? before.since : 0;
      return { ...member, since, address: member.address || before.address };
    };
    const named = { ...wanted, voters: wanted.voters.map(reached), learners: wanted.learners.map(reached) };
    members = decodeChange(encodeChange({ from: 1, members: named }), 0).members; // in the one way in which the log has them
  } catch (error) {
    if (error instanceof RangeError || error instanceof TypeError) return refused('bad-member', error.message);
    throw error;
  }
  const all = [...members.voters, ...members.learners];
  for (const { id, incarnation } of all) {
    const latest = Math.max(known.get(id)?.incarnation ?? 0, partsOf(s.leading!.peers.get(id)?.disk || 1).incarnation);
    if (incarnation < latest)
      return refused('former-incarnation', `${id} has incarnation ${latest} by now: ${incarnation} is a former disk.`);
  }
  // The leader doesn't wait for itself to catch up, and the log may be on no other disk.
  const own = all.find(({ id, incarnation }) => id === s.id && incarnation !== s.identity.incarnation);
  if (own !== undefined)
    return refused(
      'bad-member',
      `${s.id} leads, and has incarnation ${s.identity.incarnation}: start it on its new disk before you name incarnation ${own.incarnation}.`,
    );
  const unreached = [...all, ...known.values()].find(
    ({ id, address }) => address === '' && !all.some((member) => member.id === id && member.address !== ''),
  );
  if (unreached !== undefined)
    return refused(
      'no-address',
      `${unreached.id} has no address: name the present members with theirs first, and then change them.`,
    );
  return withDisks(s, members);
}

/** The members with the disks that their voters have by now, as far as the leader has heard. */
function withDisks(s: LogState, members: LogMembers): LogMembers {
  const voters = members.voters.map((voter) => {
    const disk = voter.id === s.id ? s.disk : s.leading!.peers.get(voter.id)?.disk || diskOf(voter);
    const { incarnation, since } = partsOf(disk);
    return incarnation === voter.incarnation && since > voter.since ? { ...voter, since } : voter;
  });
  return voters.every((voter, i) => voter === members.voters[i]) ? members : { ...members, voters };
}

/** Leader, at the end of each step: does what the members want next. */
export function settleMembers(s: LogState, now: number, out: Outputs): void {
  const leading = s.leading!;
  if (leading.stopIndex !== null) {
    if (s.chosenIndex < leading.stopIndex) return;
    // The members are known now, and those of them that were not asked for a promise are.
    becomeFollower(s, null, 'members changed', now, out);
    return stand(s, now, out);
  }
  if (!leading.isSettling) return;
  if (leading.proposed !== null && s.chosenIndex >= leading.proposed.index) leading.proposed = null;
  const isAlone = fitPeers(s, now);
  if (leading.proposed !== null) return;
  const era = newestEra(s)!;
  if (s.agreedIndex < era.from - 1) fillUp(s, era.from - 1, now, out);
  if (s.chosenIndex < Math.max(era.from - 1, leading.recoveredIndex) || !isKnown(s, era)) return;
  const target = withDisks(s, leading.change?.target ?? era.members);
  // A voter has lost records, and the others go on without it until it has caught up.
  if (target !== (leading.change?.target ?? era.members))
    leading.change = { ...(leading.change ?? newChange(s, null, target, now)), target };
  const { change } = leading;
  if (change === null) {
    if (!isVoterIn(era.members, s.id, s.disk)) becomeFollower(s, null, 'left out', now, out);
    else leading.isSettling = !isAlone;
  } else if (JSON.stringify(change.target) === JSON.stringify(era.members)) {
    const { index, members: configuration } = era;
    endChange(s, change, { outcome: 'changed', index, configuration }, out);
  } else if (haveCaughtUp(s, change, era, now, out)) proposeChange(s, change, now, out);
}

function proposeChange(s: LogState, change: Change, now: number, out: Outputs): void {
  const { target: members } = change;
  const from = s.log.lastIndex + 1 + s.settings.reconfigurationDelaySlots;
  const index = put(s, 'members', encodeChange({ from, members }), now);
  s.leading!.proposed = { index, lastIndex: from - 1 };
  s.leading!.change = { ...change, isProposed: true };
  s.agreedIndex = index;
  feed(s, out);
}

/** Nobody may ask for anything, and new members would never decide. */
function fillUp(s: LogState, upTo: number, now: number, out: Outputs): void {
  while (s.log.lastIndex < upTo) put(s, 'noop', NO_BYTES, now);
  s.agreedIndex = s.log.lastIndex;
  feed(s, out);
}

/**
 * Whether the old members can go. A node that doesn't know for good that the new ones decide asks the old ones for promises: so
 * each quorum that can elect must have a disk that knows.
 */
function isKnown({ leading, durable, id, disk }: LogState, { from, members }: Era): boolean {
  if (from === 1) return true;
  const knows = (voter: LogMember): boolean => {
    if (voter.id === id) return diskOf(voter) === disk && durable.inForce >= from;
    const peer = leading!.peers.get(voter.id);
    return peer?.disk === diskOf(voter) && peer.inForce >= from;
  };
  return !votersHave(members, members.phase1, (voter) => !knows(voter));
}

/** Whether the new voters of the target have nearly all that is chosen. Gives the change up where one takes nothing. */
function haveCaughtUp(s: LogState, change: Change, { members }: Era, now: number, out: Outputs): boolean {
  const { log, settings } = s;
  const { peers } = s.leading!;
  const fresh = change.target.voters.filter(
    (voter) => voter.id !== s.id && !isVoterIn(members, voter.id, diskOf(voter)),
  );
  const late = fresh.filter((voter) => {
    const { disk, matchIndex } = peers.get(voter.id)!;
    const isNear = matchIndex >= log.baseIndex && log.bytesBetween(matchIndex, log.lastIndex) <= settings.windowBytes;
    return disk !== diskOf(voter) || matchIndex < change.endIndex || !isNear;
  });
  const absent = late.length === 0 ? missingVoters(s, change.target, now) : [];
  if (late.length === 0 && absent.length === 0) return true;
  let progress = 0;
  for (const { id } of late) progress += peers.get(id)!.matchIndex + (peers.get(id)!.sending?.offset ?? 0);
  if (progress !== change.progress) s.leading!.change = { ...change, progress, movedAt: now };
  else if (now - change.movedAt >= STALLED_TIMEOUTS * settings.electionTimeoutMs.max) {
    endChange(s, change, { outcome: 'not-caught-up', members: [...late, ...absent].map(({ id }) => id) }, out);
  }
  return false;
}

/**
 * The voters of the target that are silent, or on other disks than it names, if the rest can't decide without them. A silent one may have a
 * damaged disk by now. That votes again once a change names it so, and nobody could decide on that.
 */
function missingVoters(s: LogState, target: LogMembers, now: number): readonly LogMember[] {
  const since = now - s.settings.electionTimeoutMs.max;
  const isThere = (voter: LogMember): boolean => {
    if (voter.id === s.id) return diskOf(voter) === s.disk;
    const { disk, heardAt } = s.leading!.peers.get(voter.id)!;
    return disk === diskOf(voter) && heardAt > since;
  };
  const canLead = isVoterIn(target, s.id, s.disk) || votersHave(target, target.phase1, isThere);
  return canLead && votersHave(target, target.phase2, isThere) ? [] : target.voters.filter((voter) => !isThere(voter));
}

/** Feeds the members of today and tomorrow, and former ones until they know it. Returns whether there are no former ones. */
function fitPeers(s: LogState, now: number): boolean {
  const { peers, change } = s.leading!;
  const members = possibleMembers(s);
  for (const member of [...(change?.target.voters ?? []), ...(change?.target.learners ?? [])])
    members.set(member.id, member);
  members.delete(s.id);
  const { from } = erasBehind(s.eras, s.chosenIndex)[0]!;
  const silentSince = now - LEAVING_TIMEOUTS * s.settings.electionTimeoutMs.max;
  let isAlone = true;
  for (const [id, member] of members) {
    const peer = peers.get(id);
    if (peer !== undefined && peer.address === member.address && peer.leavingSince === null) continue;
    if (peer === undefined) peers.set(id, newPeer(member, s.chosenIndex + 1, now));
    else peers.set(id, { ...peer, address: member.address, leavingSince: null });
    s.arePeersNew = true;
  }
  for (const [id, peer] of peers) {
    if (members.has(id)) continue;
    peer.leavingSince ??= now;
    if (peer.inForce < from && Math.max(peer.heardAt, peer.leavingSince) > silentSince) isAlone = false;
    else {
      peers.delete(id);
      s.arePeersNew = true;
    }
  }
  return isAlone;
}
