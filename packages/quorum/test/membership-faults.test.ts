/** Faults in changes of nodes, each as the smallest story that shows it. */
import { doorOf } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { clientAdapter, openStore } from '../src/clients/index.js';
import { homeOf, ringAfter, standInsOf } from '../src/cluster.js';
import { QuorumNode } from '../src/driver/index.js';
import { quorum } from '../src/index.js';
import { Hand } from './harness.js';

const membersOf = (...ids) => ids.map((id) => ({ id }));
const FOUR = ['n1', 'n2', 'n3', 'n4'];
const FIVE = [...FOUR, 'n5'];
const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);

describe('records that nobody should have any more', () => {
  test('a deleted value stays away, though a disk was full when its node had given it to the new homes', () => {
    const hand = new Hand({ nodes: membersOf(...FIVE) }, { tombstoneGcIntervalMs: 1_000 });
    const [first, second, third] = hand.home('x');
    const [, keeper] = standInsOf(hand.state('n1').placement, 'x');
    hand.part(second, third);
    const written = hand.put(first, 'x', 'one', { w: 3, standIns: true });
    hand.pass(1_200);
    expect(written()).toEqual({ outcome: 'stored' });
    expect(hand.state(keeper).shelves.get(third).has('x')).toBe(true);
    hand.heal();
    const changed = hand.change(
      first,
      FIVE.filter((id) => id !== third),
    );
    hand.untilStep(3, [keeper]);
    hand.nodes.get(keeper).disk.setFull(true);
    hand.pass(5_000);
    hand.nodes.get(keeper).disk.setFull(false);
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    hand.stop(third);
    const { values, seen } = hand.read(first, 'x', { r: 3 });
    expect(values).toEqual(['one']);
    expect(hand.write(first, 'x', null, { w: 3, context: seen })).toBe('stored');
    hand.pass(10_000);
    expect(hand.copies('x')).toEqual([null, null, null, null]);
    hand.join('n6');
    hand.change(first, [...FIVE.filter((id) => id !== third), 'n6']);
    hand.pass(5_000);
    expect(hand.read(first, 'x', { r: 3 }).values).toEqual([]);
  });

  test('a deleted value stays away, though a copy for another node came late', () => {
    const hand = new Hand({ nodes: membersOf(...FIVE) }, { tombstoneGcIntervalMs: 1_000 });
    const [first, second, third] = hand.home('x');
    const [, keeper] = standInsOf(hand.state('n1').placement, 'x');
    const remaining = FIVE.filter((id) => id !== third);
    const changed = hand.change(first, remaining);
    hand.untilStep(1, [first]);
    hand.part(second, third);
    hand.put(first, 'x', 'one', { w: 3, standIns: true });
    hand.until(() => hand.waiting({ from: first, to: keeper, type: 'store' }).length > 0);
    const [late] = hand.take({ from: first, to: keeper, type: 'store' });
    hand.settle();
    hand.heal();
    hand.until(() => hand.state(keeper).rings.step === 2 && hand.state(keeper).ringsWanted.step === 3);
    hand.step(keeper, { type: 'receive', from: first, message: late.message });
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    hand.stop(third);
    const { values, seen } = hand.read(first, 'x', { r: 3 });
    expect(values).toEqual(['one']);
    expect(hand.write(first, 'x', null, { w: 3, context: seen })).toBe('stored');
    hand.pass(10_000);
    hand.join('n6');
    hand.change(first, [...remaining, 'n6']);
    hand.pass(5_000);
    expect(hand.read(first, 'x', { r: 3 }).values).toEqual([]);
  });

  test('a node that was given up brings nothing back, with its old disk, when its id is added again', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) }, { tombstoneGcIntervalMs: 1_000 });
    const key = KEYS.find((each) => hand.home(each).includes('n4'));
    hand.write('n1', key, 'one', { w: 3 });
    const disk = hand.stop('n4');
    hand.change('n1', ['n1', 'n2', 'n3'], { lost: ['n4'] });
    hand.pass(3_000);
    expect(hand.write('n1', key, null, { w: 3, context: hand.read('n1', key).seen })).toBe('stored');
    hand.pass(10_000);
    hand.start('n4', disk);
    hand.change('n1', FOUR);
    hand.pass(10_000);
    expect(hand.read('n1', key, { r: 2 }).values).toEqual([]);
  });

  test('a write stays that two nodes took on their new disks, before they heard of the change', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const id of ['n5', 'n6']) hand.join(id);
    const [first, second] = [hand.state('n1').placement, ringAfter(hand.state('n1').placement, membersOf(...FIVE))];
    const third = ringAfter(second, membersOf(...FIVE, 'n6'));
    const isHome = (ring, id, key) => homeOf(ring, key).includes(id);
    const key = KEYS.find(
      (each) =>
        isHome(first, 'n1', each) &&
        !isHome(second, 'n1', each) &&
        !isHome(third, 'n1', each) &&
        isHome(third, 'n6', each),
    );
    hand.change('n2', FIVE);
    hand.settle();
    hand.change('n2', [...FIVE, 'n6']);
    hand.untilStep(3, ['n1']);
    for (const id of ['n1', 'n4']) {
      hand.stop(id);
      hand.take({ from: id });
    }
    hand.part('n1', 'n4');
    for (const id of ['n1', 'n4']) hand.start(id, new MemoryDisk(), { incarnation: 2 });
    hand.pass(100);
    expect(hand.write('n1', key, 'one')).toBe('stored');
    hand.heal();
    hand.pass(10_000);
    expect(hand.read('n2', key, { r: 3 }).values).toEqual(['one']);
  });

  /** The nodes with other weights: one that gets less keeps some of its keys. */
  const weigh = (hand, weightOf) =>
    hand.ask('n1', {
      type: 'changeNodes',
      nodes: FOUR.map((id) => ({ id, weight: weightOf(id) })),
      lost: [],
      instead: false,
    });
  const lighter = (id) => (id === 'n2' ? 0.1 : 1);

  test('an old home drops a write that came late, and trusts itself when it gets the key back', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const key of KEYS) hand.write('n1', key, 'one', { w: 3 });
    weigh(hand, lighter);
    const { now, next } = hand.state('n1').ringsWanted;
    const key = KEYS.find((each) => homeOf(now, each)[0] === 'n2' && !homeOf(next, each).includes('n2'));
    const coordinator = FOUR.find((id) => !homeOf(now, key).includes(id));
    hand.untilStep(4, [coordinator]);
    const written = hand.put(coordinator, key, 'two');
    const [late] = hand.take({ from: coordinator, to: 'n2', type: 'update' });
    hand.until(() => hand.state('n2').rings.step === 5 && hand.state('n2').ringsWanted.step === 0);
    hand.step('n2', { type: 'receive', from: coordinator, message: late.message });
    hand.pass(5_000);
    expect(['stored', 'unknown']).toContain(written()?.outcome);
    expect(hand.state('n2').shelves.get('n2').has(key)).toBe(false);
    weigh(hand, () => 1);
    hand.pass(3_000);
    expect(hand.home(key)).toContain('n2');
    expect(hand.events('n2').filter(({ type }) => type === 'forgot')).toEqual([]);
  });

  test('an old home drops its keys, though its disk was full when it should', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) }, { antiEntropyIntervalMs: 500 });
    for (const key of KEYS) hand.write('n1', key, 'one', { w: 3 });
    weigh(hand, lighter);
    hand.until(() => hand.state('n2').ringsWanted.step === 0 && hand.state('n2').rings.step === 5);
    hand.nodes.get('n2').disk.setFull(true);
    hand.pass(3_000);
    hand.nodes.get('n2').disk.setFull(false);
    hand.pass(60_000);
    const { placement, rings, shelves } = hand.state('n2');
    expect(rings.step).toBe(0);
    expect([...shelves.get('n2').keys()].filter((key) => !homeOf(placement, key).includes('n2'))).toEqual([]);
  });

  test('an old home drops its keys, though another write comes before it tries again', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const key of KEYS) hand.write('n1', key, 'one', { w: 3 });
    weigh(hand, lighter);
    hand.until(() => hand.state('n2').ringsWanted.step === 0 && hand.state('n2').rings.step === 5);
    hand.nodes.get('n2').disk.setFull(true);
    hand.until(() => hand.state('n2').areDropsRefused);
    hand.nodes.get('n2').disk.setFull(false);
    const { placement } = hand.state('n2');
    const key = KEYS.find((each) => homeOf(placement, each).includes('n2'));
    expect(hand.write('n2', key, 'two', { w: 3 })).toBe('stored');
    hand.pass(60_000);
    expect(
      [...hand.state('n2').shelves.get('n2').keys()].filter((each) => !homeOf(placement, each).includes('n2')),
    ).toEqual([]);
  });

  test('fences of nodes that left go', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) }, { tombstoneGcIntervalMs: 1_000 });
    const deleteOne = (key) => {
      hand.write('n1', key, 'one', { w: 3 });
      hand.write('n1', key, null, { w: 3, context: hand.read('n1', key).seen });
      hand.pass(10_000);
    };
    deleteOne('x');
    hand.change('n1', ['n1', 'n2', 'n3']);
    hand.settle();
    hand.stop('n4');
    deleteOne('y');
    expect(hand.state('n1').collected.fences.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
  });
});

