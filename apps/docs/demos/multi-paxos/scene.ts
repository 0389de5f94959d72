/** Multi-Paxos in the player: three nodes, of which one leads. */
import type { MultiPaxosTypes } from '@dsys/paxos';
import { named } from '@dsys/sim';
import { shortBallot } from '../paxos/labels.ts';
import { nextLetter } from '../player/clients.ts';
import type { NodeLook, Scene, Stage } from '../player/scene.ts';
import { statesBy, stepsBy } from '../player/states.ts';
import { firstToFire } from '../player/timers.ts';
import { brief } from './captions.ts';
import { goals } from './goals.ts';
import { changesOf, chosenIn, labelOfMessage, stateIn } from './narration.ts';
import { threeNodes } from './system.ts';
import { tour } from './tour.ts';

const TONES = { follower: 'plain', candidate: 'asks', leader: 'leads' } as const;
const TIMEOUTS = { follower: 'Time out', candidate: 'Ask again', leader: 'Heartbeat' } as const;

/** A capital, so that a sentence does not read “has accepted a in slot 1”. */
const nextCommand = (stage: Stage<MultiPaxosTypes>): string => nextLetter(stage).toUpperCase();

/** A leader with no open slot gets the next command. Otherwise a timer runs out, as long as a majority is up. */
function begin(stage: Stage<MultiPaxosTypes>): string | null {
  const states = statesBy(stage, stateIn);
  if (states.size < 2) return null;
  const idle = [...states.values()].find(
    ({ role, log, chosenIndex }) => role === 'leader' && chosenIndex === log.lastIndex,
  );
  if (idle !== undefined) return named({ type: 'ask', node: idle.id, client: 1, op: nextCommand(stage) }).id;
  const first = firstToFire(stage.timers, [...states.keys()]);
  return first === null ? null : `timeout ${first}`;
}

export const multiPaxosScene: Scene<MultiPaxosTypes> = {
  name: 'multi-paxos',
  version: 1,
  from: '../demos/multi-paxos/system.ts',
  variants: [
    // A follower responds to a candidate only after an election timeout without its leader, so its clock must advance.
    { id: 'three', title: 'three nodes', fault: null, system: threeNodes, exported: 'threeNodes', hasOneClock: true },
  ],
  look(node): NodeLook {
    const { role, promised } = stateIn(node);
    const memory = promised === null ? 'no promise' : `ballot ${shortBallot(promised)}`;
    return { role, tone: TONES[role], isTimerHidden: role === 'leader', memory, disk: memory };
  },
  label: labelOfMessage,
  changes: changesOf,
  brief,
  asks: (stage) => [{ op: nextCommand(stage), title: `Propose ${nextCommand(stage)}` }],
  askTitle: (op) => `Propose ${String(op)}`,
  timeoutTitle: (node) => TIMEOUTS[stateIn(node).role],
  isFused: true,
  begin,
  playsThrough: () => true,
  isStop: (before, after) => stepsBy(before, after, stateIn).some((step) => chosenIn(step).length > 0),
  intro: 'No node leads yet. Each ring is an election timer. Press Play.',
  tour,
  goals,
};
