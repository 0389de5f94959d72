/** The ping counter, core's worked protocol, in the player. */

import type { PingWords } from '@dsys/examples/advanced/ping-counter/protocol.js';
import { stateOf } from '@dsys/examples/advanced/ping-counter/system.js';
import type { Scene, Stage } from '../player/scene.ts';
import { stagesUpTo } from '../player/states.ts';
import { brief } from './captions.ts';
import { forgetfulPings, hastyPings, pings } from './system.ts';

type Types = PingWords;

const saved = ({ term, votedFor, count }: { term: number; votedFor: string | null; count: number }): string =>
  `term ${term}, vote ${votedFor ?? '–'}, count ${count}`;

const elected = ({ world }: Stage<Types>): string[] =>
  [...world.nodes.values()]
    .filter((node) => node.isUp && stateOf(node.executor!.core).role === 'elected')
    .map(({ id }) => id);
const counted = ({ world }: Stage<Types>): number => world.sometimes()['a ping is counted'] ?? 0;

/** Whether the node that acted last was elected after another leader had crashed, and a ping was counted before that crash. */
function isSuccessor(stage: Stage<Types>): boolean {
  const { act } = stage.last!;
  if (!('node' in act)) return false;
  return stagesUpTo(stage).some(({ last }) => {
    if (last?.act.type !== 'crash' || last.act.node === act.node || counted(last.before) === 0) return false;
    const leaders = elected(last.before);
    return leaders.includes(last.act.node) && !leaders.includes(act.node);
  });
}

export const pingScene: Scene<Types> = {
  name: 'ping-counter',
  version: 1,
  from: '../demos/protocol/system.ts',
  variants: [
    { id: 'right', title: 'the correct protocol', fault: null, system: pings, exported: 'pings' },
    {
      id: 'hasty',
      title: 'broken: it sends before it persists',
      fault: 'a node sends its messages before its writes are on disk.',
      system: hastyPings,
      exported: 'hastyPings',
    },
    {
      id: 'forgetful',
      title: 'broken: it forgets its vote when it restarts',
      fault: 'a node loses its vote when it restarts.',
      system: forgetfulPings,
      exported: 'forgetfulPings',
    },
  ],
  look({ executor }) {
    const { role, saved: memory, durable } = stateOf(executor!.core);
    const tone = { waiting: 'plain', asking: 'asks', elected: 'leads' } as const;
    return { role, tone: tone[role], memory: saved(memory), disk: saved(durable) };
  },
  label: ({ type, term, count }) => (type === 'ask' ? `ask, term ${term}` : `${type} ${count}`),
  brief,
  asks: () => [{ op: null, title: 'Ping' }],
  goals: [
    {
      id: 'elect',
      title: 'Elect a leader.',
      hint: 'Let one time out. Its own vote must be on its disk before it asks, and so must the other’s before it answers.',
      reachedBy: (_before, _action, after) => elected(after).length > 0,
    },
    {
      id: 'count',
      title: 'Count a ping.',
      hint: 'Ping the elected node. A majority must have the number on disk; then its state machine applies it.',
      reachedBy: (_before, _action, after) => counted(after) > 0,
    },
    {
      id: 'survive',
      title: 'Crash the leader, elect another, and count one more ping.',
      hint: 'Each vote includes the voter’s count, so the new leader continues from the highest one.',
      reachedBy: (before, _action, after) => counted(after) > counted(before) && isSuccessor(after),
    },
    {
      id: 'break',
      title: 'Break an invariant, in one of the broken variants.',
      hint: 'Two nodes time out, and the third votes for both: it crashes in between, before its disk has the vote or after.',
      reachedBy: (_before, _action, after) => after.world.violation() !== null,
    },
  ],
};