describe('changes that never end', () => {
  test('a choice counts, or is refused, though one node is a step further', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    hand.change('n1', FIVE);
    hand.until(() => FOUR.some((id) => hand.state(id).rings.step === 2));
    const behind = FOUR.find((id) => hand.state(id).ringsWanted.step === 1);
    const chosen = hand.change(behind, FOUR, { instead: true });
    hand.pass(5_000);
    expect(chosen()).not.toBeNull();
  });

  test('an address can be corrected while a node is not reached', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    const ask = (address) =>
      hand.ask('n1', {
        type: 'changeNodes',
        nodes: FIVE.map((id) => ({ id, address: id === 'n5' ? address : `${id}:1` })),
        lost: [],
        instead: true,
      });
    ask('typo:1');
    hand.settle();
    ask('n5:1');
    hand.settle();
    expect(hand.state('n2').rings.next.members.at(-1).address).toBe('n5:1');
  });

  test('a new address of a node is told to the others', () => {
    const at = (port) => FOUR.map((id) => ({ id, address: `${id}:${port}` }));
    const hand = new Hand({ nodes: at(1) });
    const changed = hand.ask('n1', { type: 'changeNodes', nodes: at(2), lost: [], instead: false });
    hand.pass(3_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(hand.state('n2').rings.now.members[0].address).toBe('n1:2');
  });

  test('a node that was to join, until an operator chose others, can join later', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    hand.join('n6');
    hand.change('n1', FIVE);
    hand.change('n2', [...FOUR, 'n6']);
    hand.pass(3_000);
    hand.change('n2', [...FOUR, 'n6'], { instead: true });
    hand.pass(3_000);
    expect(hand.state('n1').rings.now.ids).toEqual([...FOUR, 'n6']);
    const changed = hand.change('n1', [...FIVE, 'n6']);
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });

  test('a node that is asked itself to give up its joining can join later', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    hand.part('n4');
    hand.change('n1', FIVE);
    hand.pass(1_000);
    const stayed = hand.change('n5', FOUR, { instead: true });
    hand.heal();
    hand.pass(5_000);
    expect(stayed()).toEqual({ outcome: 'changed' });
    expect(hand.events('n5')).not.toContainEqual({ type: 'left' });
    const changed = hand.change('n1', FIVE);
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });

  test('a node that left while it was cut off answers its operator', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    for (const key of KEYS) hand.write('n4', key, 'one');
    const changed = hand.change('n4', ['n1', 'n2', 'n3']);
    hand.until(() => hand.state('n4').rings.step === 5 && hand.waiting({ from: 'n4', type: 'ring' }).length === 0);
    hand.part('n4');
    hand.pass(3_000);
    const next = hand.change('n1', ['n1', 'n2', 'n3', 'n5']);
    hand.pass(3_000);
    expect(next()).toEqual({ outcome: 'changed' });
    hand.heal();
    hand.pass(10_000);
    expect(hand.events('n4')).toContainEqual({ type: 'left' });
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(hand.state('n4').shelves.get('n4').size).toBe(0);
  });

  test('a node that is about to leave takes no change of nodes any more', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.part('n4');
    hand.change('n1', ['n1', 'n2', 'n3'], { lost: ['n4'] });
    hand.settle();
    hand.heal();
    hand.ask('n4', { type: 'get', key: 'x', r: 2 });
    hand.until(() => hand.state('n4').ringsWanted.standing === 'left');
    expect(hand.state('n4').rings.standing).toBe('member');
    const changed = hand.change('n4', FIVE);
    hand.settle();
    expect(changed()).toEqual({ outcome: 'unavailable' });
    expect(hand.state('n4').rings).toMatchObject({ standing: 'left', step: 0, next: null });
  });

  test('a node that waits to join still waits after a restart with the nodes that are to be', () => {
    const hand = new Hand();
    hand.join('n4');
    hand.settle();
    const disk = hand.stop('n4');
    hand.protocol = quorum({ ...hand.of, nodes: membersOf(...FOUR) });
    hand.start('n4', disk);
    expect(hand.state('n4').rings.standing).toBe('new');
    hand.pass(3_000);
    const changed = hand.change('n1', FOUR);
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });

  test('a node that lost its disk does not believe nodes that left', () => {
    const hand = new Hand();
    hand.join('n4');
    hand.change('n1', ['n4']);
    hand.pass(3_000);
    hand.join('n5');
    hand.change('n4', ['n4', 'n5']);
    hand.pass(3_000);
    hand.stop('n4');
    hand.take({ from: 'n4' });
    hand.start('n4', new MemoryDisk(), { incarnation: 2 });
    hand.pass(20_000);
    expect(hand.state('n4').rings.now.ids).toEqual(['n4', 'n5']);
  });

  test('a node that lost its disk finds the store by nodes that left, and takes no write before', () => {
    const hand = new Hand();
    // Ring by ring, all nodes are replaced that n1 knows.
    const rings = [
      ['n1', 'n3', 'n4'],
      ['n1', 'n4', 'n5'],
      ['n4', 'n5', 'n6'],
      ['n5', 'n6', 'n7'],
    ];
    for (const ids of rings) {
      for (const id of ids) if (!hand.nodes.has(id)) hand.join(id);
      hand.change(ids[0], ids);
      hand.pass(3_000);
    }
    hand.stop('n1');
    hand.start('n1', new MemoryDisk(), { incarnation: 2 });
    expect(hand.write('n1', 'x', 'one')).toBe('unavailable');
    hand.pass(10_000);
    expect(hand.write('n1', 'x', 'one')).toBe('unavailable');
    expect(hand.state('n1').rings.now.ids).toEqual(['n5', 'n6', 'n7']);
  });

  test('a node that was to join does not take a ring that the others have just given up', () => {
    const hand = new Hand();
    hand.join('n4');
    hand.change('n1', FOUR);
    hand.until(() => FOUR.every((id) => hand.state(id).rings.step === 1));
    hand.take();
    hand.now += 1_000;
    hand.step('n4', { type: 'timeout' }); // and asks the others
    hand.deliver();
    const late = hand.take({ to: 'n4' });
    hand.part('n4');
    hand.change('n1', ['n1', 'n2'], { instead: true });
    hand.until(() => hand.state('n1').rings.step === 2);
    // The three had told that they know the first ring before they gave it up.
    hand.heal();
    hand.mail = late;
    hand.deliver();
    hand.part('n2', 'n4');
    hand.pass(1_000);
    hand.heal();
    hand.pass(10_000);
    expect(['n1', 'n2'].map((id) => hand.state(id).rings.now.ids)).toEqual([
      ['n1', 'n2'],
      ['n1', 'n2'],
    ]);
    expect(hand.state('n4').rings.standing).toBe('new');
  });

  test('a node takes no change once it has heard that it is not to join', () => {
    const hand = new Hand();
    hand.join('n4');
    hand.change('n1', FOUR);
    hand.until(() => hand.state('n4').rings.step === 1);
    hand.change('n1', ['n1', 'n2'], { instead: true });
    hand.until(() => hand.state('n4').ringsWanted.standing === 'new');
    expect(hand.state('n4').rings.standing).toBe('member');
    expect(hand.change('n4', FIVE)()).toEqual({ outcome: 'unavailable' });
  });

  test('two nodes that were to join do not talk each other into it again', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const id of ['n5', 'n6']) hand.join(id);
    hand.change('n1', [...FIVE, 'n6']);
    hand.until(() => ['n5', 'n6'].every((id) => hand.state(id).rings.step === 1));
    hand.part('n5', 'n6');
    hand.change('n1', ['n1', 'n2', 'n3'], { instead: true });
    hand.pass(3_000);
    hand.heal();
    hand.until(() => ['n5', 'n6'].every((id) => hand.state(id).rings.standing === 'new') && hand.mail.length === 0);
  });

  test('a node that is not to join any more does not go back and forth, though it hears a node that knows of no choice', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    hand.change('n1', [...FIVE, 'n6']); // which never comes
    hand.pass(1_000);
    expect(hand.state('n5').rings.standing).toBe('member');
    hand.change('n1', FOUR, { instead: true });
    hand.until(() => {
      for (const id of ['n1', 'n2', 'n3']) {
        hand.take({ from: id, to: 'n4' });
        hand.take({ from: 'n4', to: id });
      }
      return hand.now >= 3_000; // Time passes only while nobody has anything to say.
    });
    expect(hand.state('n4').rings.choice).toBe(0);
    expect(hand.state('n5').rings.standing).toBe('new');
  });

  test('nobody gives keys to a node that is gone for good', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const key of KEYS) hand.write('n1', key, 'one', { w: 3 });
    hand.join('n5');
    hand.change('n1', FIVE);
    hand.untilStep(3, ['n1']);
    hand.part('n5');
    const changed = hand.change('n2', FIVE, { lost: ['n5'] });
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });

  test.each([1, 2, 3, 4])('a node that was to join, and is gone for good at step %i, can be left out again', (step) => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const key of KEYS) hand.write('n1', key, 'one', { w: 3 });
    hand.join('n5');
    const before = hand.change('n1', FIVE);
    hand.untilStep(step, ['n1']);
    hand.part('n5');
    hand.pass(2_000);
    const changed = hand.change('n2', FOUR, { lost: ['n5'] });
    hand.pass(10_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(before()).not.toBe(undefined);
    for (const id of FOUR) expect(hand.state(id).rings.now.ids, id).toEqual(FOUR);
    for (const key of KEYS) expect(hand.read('n3', key).values).toEqual(['one']);
  });

  test('a change that is all but done does not wait for a node that the next one gives up', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    hand.change('n1', FIVE);
    hand.untilStep(5, ['n1']);
    hand.part('n4');
    hand.pass(1_000);
    const changed = hand.change('n1', ['n1', 'n2', 'n3', 'n5'], { lost: ['n4'] });
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });
});

