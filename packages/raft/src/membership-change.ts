/**
 * Changing the members (Raft §6; thesis chapter 4): the leader's half. A caller asks for a target. Each step towards it
 * is an entry like others: in force when it is appended, gone when it falls, followed by the next when it is committed.
 * Any leader that finds a joint configuration committed leaves it (R33). Learners that were to be promoted stay
 * learners until somebody asks for the same target again.
 *
 *     asked ─► new ones learn ─► they have caught up ─► joint, or at once ─► the target ─► committed: `changed`
 *
 * Caught up means (thesis §4.2.1): in less than an election timeout the member took all entries that the leader had
 * when the round began.
 */
import { assert } from '@dsys/codec';
import type { Ref } from '@dsys/core';
import { encodeConfiguration } from './codec/configuration.js';
import type { Configuration, Member } from './configuration.js';
import { appendOwn } from './leader.js';
import { handOver } from './leadership-transfer.js';
import { isVoterHere } from './membership.js';
import { checkTarget, leaveJoint, nextStep, refused, type Target } from './membership-plan.js';
import { fitProgress, replicate, takeLeave } from './replication.js';
import type { CatchUp, Change, Outputs, RaftState } from './state.js';
import type { RaftAnswer } from './types.js';

/** Most rounds before a member that has not caught up is given up (thesis §4.2.1). */
const MOST_ROUNDS = 10;
/** A new member that takes nothing for so many election timeouts is not there. */
const STALLED_TIMEOUTS = 20;

/** A caller asks for a target. A refusal is an ordinary answer. */
export function changeMembers(s: RaftState, ref: Ref, target: Target, out: Outputs): void {
  const answer = (of: RaftAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  if (s.role !== 'leader') return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.transfer !== null) return answer({ outcome: 'transferring', to: s.transfer.to });
  if (s.change !== null)
    return answer(refused('change-under-way', 'Another change is under way: wait for its answer, or cancel it.'));
  if (s.isFull) return answer({ outcome: 'busy' });
  const checked = checkTarget(target, s.configuration, s.identity);
  if ('outcome' in checked) return answer(checked);
  const leading = s.leading!;
  leading.change = { ref, target: checked, catchUps: [], isLast: false };
  leading.isSettling = true;
}

/** Gives up a change whose last step is not yet taken. New learners stay. */
export function cancelChange(s: RaftState, ref: Ref, out: Outputs): void {
  const answer = (of: RaftAnswer): void => void out.push({ type: 'answer', ref, answer: of });
  if (s.role !== 'leader') return answer({ outcome: 'not-leader', hint: s.leader });
  if (s.change === null) return answer(refused('no-change', 'No change is under way here.'));
  if (s.change.isLast)
    return answer(refused('change-under-way', 'Its last step is in the log already: wait for its answer.'));
  endChange(s, { outcome: 'cancelled' }, out);
  answer({ outcome: 'cancelled' });
}

/** Leader, at the end of each step of the core: takes the next step of a change, if it is time. */
export function settleMembership(s: RaftState, now: number, out: Outputs): void {
  const { index } = s.configurations.at(-1)!;
  if (index > s.commitIndex) return;
  const isTold = takeLeave(s, now, out);
  // Before an entry of its own term is committed, a configuration that is not known here may still win (R1).
  if (s.commitIndex < s.termStartIndex || s.transfer !== null || s.isFull) return;
  if (s.configuration.outgoing !== null) return enter(s, leaveJoint(s.configuration), now, out);
  if (s.change !== null && proceed(s, s.change, index, now, out)) return;
  if (s.change !== null) return;
  // This node led without counting itself (thesis §4.2.2), and is not needed any more (R31).
  if (!isVoterHere(s)) return handOver(s, now, out);
  s.leading!.isSettling = !isTold;
}

/** Takes the next step towards the target, if it can. Returns whether it did. */
function proceed(s: RaftState, change: Change, index: number, now: number, out: Outputs): boolean {
  const step = nextStep(s.configuration, change.target);
  if (step === null) {
    endChange(s, { outcome: 'changed', index, configuration: s.configuration }, out);
    return false;
  }
  if (!haveCaughtUp(s, change, step.promoted, now, out)) return false;
  if (step.isLast) s.leading!.change = { ...change, isLast: true };
  enter(s, step.configuration, now, out);
  return true;
}

