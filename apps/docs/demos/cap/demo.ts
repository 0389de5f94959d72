/** The CAP demo definition: actions, narration and goals. */
import { digestOf } from '../kit/digest.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import { EVENT_MS } from '../replicas/use-rounds.ts';
import { INTRO, narrate } from './narration.ts';
import {
  type Action,
  linesOf,
  type Quorums,
  readAction,
  readQuorums,
  readsAcrossPartition,
  refutesCap,
  type State,
  start,
  step,
} from './state.ts';

/** A write on one side of a cut, and a read on the other. */
const TEST: readonly Action[] = [
  { type: 'write', node: 'n1' },
  { type: 'cut', node: 'n3' },
  { type: 'write', node: 'n1' },
  { type: 'read', node: 'n3' },
];

const WEAK_QUORUMS: Quorums = { r: 1, w: 1 };

const goals: readonly Goal<Action, State>[] = [
  {
    id: 'old',
    title: 'Cause a stale read.',
    hint: 'Cut a node off, write on one side, and read on the other, with R = 1 and W = 1.',
    solution: () => ({ options: WEAK_QUORUMS, actions: TEST }),
    reachedBy: (_before, _action, { quorum }) => quorum.contradiction !== null,
  },
  {
    id: 'quorums',
    title: 'Keep the requests and the partition, and change R and W until no read is stale.',
    hint: 'Every read quorum must overlap every write quorum.',
    solution: () => ({ options: WEAK_QUORUMS, actions: [...TEST, { type: 'quorums', r: 2, w: 2 }] }),
    reachedBy: (before, { type }, { quorum }) =>
      type === 'quorums' && before.quorum.contradiction !== null && quorum.contradiction === null,
  },
  {
    id: 'both',
    title: 'During one partition, write on one side and read that value on the other, without a failed request.',
    hint: 'Try each R and W. How could n3 return a write that no message has brought to it?',
    reachedBy: (_before, _action, after) => refutesCap(after),
    explainFailure: (_before, { type }, after) =>
      type === 'quorums' && readsAcrossPartition(after.steps)
        ? 'None of the nine settings works. No message crosses the partition, so a node must either risk a stale answer or reject the request. That is the CAP theorem.'
        : null,
  },
];

export const capDemo: Demo<Quorums, Action, State> = {
  name: 'cap',
  version: 1,
  defaults: WEAK_QUORUMS,
  start,
  step,
  label(action) {
    if (action.type === 'quorums') return `R ${action.r}, W ${action.w}`;
    return action.type === 'heal'
      ? 'partition healed'
      : `${action.node} ${action.type === 'cut' ? 'cut off' : `${action.type}s`}`;
  },
  narrate,
  intro: () => INTRO,
  goals,
  hasDigestInLink: true,
  digest: ({ r, w, quorum, raft }) => digestOf([r, w, quorum, raft]),
  readOptions: readQuorums,
  readAction,
};

/** After the test, the other side also writes, the partition heals, and a client reads the final value. */
const STORY: readonly Action[] = [
  TEST[0]!,
  { type: 'read', node: 'n3' },
  ...TEST.slice(1),
  { type: 'write', node: 'n3' },
  { type: 'read', node: 'n1' },
  { type: 'heal' },
  { type: 'read', node: 'n1' },
];

/** The event of the story that comes next. A reader who has done something else is left alone with it. */
function nextOf(state: State): Action | null {
  const done = linesOf(state).map((line) => {
    if (line.type === 'request') return `${line.quorum.f} ${line.quorum.node}`;
    return line.type === 'cut' ? `cut ${line.node}` : 'heal';
  });
  const expected = STORY.map((action) => ('node' in action ? `${action.type} ${action.node}` : action.type));
  return done.every((event, i) => event === expected[i]) ? (STORY[done.length] ?? null) : null;
}

/** The first press plays up to the stale read, the second one the rest. */
export const rules: Rules<Action, State> = {
  next: nextOf,
  begin: () => null,
  isStop: (before, after) => !readsAcrossPartition(before.steps) && readsAcrossPartition(after.steps),
  tickMs: EVENT_MS,
};
