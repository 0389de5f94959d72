/** The goals of the register, one thing after the other. */
import type { CasTypes, CasVote } from '@dsys/paxos';
import { historySince } from '../player/clients.ts';
import type { SceneGoal, Stage } from '../player/scene.ts';
import { stagesUpTo, statesBy, stepsBy } from '../player/states.ts';
import { decidedIn, isShort, registerIn } from './narration.ts';

/** The act by which a client asks this node to add 1. */
export const add = (node: string): string => `ask ${node} 1 "add"`;

/** A goal that is reached when such a vote is decided. */
const decides =
  (isWanted: (decision: { vote: CasVote; stage: Stage<CasTypes> }) => boolean) =>
  (before: Stage<CasTypes>, _action: string, stage: Stage<CasTypes>): boolean =>
    stepsBy(before, stage, registerIn).some((step) => {
      const vote = decidedIn(step);
      return vote !== null && isWanted({ vote, stage });
    });

/** The work of each node on which requests wait. */
const workIn = (stage: Stage<CasTypes>) => [...statesBy(stage, registerIn).values()].flatMap(({ work }) => work ?? []);

/** Whether this step ends a busy period in which two nodes proposed at once, one was refused, and every request succeeded. */
function hasSettledConflict(before: Stage<CasTypes>, after: Stage<CasTypes>): boolean {
  if (workIn(after).length > 0) return false;
  const stages = stagesUpTo(before);
  const period = stages.slice(stages.findLastIndex((stage) => workIn(stage).length === 0));

  const work = period.map(workIn);
  const hasConflict = work.some(({ length }) => length > 1) && work.flat().some(({ refusedCount }) => refusedCount > 0);
  return hasConflict && historySince(period[0]!, after).every(({ type }) => type === 'invoke' || type === 'ok');
}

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
    reachedBy: (before, _action, after) => hasSettledConflict(before, after),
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
