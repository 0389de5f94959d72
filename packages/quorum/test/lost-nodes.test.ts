/** An operator gives up nodes that were to take keys over. The keys that other nodes still have must stay. */
import { expect, test } from 'vitest';
import { homeOf, ringAfter } from '../src/cluster.js';
import { Hand } from './harness.js';

const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);
const OLD = ['n1', 'n2', 'n3'];
const THREE_MORE = ['n4', 'n5', 'n6'];

function filled(n) {
  const hand = new Hand({ n });
  for (const key of KEYS) hand.write('n1', key, 'one', { w: n });
  return hand;
}
const missingIn = (hand) => KEYS.filter((key) => hand.read('n2', key).values.length === 0);

test.each([
  [1, ['n4']],
  [3, THREE_MORE],
])('with n = %i no key is lost where %j never come, and are given up', (n, lost) => {
  const hand = filled(n);
  hand.change('n1', [...OLD, ...lost]);
  hand.pass(1_000);
  const changed = hand.change('n1', OLD, { lost });
  hand.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(missingIn(hand)).toEqual([]);
});

test.each([1, 2, 3, 4])('no key is lost where its only new home dies at step %i, and old homes restart', (step) => {
  const hand = filled(1);
  hand.join('n4');
  hand.change('n1', [...OLD, 'n4']);
  hand.untilStep(step, ['n1']);
  hand.stop('n4');
  hand.take({ from: 'n4' });
  hand.change('n1', OLD, { lost: ['n4'] });
  hand.until(() => hand.state('n1').rings.now.version === 2);
  for (const id of OLD) hand.restart(id);
  hand.pass(10_000);
  const changed = hand.change('n1', OLD, { lost: ['n4'] });
  hand.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(missingIn(hand)).toEqual([]);
  expect(OLD.flatMap((id) => [...hand.state(id).shelves.get(id).keys()])).toHaveLength(KEYS.length);
});

test.each([
  { what: 'all new nodes', n: 3, next: THREE_MORE, wanted: OLD, lost: THREE_MORE },
  { what: 'the only new home', n: 1, next: ['n2', 'n3', 'n4'], wanted: ['n2', 'n3'], lost: ['n4'] },
  { what: 'its successor, and it is to stay', n: 3, next: ['n2', 'n3', 'n4'], wanted: OLD, lost: ['n4'] },
])('a node does not leave where an operator gives up $what', ({ n, next, wanted, lost }) => {
  const hand = filled(n);
  hand.change('n2', next);
  hand.pass(1_000);
  const refused = hand.change('n2', wanted, { lost });
  hand.pass(10_000);
  expect(hand.state('n1').rings.standing).toBe('member');
  expect(refused()).toEqual({ outcome: 'other-change' });
  const changed = hand.change('n2', wanted, { lost, instead: true });
  hand.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(missingIn(hand)).toEqual([]);
});

test('a node that is given up answers the change that was to follow', () => {
  const hand = new Hand();
  hand.join('n4');
  hand.change('n1', [...OLD, 'n4']);
  hand.untilStep(5, ['n1']);
  hand.part('n1');
  const queued = hand.change('n1', ['n1', 'n2', 'n4']);
  hand.change('n2', ['n2', 'n3', 'n4'], { lost: ['n1'] });
  hand.flush('n2');
  hand.take({ to: 'n1' });
  hand.heal();
  hand.deliver({ from: 'n2' });
  hand.pass(10_000);
  expect(hand.state('n1').rings.standing).toBe('left');
  expect(queued()).toEqual({ outcome: 'unavailable' });
});

test.each([false, true])('a node that was given up stays so in the next change (chosen instead: %s)', (instead) => {
  const hand = filled(1);
  hand.change('n1', [...OLD, 'n4']);
  hand.pass(1_000);
  hand.change('n1', [...OLD, 'n4'], { lost: ['n4'] });
  hand.pass(10_000);
  expect(hand.state('n1').rings.now.ids).toContain('n4');
  if (instead) hand.change('n1', [...OLD, 'n5']);
  const changed = hand.change('n1', OLD, { instead });
  hand.untilStep(1, ['n2']);
  hand.restart('n2');
  hand.pass(10_000);
  expect(missingIn(hand)).toEqual([]);
  expect(changed()).toEqual({ outcome: 'changed' });
});

/** The ring has n4, which is given up: the node that was to ask for the second change has restarted. */
function withDeadNode(hand) {
  hand.change('n1', [...OLD, 'n4']);
  hand.settle();
  hand.change('n1', OLD, { lost: ['n4'] });
  hand.flush('n1');
  hand.restart('n1');
  hand.pass(10_000);
  expect(hand.state('n2').rings).toMatchObject({ now: { ids: [...OLD, 'n4'] }, next: null });
  return hand;
}

test('a node does not leave where the next ring keeps a node that was given up before', () => {
  const hand = withDeadNode(filled(1));
  const refused = hand.change('n2', ['n2', 'n3', 'n4']);
  hand.pass(10_000);
  const changed = hand.change('n2', ['n2', 'n3']);
  hand.pass(10_000);
  expect(missingIn(hand)).toEqual([]);
  expect([refused(), changed()]).toEqual([{ outcome: 'other-change' }, { outcome: 'changed' }]);
});

test('old homes that restart keep their keys while a change waits for a node that was given up before', () => {
  const hand = withDeadNode(filled(1));
  hand.change('n1', [...OLD, 'n4', 'n5']);
  hand.change('n1', [...OLD, 'n4', 'n6'], { instead: true });
  hand.pass(1_000);
  for (const id of OLD) hand.restart(id);
  const changed = hand.change('n1', OLD, { lost: ['n4'], instead: true });
  hand.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(missingIn(hand)).toEqual([]);
});

test('an old home keeps its keys where it hears of the loss from a node that has ended the change', () => {
  const hand = filled(1);
  hand.join('n4');
  hand.change('n1', [...OLD, 'n4']);
  hand.until(() => {
    if (hand.state('n4').rings.step === 5) hand.take({ from: 'n4' });
    return OLD.every((id) => hand.state(id).rings.step === 5) && hand.mail.length === 0;
  });
  hand.stop('n4');
  hand.part('n2');
  const changed = hand.change('n1', OLD, { lost: ['n4'] });
  hand.settle();
  hand.heal();
  hand.pass(10_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(missingIn(hand)).toEqual([]);
});

test('a stand-in keeps a write whose new homes are all given up', () => {
  const hand = new Hand({ prefixes: { '': { rule: 'newest', n: 1 } } }, { handoffIntervalMs: 60_000 });
  const { now } = hand.state('n1').rings;
  const next = ringAfter(now, [...now.members, { id: 'n4' }]);
  const key = KEYS.find((each) => homeOf(now, each)[0] === 'n3' && homeOf(next, each)[0] === 'n4');
  hand.part('n3');
  const written = hand.put('n1', key, 'one', { standIns: true });
  hand.pass(2_000);
  expect(written()).toEqual({ outcome: 'stored' });
  hand.heal();
  withDeadNode(hand).change('n1', OLD);
  hand.pass(10_000);
  expect(hand.read('n2', key).values).toEqual(['one']);
});
