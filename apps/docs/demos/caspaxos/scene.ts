/** The CASPaxos scene for the player: three identical nodes. */
import type { CasTypes } from '@dsys/paxos';
import { askedCount, historySince } from '../player/clients.ts';
import type { Scene, Stage } from '../player/scene.ts';
import { statesBy } from '../player/states.ts';
import { firstToFire } from '../player/timers.ts';
import { brief, labelsOf } from './captions.ts';
import { add, goals } from './goals.ts';
import { changesOf, labelOfPart, lookOf, registerIn } from './narration.ts';
import { threeNodes } from './system.ts';

/** A node that waits tries again. Otherwise clients ask each node twice in turn: two round trips, then one. */
function begin(stage: Stage<CasTypes>): string | null {
  const up = [...statesBy(stage, registerIn).values()];
  if (up.length < 2) return null;
  const waiting = up.filter(({ work }) => work !== null).map(({ id }) => id);
  const first = firstToFire(stage.timers, waiting);
  return first === null ? add(up[Math.floor(askedCount(stage, 'add') / 2) % up.length]!.id) : `timeout ${first}`;
}

export const casPaxosScene: Scene<CasTypes> = {
  name: 'caspaxos',
  version: 1,
  from: '../demos/caspaxos/system.ts',
  variants: [{ id: 'three', title: 'three nodes', fault: null, system: threeNodes, exported: 'threeNodes' }],
  look: (node) => ({ ...lookOf(registerIn(node)), ...labelsOf(registerIn(node)) }),
  label: ({ parts }) => parts.map(labelOfPart).join(' and '),
  changes: changesOf,
  brief,
  asks: () => [{ op: 'add', title: 'Add 1' }],
  askTitle: () => 'Add 1',
  timeoutTitle: () => 'Try again',
  isWaiting: (node) => registerIn(node).work !== null,
  isFused: true,
  begin,
  playsThrough: () => true,
  isStop: (before, after) => historySince(before, after).some(({ type }) => type !== 'invoke'),
  intro: 'The register is empty, and no node leads. Press Play to add 1.',
  goals,
};