/** Appends a configuration, which is in force at once (R32). */
function enter(s: RaftState, configuration: Configuration, now: number, out: Outputs): void {
  assert(s.configurations.at(-1)!.index <= s.commitIndex, 'one change of membership at a time');
  appendOwn(s, 'configuration', encodeConfiguration(configuration), now, out);
  s.leading!.isSettling = true;
  fitProgress(s, s.log.lastIndex, now);
  replicate(s, now, out);
}

function endChange(s: RaftState, answer: RaftAnswer, out: Outputs): void {
  out.push({ type: 'answer', ref: s.change!.ref, answer });
  s.leading!.change = null;
}

/** Whether all these learners have caught up. Gives the change up where one can't. */
function haveCaughtUp(s: RaftState, change: Change, learners: readonly Member[], now: number, out: Outputs): boolean {
  if (learners.length === 0) return true;
  const older = learners.find(({ id }) => speaksLess(s, id));
  if (older !== undefined) {
    endChange(s, refusedOlder(s, older.id), out);
    return false;
  }
  const catchUps: CatchUp[] = [];
  // The leader itself may be among them, if it was leaving and shall stay after all. It has its own log.
  for (const { id } of learners)
    if (id !== s.id)
      catchUps.push(advance(s, change.catchUps.find((each) => each.id === id) ?? begin(s, id, now), now, out));
  const failed = catchUps.filter(({ stage }) => stage === 'failed');
  if (failed.length > 0) {
    endChange(s, { outcome: 'not-caught-up', members: failed.map(({ id }) => id) }, out);
    return false;
  }
  s.leading!.change = { ...change, catchUps };
  return catchUps.every(({ stage }) => stage === 'done');
}

/** Whether a member has said that it doesn't speak the version that the log demands. */
function speaksLess({ progress, version }: RaftState, id: string): boolean {
  const speaks = progress.get(id)?.speaks ?? 0;
  return speaks > 0 && speaks < version.readable;
}

function refusedOlder({ progress, version }: RaftState, id: string): RaftAnswer {
  const { speaks } = progress.get(id)!;
  return refused(
    'older-version',
    `${id} speaks version ${speaks}, and the cluster ${version.readable}: start newer software there, and ask again; or leave it out. It stays a learner meanwhile.`,
  );
}

const begin = (s: RaftState, id: string, now: number): CatchUp => ({
  id,
  stage: 'learning',
  round: 1,
  endIndex: s.log.lastIndex,
  since: now,
  matchIndex: 0,
  offset: 0,
  movedAt: now,
});

function advance(s: RaftState, before: CatchUp, now: number, out: Outputs): CatchUp {
  if (before.stage !== 'learning') return before;
  const progress = s.progress.get(before.id)!;
  const { min, max } = s.settings.electionTimeoutMs;
  const offset = progress.sending?.offset ?? 0;
  const hasMoved = progress.matchIndex > before.matchIndex || offset > before.offset;
  const moved = hasMoved ? { ...before, matchIndex: progress.matchIndex, offset, movedAt: now } : before;
  if (progress.matchIndex < moved.endIndex || progress.doubt !== null)
    return now - moved.movedAt < STALLED_TIMEOUTS * max ? moved : told({ ...moved, stage: 'failed' }, out);
  if (now - moved.since < min) return told({ ...moved, stage: 'done' }, out);
  if (moved.round === MOST_ROUNDS) return told({ ...moved, stage: 'failed' }, out);
  return told({ ...moved, round: moved.round + 1, endIndex: s.log.lastIndex, since: now }, out);
}

function told(catchUp: CatchUp, out: Outputs): CatchUp {
  const { id, stage, round, endIndex } = catchUp;
  out.push({ type: 'event', event: { type: 'catchUp', id, stage, round, endIndex } });
  return catchUp;
}
