/** Captions and labels for CASPaxos. Values and rounds are both small numbers, so every number is named. */
import { type Ballot, type CasPart, type CasTypes, compareBallots } from '@dsys/paxos';
import type { Brief } from '../player/captions.ts';
import type { NodeLook } from '../player/scene.ts';
import { type Step, stepsBy } from '../player/states.ts';
import { decidedIn, isRepeating, isShort, type Register, registerIn } from './narration.ts';
import { numberIn } from './system.ts';

const roundOf = ({ round, id }: Ballot): string => `round ${round} of ${id}`;

export const brief: Brief<CasTypes> = {
  headline: (before, after, act) =>
    stepsBy(before, after, registerIn, act)
      .map((step) => ofProposer(step) ?? ofReceiver(step))
      .find((text) => text !== null) ?? null,
  label: ({ parts }) => parts.map(labelOf).join(', '),
};

function labelOf(part: CasPart): string {
  switch (part.type) {
    case 'prepare':
      return `prepare round ${part.ballot.round}`;
    case 'promise':
      return `promise: ${part.vote === null ? 'no value' : `value ${numberIn(part.vote.value)}`}`;
    case 'accept':
      return `accept value ${numberIn(part.vote.value)}`;
    case 'refused':
      return 'rejected';
    default:
      return part.type;
  }
}

/** A node's text in the picture and on its card. */
export function labelsOf({ promised, vote, work, attempt }: Register): Pick<NodeLook, 'label' | 'badge' | 'fields'> {
  const busy = (): string => {
    if (attempt === null) return 'backing off';
    if (attempt.vote === null) return `preparing round ${attempt.ballot.round}`;
    return `proposing value ${numberIn(attempt.vote.value)}`;
  };
  return {
    label: work === null ? 'idle' : busy(),
    badge: vote === null ? 'empty' : `value ${numberIn(vote.value)}`,
    fields: [
      ['value', vote === null ? 'none' : `${numberIn(vote.value)}`],
      ['accepted in', vote === null ? '–' : roundOf(vote.ballot)],
      ['promised', promised === null ? '–' : roundOf(promised)],
    ],
  };
}

function ofProposer(step: Step<CasTypes, Register>): string | null {
  const { was, is } = step;
  const { id, attempt } = is;
  const decided = decidedIn(step);
  if (decided !== null)
    return `A majority has accepted value ${numberIn(decided.value)}. That took ${isShort(decided) ? 'one round trip' : 'two round trips'}.`;
  if (attempt === null)
    return was.attempt !== null && is.work !== null ? `${id} lost to a higher ballot, and backs off.` : null;
  const { vote, ballot, answers } = attempt;
  if (vote === null) {
    const isNew = was.attempt === null || compareBallots(was.attempt.ballot, ballot) !== 0;
    return isNew ? `To add 1, ${id} first prepares round ${ballot.round} and reads the value.` : null;
  }
  if (vote === was.attempt?.vote) return null;
  const value = numberIn(vote.value);
  if (isShort(vote)) return `${id} made the last change, so it skips prepare and proposes value ${value}.`;
  if (isRepeating(is)) return `The latest value already includes the addition of ${id}.`;
  return `${id} reads value ${value - answers.length} from a majority, and proposes value ${value}.`;
}

function ofReceiver({ is: { id, promised, vote }, got }: Step<CasTypes, Register>): string | null {
  const part = got?.parts[0];
  if ((part?.type !== 'prepare' && part?.type !== 'accept') || promised === null) return null;
  const { ballot } = part.type === 'accept' ? part.vote : part;
  if (part.type === 'accept' && vote !== null && compareBallots(vote.ballot, ballot) === 0)
    return `${id} accepts value ${numberIn(vote.value)}.`;
  return compareBallots(ballot, promised) < 0
    ? `${id} rejects ${roundOf(ballot)}, because it has promised a higher ballot.`
    : `${id} promises ${roundOf(ballot)} and reports its value.`;
}