describe('what operators are told', () => {
  test('a node that left is no peer any more', () => {
    const withAddress = (ids) => ids.map((id) => ({ id, address: `${id}:1` }));
    const hand = new Hand({ nodes: withAddress(FOUR) });
    const named = [];
    const perform = hand.perform.bind(hand);
    hand.perform = (id, outputs) => {
      if (id === 'n1') named.push(...outputs.filter(({ type }) => type === 'peers'));
      perform(id, outputs);
    };
    hand.ask('n1', { type: 'changeNodes', nodes: withAddress(['n1', 'n2', 'n3']), lost: [], instead: false });
    hand.pass(60_000);
    expect(hand.events('n4')).toContainEqual({ type: 'left' });
    expect(named.at(-1).peers.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
  });

  test('one change can follow another at any node', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    const changed = hand.change('n1', FIVE);
    hand.until(() => changed() !== null);
    const next = hand.change(
      FIVE.find((id) => hand.state(id).rings.step !== 0),
      ['n1', 'n2', 'n3', 'n5'],
    );
    hand.pass(5_000);
    expect(next()).toEqual({ outcome: 'changed' });
  });

  const twoChanges = () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    for (const id of ['n5', 'n6']) hand.join(id);
    hand.change('n1', FIVE);
    hand.change('n2', [...FOUR, 'n6']);
    hand.pass(3_000);
    return hand;
  };

  test('two choices at once contradict each other, and nodes say so', () => {
    const hand = twoChanges();
    const before = hand.events('n1').length;
    hand.change('n1', FIVE, { instead: true });
    hand.change('n2', [...FOUR, 'n6'], { instead: true });
    hand.pass(10_000);
    expect(
      hand
        .events('n1')
        .slice(before)
        .map(({ type }) => type),
    ).toContain('conflict');
  });

  test('once an operator has chosen, no conflict is left', () => {
    const hand = twoChanges();
    hand.change('n1', FIVE, { instead: true });
    hand.untilStep(3, ['n1']);
    expect([...hand.state('n1').conflicts.values()]).toEqual([]);
  });
});

