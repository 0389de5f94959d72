/** Nodes come and go while clients write. */
import { describe, expect, test } from 'vitest';
import { homeOf } from '../src/cluster.js';
import { quorum } from '../src/index.js';
import { Hand } from './harness.js';

const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);
const stepsOf = (hand) => [...hand.nodes.keys()].map((id) => hand.state(id).rings.step);
const versionsOf = (hand) => [...hand.nodes.keys()].map((id) => hand.state(id).rings.now.version);

/** Each key stands on its home, and nowhere else. */
function expectAtHome(hand, [...ids]) {
  const { placement } = hand.state(ids[0]);
  expect(placement.ids).toEqual(ids);
  for (const key of KEYS) {
    const holders = [...hand.nodes.keys()].filter((id) => hand.state(id).shelves.get(id).has(key));
    expect(holders.sort(), key).toEqual([...homeOf(placement, key)].sort());
  }
}

function filled(options = {}, of = {}) {
  const hand = new Hand({ nodes: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })), ...of }, options);
  for (const [i, key] of KEYS.entries()) hand.write(`n${(i % 4) + 1}`, key, `${i}`);
  return hand;
}

test('a node that leaves sends clients on at once', () => {
  const hand = new Hand({ nodes: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })), prefixes: { 'likes/': 'counter' } });
  hand.change('n1', ['n1', 'n2', 'n3']);
  hand.until(() => hand.state('n4').ringsWanted.standing === 'left');
  expect(hand.state('n4').rings.standing).toBe('member');
  const answers = [hand.get('n4', 'x'), hand.put('n4', 'likes/1', null)];
  hand.flush('n4');
  expect(hand.events('n4')).toContainEqual({ type: 'left' });
  expect(answers.map((answer) => answer())).toEqual([{ outcome: 'unavailable' }, { outcome: 'unavailable' }]);
});

test('all nodes hear of new addresses, though one of the first has been started with them already', () => {
  const hand = new Hand();
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, url: `https://${id}.example/` }));
  hand.releases.set('n1', quorum({ ...hand.of, nodes }));
  hand.restart('n1');
  const changed = hand.ask('n1', { type: 'changeNodes', nodes, lost: [], instead: false });
  hand.settle();
  expect(changed()).toEqual({ outcome: 'changed' });
  for (const id of ['n1', 'n2', 'n3']) expect(hand.state(id).rings.now.members).toEqual(nodes);
});

test('a node joins, and has its share of the keys', () => {
  const hand = filled();
  hand.join('n5');
  const changed = hand.change('n2', ['n1', 'n2', 'n3', 'n4', 'n5']);
  hand.settle();
  expect(changed()).toEqual({ outcome: 'changed' });
  expectAtHome(hand, ['n1', 'n2', 'n3', 'n4', 'n5']);
  expect(hand.state('n5').shelves.get('n5').size).toBeGreaterThan(20);
  for (const [i, key] of KEYS.entries()) expect(hand.read('n5', key, { r: 3 }).values).toEqual([`${i}`]);
});

test('a node leaves, and answers nobody any more', () => {
  const hand = filled();
  const changed = hand.change('n4', ['n1', 'n2', 'n3']);
  hand.settle();
  expect(changed()).toEqual({ outcome: 'changed' });
  expectAtHome(hand, ['n1', 'n2', 'n3']);
  expect(hand.events('n4').at(-1)).toMatchObject({ type: 'ring', step: 'rest' });
  expect(hand.events('n4')).toContainEqual({ type: 'left' });
  hand.restart('n4');
  const [read, write] = [hand.get('n4', 'key 1'), hand.put('n4', 'key 1', 'late')];
  hand.settle();
  expect([read().outcome, write().outcome]).toEqual(['unavailable', 'unavailable']);
});

test('a write that one replica alone has confirmed stays when that one leaves', () => {
  const hand = filled();
  const [first, ...others] = hand.home('x');
  hand.part(first);
  expect(hand.write(first, 'x', 'one')).toBe('stored');
  hand.heal();
  hand.change(
    first,
    ['n1', 'n2', 'n3', 'n4'].filter((id) => id !== first),
  );
  hand.settle();
  hand.stop(first);
  expect(hand.read(others[0], 'x').values).toEqual(['one']);
});

