/** The goals of the log, one thing after the other. */
import type { LogState, MultiPaxosTypes, SlotEntry } from '@dsys/paxos';
import type { SceneGoal, Stage } from '../player/scene.ts';
import { stepsBy } from '../player/states.ts';
import { chosenIn, stateIn } from './narration.ts';

type LogStage = Stage<MultiPaxosTypes>;

/** A goal that is reached when a leader finds such a slot to be chosen. */
const chooses =
  (isWanted: (entry: SlotEntry, leader: LogState) => boolean) =>
  (before: LogStage, _action: string, after: LogStage): boolean =>
    stepsBy(before, after, stateIn).some((step) => chosenIn(step).some((entry) => isWanted(entry, step.is)));

const N1_LEADS = ['timeout n1', 'quiet'];
const propose = (letter: string): string => `ask n1 1 "${letter}"`;

export const goals: readonly SceneGoal<MultiPaxosTypes>[] = [
  {
    id: 'second',
    title: 'Have a second command chosen with no new promises.',
    hint: 'Press Play again after the first command, or ask the leader yourself.',
    reachedBy: chooses(({ index }, { leading }) => index >= leading!.recoveredIndex + 2),
    solution: { variant: 'three', commands: [...N1_LEADS, propose('A'), 'quiet', propose('B'), 'on'] },
  },
  {
    id: 'recover',
    title: 'Have a new leader finish the command of an old one.',
    hint: 'Crash the leader when one follower has accepted a command. Then let the other follower time out.',
    reachedBy: chooses((entry) => entry.kind === 'command' && entry.origin.id !== entry.ballot.id),
    solution: {
      variant: 'three',
      commands: [
        ...N1_LEADS,
        propose('A'),
        'deliver n1>n2 accept 1:A',
        'drop n1>n3 accept 1:A',
        'crash n1 0',
        'timeout n3',
        'on',
      ],
    },
  },
  {
    id: 'hole',
    title: 'Have a hole filled with a no-op.',
    hint: 'Lose both messages of one command, and let a follower accept the next. Then crash the leader.',
    reachedBy: chooses(({ kind }) => kind === 'noop'),
    solution: {
      variant: 'three',
      commands: [
        ...N1_LEADS,
        propose('A'),
        'drop n1>n2 accept 1:A',
        'drop n1>n3 accept 1:A',
        propose('B'),
        'deliver n1>n2 accept 2:B',
        'drop n1>n3 accept 2:B',
        'crash n1 0',
        'timeout n3',
        'on',
      ],
    },
  },
];