describe('running nodes', () => {
  const open = [];
  afterEach(async () => {
    for (const node of open.splice(0)) await node.close();
  });
  const starter = (given = {}) => {
    const network = memoryNetwork();
    return async (id, how = 'bootstrap', { disk = new MemoryDisk(), ...more } = {}) => {
      const node = await QuorumNode[how]({
        cluster: 'carts',
        nodes: membersOf('n1', 'n2', 'n3'),
        id,
        transport: network.join(id),
        storage: openMemory(disk),
        requestTimeoutMs: 400,
        ...given,
        ...more,
      });
      open.push(node);
      return node;
    };
  };

  test('a node that joins with its own id among the nodes is refused, or waits', async () => {
    const start = starter();
    await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id)));
    const standing = await start('n4', 'join', { nodes: membersOf(...FOUR) }).then(
      (node) => node.status().ring.standing,
      ({ code }) => code,
    );
    expect(['new', 'bad-option']).toContain(standing);
  });

  test('a node joins a store that has fewer nodes than copies', async () => {
    const start = starter({ n: 3 });
    const [a] = await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id)));
    expect(await a.changeMembers(membersOf('n1', 'n2'))).toEqual({ outcome: 'changed' });
    const node = await start('n4', 'join', { nodes: membersOf('n1', 'n2') });
    expect(node.status().ring.standing).toBe('new');
  });

  test.each([
    ['no id', ''],
    ['an id that is too long', 'x'.repeat(300)],
    ['an id that is no text', '\ud800'],
  ])('a clear error for a lost node with %s, and a node that goes on', async (_what, id) => {
    const [start, disk] = [starter(), new MemoryDisk()];
    const node = await start('n1', 'bootstrap', { disk });
    await node.put('x', new Uint8Array(1), { w: 1 });
    const over = new AbortController();
    const asked = node
      .changeMembers(membersOf('n1', 'n2'), { lost: [id], signal: over.signal })
      .catch(({ code }) => code);
    await node.put('x', new Uint8Array(1), { w: 1 }).catch(() => {});
    over.abort();
    expect.soft(await asked).toBe('bad-option');
    expect.soft(node.status().state).toBe('running');
    await node.close();
    const again = await start('n1', 'restart', { disk });
    expect(again.status().state).toBe('running');
  });

  test('clients turn to another node when theirs has left, which is not ready', async () => {
    const start = starter();
    const [a, b, c] = await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id)));
    const left = new Promise((resolve) => a.on('left', resolve));
    await b.changeMembers(membersOf('n2', 'n3'));
    await left;
    const doors = new Map([a, b, c].map((node) => [node.id, doorOf(clientAdapter(node))]));
    const line = {
      isAuthenticated: false,
      ask: async (id, _url, question, signal) => ({ type: 'reply', bytes: await doors.get(id)(question, { signal }) }),
    };
    const store = openStore({ nodes: { n1: '', n2: '', n3: '' }, line });
    expect.soft((await store.put('x', new Uint8Array(1))).outcome).toBe('stored');
    expect.soft((await store.get('x')).outcome).toBe('found');
    expect(a.health().ready).toBe(false);
  });
});

