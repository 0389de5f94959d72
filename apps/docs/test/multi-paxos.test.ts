import { replay } from '@dsys/sim';
import { expect, test } from 'vitest';
import { multiPaxosScene as scene } from '../demos/multi-paxos/scene.ts';
import { slotTable } from '../demos/multi-paxos/slots.ts';
import { forgets } from '../demos/paxos/system.ts';
import { readAct, worldActions } from '../demos/player/acts.ts';
import { demoOf } from '../demos/player/scene.ts';
import { changed, holdAtRandom, playOf, wayTo, wished } from './scenes.ts';

const played = playOf(scene);
/** The used slots of each node, in words. */
const slotsOf = (stage) =>
  slotTable(stage).rows.map(
    ({ cells }) =>
      cells?.filter(({ kind }) => kind !== 'unused').map((cell) => Object.values(cell).join(' ')) ?? 'down',
  );

test('Play shows an election and a first chosen command, and then a command in one round trip', () => {
  const first = played();
  expect(first.said).toHaveLength(13);
  expect(first.said[3]).toContain('n1 is now leader; a majority has promised, once for all slots to come');
  expect(first.said.at(-1)).toContain('A majority has accepted A in slot 1, so it is chosen');
  expect(slotsOf(first.stage)).toEqual([['chosen A 1.n1'], ['accepted A 1.n1'], ['accepted A 1.n1']]);
  const { said } = played(first.stage);
  expect(said).toHaveLength(5);
  expect(said.join()).not.toContain('prepare');
  expect(said.at(-1)).toContain('the client receives: B is in the log');
});

test('a new leader proposes the value of an older one again, in its own ballot', () => {
  const { stage, said } = wayTo(scene, 'recover');
  expect(said.join()).toContain('n3 is now leader; it proposes A in slot 1 again, which may be chosen already');
  expect(slotsOf(stage)).toEqual(['down', ['accepted A 2.n3'], ['chosen A 2.n3']]);
});

test('a hole is shown, and filled with a no-op, which takes the place of the old leader’s vote when it is back', () => {
  const { commands } = scene.goals.find(({ id }) => id === 'hole').solution;
  const crashed = wished(scene, commands.slice(0, commands.indexOf('timeout n3')));
  expect(slotsOf(crashed.stage)).toEqual(['down', ['hole', 'accepted B 1.n1'], []]);
  expect(crashed.said.at(-1)).toContain('The clients get no response');
  const { stage, said } = wayTo(scene, 'hole');
  expect(said.join()).toContain('it fills the empty slot 1 with a no-op, and proposes B in slot 2 again');
  const back = wished(scene, ['restart n1'], stage).stage;
  expect(slotsOf(back)[0]).toEqual(['accepted A 1.n1', 'accepted B 1.n1']);
  expect(slotsOf(played(back).stage)[0].slice(0, 2)).toEqual(['chosen no-op 2.n3', 'chosen B 2.n3']);
});

test('after the leader’s crash the first timeout elects another: the other follower’s clock has gone on too', () => {
  const { said } = played(wished(scene, ['crash n1 0'], played().stage).stage);
  expect(said.filter((text) => text.startsWith('The timer'))).toHaveLength(1);
  expect(said.at(-1)).toContain('so it is chosen');
});

test('a follower that compares a chosen slot with its new leader does not report it as missing', () => {
  const twoChosen = played(played().stage).stage;
  const said = played(wished(scene, ['crash n1 0'], twoChosen).stage).said.join();
  expect(said).toContain(
    'n3 gets “check slot 1” from n2. n2 wants to verify that its new leader has the same chosen value',
  );
  expect(said).not.toContain('missing');
});

test('a node that keeps campaigning while nothing is chosen backs off, and the page says so', () => {
  const duel = ['crash n1 0', 'timeout n2', 'restart n1', 'timeout n1', 'quiet', 'timeout n2', 'quiet'];
  const { said } = wished(scene, ['crash n3 0', ...duel, ...duel]);
  expect(said.at(-1)).toContain('n2 has campaigned repeatedly while nothing was chosen, so it backs off');
});

test('the run as a test moves the clocks too, and so ends where the page does', () => {
  const demo = demoOf(scene);
  let stage = demo.start(demo.defaults);
  const actions = [];
  for (const act of demo.goals.find(({ id }) => id === 'hole').solution().actions) {
    actions.push(...worldActions(stage.world, readAct(act), stage.variant).map(({ id }) => [0, id]));
    stage = demo.step(stage, act);
  }
  const { world } = replay(stage.variant.system, { options: { fused: true, clocks: {} }, actions }, { strict: true });
  expect(slotsOf({ world })).toEqual(slotsOf(stage));
});

test('Play has no next event while only one node is up', () => {
  expect(played(wished(scene, ['crash n1 0', 'crash n2 0']).stage).said).toEqual([]);
});

test('nodes that lose their votes violate the invariant, and the page reports it', () => {
  const first = ['crash n3 0', 'timeout n1', 'quiet', 'ask n1 1 "A"', 'quiet', 'crash n1 0', 'crash n2 0'];
  const second = ['cut n1>n3', 'restart n2', 'restart n3', 'timeout n3', 'quiet', 'ask n3 1 "B"', 'on'];
  expect(wished(changed(scene, forgets), [...first, ...second]).said.at(-1)).toBe(
    'Violated: One value is chosen for each slot. n3 has B in slot 1, and A was chosen before.',
  );
});

test('random actions violate no invariant, and Play continues afterwards', () => holdAtRandom(scene, 3));
test('so it is with many seeds', { tags: 'extended' }, () => holdAtRandom(scene, 60));
