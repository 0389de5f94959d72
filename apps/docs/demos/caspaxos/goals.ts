/** The goals of the register, one thing after the other. */
import type { CasTypes, CasVote } from '@dsys/paxos';
import type { SceneGoal, Stage } from '../player/scene.ts';
import { stepsBy } from '../player/states.ts';
import { decidedIn, isShort, type Register, registerIn } from './narration.ts';

/** The act by which a client asks this node to add 1. */
export const add = (node: string): string => `ask ${node} 1 "add"`;

/** A goal that is reached when such a vote is decided. `proposer` is its node just before. */
const decides =
  (isWanted: (decision: { vote: CasVote; proposer: Register; stage: Stage<CasTypes> }) => boolean) =>
  (before: Stage<CasTypes>, _action: string, stage: Stage<CasTypes>): boolean =>
    stepsBy(before, stage, registerIn).some((step) => {
      const vote = decidedIn(step);
      return vote !== null && isWanted({ vote, proposer: step.was, stage });
    });

export const goals: readonly SceneGoal<CasTypes>[] = [
  {
    id: 'again',
    title: 'Add 1 in a single round trip.',
    hint: 'Ask the node that made the last change.',
    reachedBy: decides(({ vote }) => isShort(vote)),
    solution: { variant: 'three', commands: [add('n1'), 'quiet', add('n1'), 'on'] },
  },
  {
    id: 'collide',
    title: 'Make two proposers conflict without losing an addition.',
    hint: 'Ask n1 and n2 before any message arrives, then press Play. The node that is refused tries again.',
    reachedBy: decides(({ proposer }) => proposer.work!.refusedCount > 0),
    solution: { variant: 'three', commands: [add('n1'), add('n2'), 'quiet', 'timeout n1', 'on'] },
  },
  {
    id: 'down',
    title: 'Add 1 while a node is down.',
    hint: 'Crash the node that made the last change, and ask another one. No election comes first.',
    reachedBy: decides(({ stage }) => [...stage.world.nodes.values()].some(({ isUp }) => !isUp)),
    solution: { variant: 'three', commands: [add('n1'), 'quiet', 'crash n1 0', add('n2'), 'on'] },
  },
];
