import { expect, test } from 'vitest';
import { add } from '../demos/caspaxos/goals.ts';
import { casPaxosScene as scene } from '../demos/caspaxos/scene.ts';
import { forgets } from '../demos/paxos/system.ts';
import { choices } from '../demos/player/scene.ts';
import { changed, holdAtRandom, playOf, wayTo, wished } from './scenes.ts';

const played = playOf(scene);
const sumsOf = ({ world }) => world.history().flatMap(({ type, value }) => (type === 'ok' ? [value] : []));

test('each press of Play adds 1: in two round trips, in one through the same node, in two through another', () => {
  const first = played();
  const second = played(first.stage);
  const third = played(second.stage);
  expect(first.said[0]).toBe('A client asks n1: Add 1. n1 is now preparing 1.n1; “prepare 1.n1” goes to n2 and n3.');
  expect(first.said.at(-1)).toContain('the ballot took two round trips; the client receives: 1.');
  expect(second.said.join()).not.toContain('“prepare');
  expect(second.said.at(-1)).toContain('the ballot took one round trip; the client receives: 2.');
  expect(third.said.join()).toContain('n2 is now proposing 3; the latest value of a majority is 2, and it adds 1');
  expect(third.said.at(-1)).toContain('the ballot took two round trips; the client receives: 3.');
});

test('of two nodes that both propose 1, one is refused, waits, and proposes 2', () => {
  const { stage, said } = wayTo(scene, 'collide');
  expect(said.filter((text) => text.includes('is now proposing 1'))).toHaveLength(2);
  expect(said.join()).toContain('n1 is now pausing; a majority has promised a higher ballot');
  expect(sumsOf(stage)).toEqual([1, 2]);
});

test('a node that finds its addition in the value does not add it again', () => {
  const proposed = [add('n1'), 'deliver n1>n2 prepare 1.n1', 'deliver n2>n1 promise 1.n1, empty'];
  const unheard = ['deliver n1>n2 accept 1, 1.n1', 'drop n2>n1 accepted 1.n1', 'drop n1>n3 accept 1, 1.n1'];
  const { stage, said } = wished(scene, [...proposed, ...unheard, add('n2'), 'quiet', 'timeout n1', 'quiet']);
  expect(said.join()).toContain('has its addition already, so it does not add that again');
  expect(sumsOf(stage)).toEqual([2, 1]);
});

test('a busy node keeps further additions for its next proposal', () => {
  const begun = [add('n1'), 'quiet', add('n1'), add('n1'), 'quiet'];
  const { stage, said } = wished(scene, begun);
  expect(said.join()).toContain('n1 is busy');
  expect(said.filter((text) => text.includes('the ballot took one round trip'))).toHaveLength(2);
  expect(sumsOf(stage)).toEqual([1, 2, 3]);
});

test('one node alone answers no sum, and only a node with a request can time out', () => {
  const timeouts = ({ stage }) => choices(scene, stage).flatMap(({ type, id }) => (type === 'timeout' ? [id] : []));
  expect(timeouts(played())).toEqual([]);
  const alone = wished(scene, ['crash n2 0', 'crash n3 0', add('n1'), 'quiet', 'timeout n1', 'quiet']);
  expect(timeouts(alone)).toEqual(['timeout n1']);
  expect(sumsOf(alone.stage)).toEqual([]);
  expect(played(alone.stage).said).toEqual([]);
});

test('nodes that lose their votes lose an increment, and the page reports it', () => {
  const commands = [
    add('n1'),
    'quiet',
    'crash n1 0',
    'crash n2 0',
    'crash n3 0',
    'restart n2',
    'restart n3',
    add('n2'),
    'on',
  ];
  expect(wished(changed(scene, forgets), commands).said.at(-1)).toBe(
    'Violated: Each addition counts once. n2 answers 1, so an earlier addition is lost.',
  );
});

test('random actions violate no invariant, and Play continues afterwards', () => holdAtRandom(scene, 3));
test('so it is with many seeds', { tags: 'extended' }, () => holdAtRandom(scene, 60));