describe('nodes that lost their disks', () => {
  const wipe = (hand, ...ids) => {
    for (const id of ids) hand.stop(id);
    hand.mail = hand.mail.filter(({ from }) => !ids.includes(from));
    for (const id of ids) hand.start(id, new MemoryDisk(), { incarnation: 2 });
  };
  const moveTo = (hand, ids) => {
    for (const id of ids) if (!hand.nodes.has(id)) hand.join(id);
    const changed = hand.change('n1', ids);
    hand.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  };

  test('two that believed each other hear of the newer ring by nodes that they do not know', () => {
    const hand = new Hand();
    const ids = ['n1', 'n2', 'n4', 'n5'];
    moveTo(hand, ids);
    hand.stop('n3');
    wipe(hand, 'n1', 'n2');
    hand.pass(30_000);
    expect(['n1', 'n2'].map((id) => hand.state(id).rings.now.ids)).toEqual([ids, ids]);
  });

  test('the one with which a store began comes back to the others, with what it took alone', () => {
    const hand = new Hand({ nodes: membersOf('n1') });
    moveTo(hand, FIVE);
    hand.part('n1');
    wipe(hand, 'n1');
    hand.pass(100);
    for (const key of KEYS) expect(hand.write('n1', key, 'one')).toBe('stored');
    hand.heal();
    hand.pass(30_000);
    expect(hand.state('n1').rings.now.ids).toEqual(FIVE);
    for (const key of KEYS) expect(hand.read('n2', key, { r: 3 }).values).toEqual(['one']);
  });

  const damage = (hand, id) => {
    const { disk } = hand.nodes.get(id);
    disk.settle();
    disk.damage(disk.status().nextPosition - 1);
    hand.restart(id);
  };

  test('the one with which a store began waits for the others after two restarts, if its log still named them', () => {
    const hand = new Hand({ nodes: membersOf('n1') });
    moveTo(hand, ['n1', 'n2', 'n3']);
    hand.part('n1');
    damage(hand, 'n1');
    hand.pass(1_000);
    hand.restart('n1');
    hand.pass(1_000);
    expect(hand.write('n1', 'x', 'one')).toBe('unavailable');
    hand.heal();
    hand.pass(5_000);
    expect(hand.write('n1', 'x', 'one')).toBe('stored');
  });

  test('one that still knows a newer ring does not believe a node that was given up', () => {
    const hand = new Hand();
    hand.part('n2');
    for (const id of ['n4', 'n5']) hand.join(id);
    hand.change('n1', ['n1', 'n4', 'n5'], { lost: ['n2'] });
    hand.pass(5_000);
    hand.part('n1', 'n2');
    damage(hand, 'n1');
    hand.get('n2', 'x');
    hand.pass(3_000);
    expect(hand.write('n1', 'x', 'one')).toBe('unavailable');
  });

  test('two that took writes alone give them away, though all others have moved their keys', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    moveTo(hand, FIVE);
    hand.change('n2', ['n2', 'n3', 'n5']);
    hand.untilStep(4, ['n2', 'n3', 'n5']);
    hand.part('n1', 'n4');
    wipe(hand, 'n1', 'n4');
    hand.pass(100);
    const written = KEYS.map((key) => [key, hand.put('n1', key, 'one', { w: 2 })]);
    hand.settle();
    const stored = written.filter(([, answer]) => answer()?.outcome === 'stored').map(([key]) => key);
    expect(stored).not.toEqual([]);
    hand.heal();
    hand.pass(10_000);
    expect(hand.state('n2').rings.now.ids).toEqual(['n2', 'n3', 'n5']);
    expect(stored.filter((key) => hand.read('n2', key, { r: 3 }).values.length === 0)).toEqual([]);
  });

  test('one that has keys to give, and hears an old message first, does not hold up the others', () => {
    const hand = new Hand({ nodes: membersOf(...FOUR) });
    hand.join('n5');
    const changed = hand.change('n2', ['n1', 'n2', 'n3', 'n5']);
    hand.untilStep(2, ['n2']);
    const { now, next, choice, lost } = hand.state('n2').rings;
    const old = hand.placed('n2', { type: 'ring', now, next, choice, lost, asks: false });
    hand.untilStep(5, ['n2']);
    hand.part('n1');
    wipe(hand, 'n1');
    hand.step('n1', { type: 'receive', from: 'n2', message: old });
    hand.flush('n1');
    for (const key of KEYS) hand.put('n1', key, 'one');
    hand.settle();
    hand.heal();
    hand.pass(10_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });
});

test('a node that waits to join begins no store of its own, though it is started again with itself alone', () => {
  const hand = new Hand();
  hand.join('n4');
  hand.settle();
  const disk = hand.stop('n4');
  hand.protocol = quorum({ ...hand.of, nodes: membersOf('n4') });
  hand.start('n4', disk);
  hand.pass(3_000);
  expect(hand.write('n4', 'x', 'one')).toBe('unavailable');
  const changed = hand.change('n1', FOUR);
  hand.pass(5_000);
  expect(changed()).toEqual({ outcome: 'changed' });
});

test('a change ends, though a node that leaves is stopped as soon as it says that it has left', () => {
  const hand = new Hand();
  hand.change('n1', ['n1', 'n2']);
  hand.until(() => hand.state('n3').rings.step === 5);
  hand.take({ from: 'n3' });
  hand.until(() => hand.events('n3').some(({ type }) => type === 'left'));
  hand.stop('n3');
  hand.take({ from: 'n3' });
  hand.pass(10_000);
  expect(['n1', 'n2'].map((id) => hand.state(id).rings.step)).toEqual([0, 0]);
});
