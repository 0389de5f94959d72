/** Multi-Paxos in words: the label of a message, and why a node did what it did. */

import {
  compareBallots,
  type LogMessage,
  type LogState,
  type MultiPaxosCore,
  type MultiPaxosTypes,
  type SlotEntry,
} from '@dsys/paxos';
import type { SimNode } from '@dsys/sim';
import { plural } from '../kit/format.ts';
import { shortBallot } from '../paxos/labels.ts';
import { type Act, listed } from '../player/acts.ts';
import { clientResponses } from '../player/clients.ts';
import type { Stage } from '../player/scene.ts';
import { type Step, stepsBy } from '../player/states.ts';
import { valueIn } from './system.ts';

type LogStep = Step<MultiPaxosTypes, LogState>;

export const stateIn = ({ executor }: SimNode<MultiPaxosTypes>): LogState => (executor!.core as MultiPaxosCore).state;

/** The slots that a leader has found to be chosen in this step. */
export const chosenIn = ({ was, is }: LogStep): SlotEntry[] =>
  is.role === 'leader' ? is.log.slice(was.chosenIndex + 1, is.chosenIndex) : [];

/** Whether an older leader has proposed this value first. */
export const isRecovered = ({ ballot, origin }: SlotEntry): boolean => compareBallots(origin, ballot) < 0;

/** `1:A 2:B`. */
export const shortSlots = (entries: readonly SlotEntry[]): string =>
  entries.map((entry) => `${entry.index}:${valueIn(entry)}`).join(' ');

/** `A in slot 1 and B in slot 2`. */
export const inSlots = (entries: readonly SlotEntry[]): string =>
  listed(entries.map((entry) => `${entry.kind === 'noop' ? 'the ' : ''}${valueIn(entry)} in slot ${entry.index}`));

/** Whether a follower requests a slot that it has, to compare its chosen value with the new leader's. */
const isCheck = ({ missing, index }: Extract<LogMessage, { type: 'accepted' }>): boolean =>
  missing > 0 && missing <= index;

export function labelOfMessage(message: LogMessage): string {
  switch (message.type) {
    case 'prepare':
      return `prepare ${shortBallot(message.ballot)}`;
    case 'promise':
      return `promise ${shortBallot(message.ballot)}${message.votes.length === 0 ? '' : `, voted ${shortSlots(message.votes)}`}`;
    case 'accept':
      return message.entries.length === 0 ? 'heartbeat' : `accept ${shortSlots(message.entries)}`;
    case 'accepted':
      if (isCheck(message)) return `check slot ${message.missing}`;
      if (message.missing > 0) return `slot ${message.missing} is missing`;
      return message.index === 0 ? 'ok' : `accepted up to ${message.index}`;
    case 'refused':
      return `no, ${shortBallot(message.promised)}`;
    default:
      return message.type;
  }
}

/** The reasons of what nodes do, and what clients hear. */
export function changesOf(before: Stage<MultiPaxosTypes>, after: Stage<MultiPaxosTypes>, act: Act | null): string[] {
  const steps = stepsBy(before, after, stateIn, act);
  const clauses = steps.flatMap((step) => {
    const chosen = chosenIn(step);
    if (chosen.length > 0)
      return [`a majority has accepted ${inSlots(chosen)}, so ${plural(chosen.length, 'it is', 'they are')} chosen`];
    if (act === null) return [];
    if (act.type === 'timeout' && skipsCampaign(step))
      return [`${step.is.id} has campaigned repeatedly while nothing was chosen, so it backs off`];
    return step.is.role === 'leader' ? ofLeader(step) : ofOthers(step);
  });
  return [...clauses, ...clientResponses(before, after)];
}

/** Whether a timeout has restarted a node's election timer without a campaign. */
const skipsCampaign = ({ was, is }: LogStep): boolean =>
  was.role !== 'leader' && is.role === 'follower' && is.electionAt !== was.electionAt;

function ofLeader({ was, is, got, from }: LogStep): string[] {
  const { id, log, chosenIndex } = is;
  if (was.role !== 'leader') {
    const open = log.slice(chosenIndex + 1, log.lastIndex);
    if (open.length === 0) return ['a majority has promised, once for all slots to come'];
    const again = open.filter(isRecovered);
    const holes = open.filter((entry) => !isRecovered(entry)).map(({ index }) => `slot ${index}`);
    if (holes.length === 0) return [`it proposes ${inSlots(again)} again, which may be chosen already`];
    return [`it fills the empty ${listed(holes)} with a no-op, and proposes ${inSlots(again)} again`];
  }
  const added = log.slice(was.log.lastIndex + 1, log.lastIndex);
  if (added.length > 0) return [`${id} puts ${inSlots(added)}, and needs no new promises`];
  if (got?.type === 'promise') return [`${id} had enough promises already`];
  if (got?.type === 'prepare') return [`${id} is still the leader, and ignores the candidate`];
  if (got?.type !== 'accepted' || compareBallots(got.ballot, is.promised!) !== 0) return [];
  if (isCheck(got)) return [`${from} wants to verify that its new leader has the same chosen value`];
  if (got.missing > 0) return [];
  return [got.index === 0 ? `${id} knows that ${from} follows it` : `${id} had a majority for that already`];
}

function ofOthers({ was, is, got }: LogStep): string[] {
  const { id, log, promised, leader } = is;
  if (got === null || !('ballot' in got)) return [];
  if (got.type === 'refused') return was.role === is.role ? [] : ['another node has a higher ballot'];
  if (got.type !== 'prepare' && got.type !== 'accept') return [`${id} no longer needs it`];
  const order = promised === null ? 1 : compareBallots(got.ballot, promised);
  if (order < 0) return [`${id} has promised ${shortBallot(promised!)}, and rejects lower ballots`];
  if (got.type === 'prepare') {
    if (order === 0) return [`${id} promises to reject lower ballots in every slot`];
    return [
      leader === null
        ? `${id} starts a higher ballot`
        : `${id} is in contact with ${leader}, and ignores the candidate`,
    ];
  }
  const voted = got.entries.filter(({ index }) => was.log.at(index) !== log.at(index));
  const hole = is.acceptedIndex + 1;
  const clauses = [
    ...(voted.length === 0 ? [] : [`accepts ${inSlots(voted)}`]),
    ...(hole < log.lastIndex && log.at(hole) === null ? [`has a hole in slot ${hole}`] : []),
    ...(is.chosenIndex > was.chosenIndex ? [`learns that the log is chosen up to slot ${is.chosenIndex}`] : []),
  ];
  return [`${id} ${listed(clauses) || `follows ${leader}`}`];
}