test('while a node is away, the change waits for it, and clients do not', () => {
  const hand = filled();
  hand.join('n5');
  const disk = hand.stop('n3');
  const changed = hand.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
  hand.pass(5_000);
  expect(stepsOf(hand)).toEqual([1, 1, 1, 1]);
  const write = hand.put(
    hand.home('key 1').find((id) => id !== 'n3'),
    'key 1',
    'two',
    { w: 2 },
  );
  hand.pass(3_000);
  expect(write()).toEqual({ outcome: 'stored' });
  hand.start('n3', disk);
  hand.pass(5_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(versionsOf(hand)).toEqual([2, 2, 2, 2, 2]);
  expect(hand.read('n3', 'key 1', { r: 2 }).values).toEqual(['1', 'two']);
});

test('nobody waits for a node that an operator has given up, and nobody hears it', () => {
  const hand = filled();
  hand.stop('n4');
  const four = hand.change('n1', ['n1', 'n2', 'n3']);
  hand.pass(3_000);
  expect(four()).toBeNull();
  const lost = hand.change('n2', ['n1', 'n2', 'n3'], { lost: ['n4'] });
  hand.pass(3_000);
  expect([four()?.outcome, lost()?.outcome]).toEqual(['changed', 'changed']);
  for (const [i, key] of KEYS.entries()) expect(hand.read('n1', key, { r: 3 }).values).toEqual([`${i}`]);
});

test.each(['n1', 'n2', 'n5'])('%s restarts between the steps, and the change goes on', (id) => {
  const hand = filled();
  hand.join('n5');
  hand.change('n1', ['n1', 'n2', 'n3', 'n5']);
  const seen = new Set();
  for (let i = 0; i < 200 && versionsOf(hand).includes(1); i++) {
    for (const each of hand.nodes.keys()) hand.flush(each);
    hand.deliver();
    const { step } = hand.state(id).rings;
    if (!seen.has(step)) hand.restart(id);
    seen.add(step);
    if (hand.mail.length > 0) continue;
    hand.now += 250;
    for (const each of hand.nodes.keys()) hand.step(each, { type: 'timeout' });
  }
  hand.pass(3_000);
  expect(seen.size).toBeGreaterThan(3);
  expectAtHome(hand, ['n1', 'n2', 'n3', 'n5']);
});

describe('two changes contradict each other', () => {
  const both = () => {
    const hand = filled();
    for (const id of ['n5', 'n6']) hand.join(id);
    const answers = [hand.change('n1', ['n1', 'n2', 'n3', 'n5']), hand.change('n2', ['n1', 'n2', 'n3', 'n6'])];
    hand.pass(3_000);
    return { hand, answers };
  };

  test('Q6: every node that sees both reports it, and nothing moves', () => {
    const { hand, answers } = both();
    expect(answers.map((answer) => answer())).toEqual([null, null]);
    for (const id of ['n1', 'n2', 'n3', 'n4'])
      expect(
        hand.events(id).filter(({ type }) => type === 'conflict'),
        id,
      ).toHaveLength(1);
    expect(Math.max(...stepsOf(hand))).toBe(1);
    expect(hand.write('n3', 'key 1', 'two', { w: 3 })).toBe('stored');
  });

  test('an operator chooses', () => {
    const { hand, answers } = both();
    const chosen = hand.change('n4', ['n1', 'n2', 'n3', 'n6'], { instead: true });
    hand.pass(3_000);
    expect(chosen()).toEqual({ outcome: 'changed' });
    expect(answers.map((answer) => answer()?.outcome)).toEqual(['other-change', 'changed']);
    expectAtHome(hand, ['n1', 'n2', 'n3', 'n6']);
  });

  test('a node that was to join can do so later', () => {
    const hand = filled();
    hand.join('n5');
    hand.until(() => hand.state('n5').rings.standing === 'new');
    hand.part('n4');
    hand.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
    hand.pass(1_000);
    expect(hand.state('n5').rings.standing).toBe('member');
    hand.change('n1', ['n1', 'n2', 'n3', 'n4'], { instead: true });
    hand.heal();
    hand.pass(3_000);
    expect(hand.state('n5').rings.standing).toBe('new');
    hand.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
    hand.pass(3_000);
    expectAtHome(hand, ['n1', 'n2', 'n3', 'n4', 'n5']);
  });

  test('a change can be given up while not all know it', () => {
    const hand = filled();
    const changed = hand.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']); // which never comes
    hand.pass(1_000);
    hand.change('n3', ['n1', 'n2', 'n3', 'n4'], { instead: true });
    hand.pass(3_000);
    expect(changed()).toEqual({ outcome: 'other-change' });
    expect(versionsOf(hand)).toEqual([2, 2, 2, 2]);
  });
});

test('a change can be asked for at any node as soon as the one before is done at one', () => {
  const hand = filled();
  hand.join('n5');
  const first = hand.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
  hand.until(() => first() !== null);
  const late = ['n2', 'n3', 'n4', 'n5'].find((id) => hand.state(id).rings.step !== 0);
  const second = hand.change(late, ['n1', 'n2', 'n3', 'n5']);
  hand.pass(1_000);
  expect(second()).toEqual({ outcome: 'changed' });
});

test('old copies go, though the disk had no room to say so', () => {
  const hand = filled();
  hand.change('n1', ['n1', 'n2', 'n3']);
  hand.until(() => hand.state('n4').ringsWanted.step === 0 && hand.state('n4').rings.step === 5);
  const { disk } = hand.nodes.get('n4');
  disk.setFull(true);
  hand.pass(3_000);
  disk.setFull(false);
  hand.pass(30_000);
  expectAtHome(hand, ['n1', 'n2', 'n3']);
});
