/** Minimal scenarios for faults during membership changes, which both format versions must pass. */
import { MemoryDisk } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { fallbackNodesOf, preferenceListOf, ringAfter } from '../../src/configuration/cluster.ts';
import { Harness } from '../harness.ts';

export const membersOf = (...ids) => ids.map((id) => ({ id }));
export const FOUR = ['n1', 'n2', 'n3', 'n4'];
export const FIVE = [...FOUR, 'n5'];
export const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);

export const wipe = (harness, ...ids) => {
  for (const id of ids) harness.stop(id);
  harness.mail = harness.mail.filter(({ from }) => !ids.includes(from));
  for (const id of ids) harness.start(id, new MemoryDisk(), { incarnation: 2 });
};

/** Declares the scenarios for one harness. */
export function testMembershipFaults(Cluster) {
  describe('obsolete records', () => {
    test('a deleted value does not reappear if a disk was full after its transfer', () => {
      const harness = new Cluster({ nodes: membersOf(...FIVE) }, { tombstoneGcIntervalMs: 1_000 });
      const [first, second, third] = harness.home('x');
      const [, keeper] = fallbackNodesOf(harness.state('n1').placement, 'x');
      harness.partition(second, third);
      const written = harness.put(first, 'x', 'one', { w: 3, standIns: true });
      harness.pass(1_200);
      expect(written()).toEqual({ outcome: 'stored' });
      expect(harness.state(keeper).tables.get(third).has('x')).toBe(true);
      harness.heal();
      const changed = harness.change(
        first,
        FIVE.filter((id) => id !== third),
      );
      harness.untilStep(3, [keeper]);
      harness.node(keeper).disk.setFull(true);
      harness.pass(5_000);
      harness.node(keeper).disk.setFull(false);
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
      harness.stop(third);
      const { values, seen } = harness.read(first, 'x', { r: 3 });
      expect(values).toEqual(['one']);
      expect(harness.write(first, 'x', null, { w: 3, context: seen })).toBe('stored');
      harness.pass(10_000);
      expect(harness.copies('x')).toEqual([null, null, null, null]);
      harness.join('n6');
      harness.change(first, [...FIVE.filter((id) => id !== third), 'n6']);
      harness.pass(5_000);
      expect(harness.read(first, 'x', { r: 3 }).values).toEqual([]);
    });

    test('a deleted value does not reappear through a delayed hint', () => {
      const harness = new Cluster({ nodes: membersOf(...FIVE) }, { tombstoneGcIntervalMs: 1_000 });
      const [first, second, third] = harness.home('x');
      const [, keeper] = fallbackNodesOf(harness.state('n1').placement, 'x');
      const remaining = FIVE.filter((id) => id !== third);
      const changed = harness.change(first, remaining);
      harness.untilStep(1, [first]);
      harness.partition(second, third);
      harness.put(first, 'x', 'one', { w: 3, standIns: true });
      harness.until(() => harness.waiting({ from: first, to: keeper, type: 'store' }).length > 0);
      const [late] = harness.take({ from: first, to: keeper, type: 'store' });
      harness.settle();
      harness.heal();
      harness.until(() => harness.state(keeper).rings.step === 2 && harness.state(keeper).latestRings.step === 3);
      harness.step(keeper, { type: 'receive', from: first, message: late.message });
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
      harness.stop(third);
      const { values, seen } = harness.read(first, 'x', { r: 3 });
      expect(values).toEqual(['one']);
      expect(harness.write(first, 'x', null, { w: 3, context: seen })).toBe('stored');
      harness.pass(10_000);
      harness.join('n6');
      harness.change(first, [...remaining, 'n6']);
      harness.pass(5_000);
      expect(harness.read(first, 'x', { r: 3 }).values).toEqual([]);
    });

    test('a lost node that is added again with its old disk resurrects nothing', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) }, { tombstoneGcIntervalMs: 1_000 });
      const key = KEYS.find((each) => harness.home(each).includes('n4'));
      harness.write('n1', key, 'one', { w: 3 });
      const disk = harness.stop('n4');
      harness.change('n1', ['n1', 'n2', 'n3'], { lost: ['n4'] });
      harness.pass(3_000);
      expect(harness.write('n1', key, null, { w: 3, context: harness.read('n1', key).seen })).toBe('stored');
      harness.pass(10_000);
      harness.start('n4', disk);
      harness.change('n1', FOUR);
      harness.pass(10_000);
      expect(harness.read('n1', key, { r: 2 }).values).toEqual([]);
    });

    test('a write survives that two nodes accepted on new disks before they learned of the change', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      for (const id of ['n5', 'n6']) harness.join(id);
      const [first, second] = [
        harness.state('n1').placement,
        ringAfter(harness.state('n1').placement, membersOf(...FIVE)),
      ];
      const third = ringAfter(second, membersOf(...FIVE, 'n6'));
      const isHome = (ring, id, key) => preferenceListOf(ring, key).includes(id);
      const key = KEYS.find(
        (each) =>
          isHome(first, 'n1', each) &&
          !isHome(second, 'n1', each) &&
          !isHome(third, 'n1', each) &&
          isHome(third, 'n6', each),
      );
      harness.change('n2', FIVE);
      harness.settle();
      harness.change('n2', [...FIVE, 'n6']);
      harness.untilStep(3, ['n1']);
      for (const id of ['n1', 'n4']) {
        harness.stop(id);
        harness.take({ from: id });
      }
      harness.partition('n1', 'n4');
      for (const id of ['n1', 'n4']) harness.start(id, new MemoryDisk(), { incarnation: 2 });
      harness.pass(100);
      expect(harness.write('n1', key, 'one')).toBe('stored');
      harness.heal();
      harness.pass(10_000);
      expect(harness.read('n2', key, { r: 3 }).values).toEqual(['one']);
    });

    /** Changes the weights. A node with a lower weight keeps some of its keys. */
    const weigh = (harness, weightOf) =>
      harness.ask('n1', {
        type: 'changeNodes',
        nodes: FOUR.map((id) => ({ id, weight: weightOf(id) })),
        lost: [],
        instead: false,
      });
    const lighter = (id) => (id === 'n2' ? 0.1 : 1);

    test('an old replica drops a delayed write, and reports no data loss when it regains the key', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      for (const key of KEYS) harness.write('n1', key, 'one', { w: 3 });
      weigh(harness, lighter);
      harness.untilStep(1, ['n1']);
      const { now, next } = harness.state('n1').rings;
      const key = KEYS.find(
        (each) => preferenceListOf(now, each)[0] === 'n2' && !preferenceListOf(next, each).includes('n2'),
      );
      const coordinator = FOUR.find((id) => !preferenceListOf(now, key).includes(id));
      harness.untilStep(4, [coordinator]);
      const written = harness.put(coordinator, key, 'two');
      const [late] = harness.take({ from: coordinator, to: 'n2', type: 'update' });
      harness.untilAboutToClean('n2');
      harness.step('n2', { type: 'receive', from: coordinator, message: late.message });
      harness.pass(5_000);
      expect(['stored', 'unknown']).toContain(written()?.outcome);
      expect(harness.state('n2').tables.get('n2').has(key)).toBe(false);
      weigh(harness, () => 1);
      harness.pass(3_000);
      expect(harness.home(key)).toContain('n2');
      expect(harness.events('n2').filter(({ type }) => type === 'forgot')).toEqual([]);
    });

    test('an old replica drops its keys even if its disk was full at the first attempt', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) }, { antiEntropyIntervalMs: 500 });
      for (const key of KEYS) harness.write('n1', key, 'one', { w: 3 });
      weigh(harness, lighter);
      harness.untilAboutToClean('n2');
      harness.node('n2').disk.setFull(true);
      harness.pass(3_000);
      harness.node('n2').disk.setFull(false);
      harness.pass(60_000);
      const { placement, rings, tables } = harness.state('n2');
      expect(rings.step).toBe(0);
      expect([...tables.get('n2').keys()].filter((key) => !preferenceListOf(placement, key).includes('n2'))).toEqual(
        [],
      );
    });

    test('an old replica drops its keys even if another write precedes the retry', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      for (const key of KEYS) harness.write('n1', key, 'one', { w: 3 });
      weigh(harness, lighter);
      harness.untilAboutToClean('n2');
      harness.node('n2').disk.setFull(true);
      harness.until(() => harness.state('n2').areDropsRefused);
      harness.node('n2').disk.setFull(false);
      const { placement } = harness.state('n2');
      const key = KEYS.find((each) => preferenceListOf(placement, each).includes('n2'));
      expect(harness.write('n2', key, 'two', { w: 3 })).toBe('stored');
      harness.pass(60_000);
      expect(
        [...harness.state('n2').tables.get('n2').keys()].filter(
          (each) => !preferenceListOf(placement, each).includes('n2'),
        ),
      ).toEqual([]);
    });

    test('fences of removed nodes are discarded', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) }, { tombstoneGcIntervalMs: 1_000 });
      const deleteOne = (key) => {
        harness.write('n1', key, 'one', { w: 3 });
        harness.write('n1', key, null, { w: 3, context: harness.read('n1', key).seen });
        harness.pass(10_000);
      };
      deleteOne('x');
      harness.change('n1', ['n1', 'n2', 'n3']);
      harness.settle();
      harness.stop('n4');
      deleteOne('y');
      expect(harness.state('n1').gcState.fences.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
    });
  });

  describe('liveness of membership changes', () => {
    test('a choice takes effect or is rejected even if one node is a step ahead', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.join('n5');
      harness.change('n1', FIVE);
      harness.until(() => FOUR.some((id) => harness.state(id).rings.step === 2));
      const behind = FOUR.find((id) => harness.state(id).latestRings.step === 1);
      const chosen = harness.change(behind, FOUR, { instead: true });
      harness.pass(5_000);
      expect(chosen()).not.toBeNull();
    });

    test('the address of an unreachable node can be corrected', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      const ask = (address) =>
        harness.ask('n1', {
          type: 'changeNodes',
          nodes: FIVE.map((id) => ({ id, address: id === 'n5' ? address : `${id}:1` })),
          lost: [],
          instead: true,
        });
      ask('typo:1');
      harness.settle();
      ask('n5:1');
      harness.settle();
      expect(harness.state('n2').rings.next.members.at(-1).address).toBe('n5:1');
    });

    test("a node's new address reaches its peers", () => {
      const at = (port) => FOUR.map((id) => ({ id, address: `${id}:${port}` }));
      const harness = new Cluster({ nodes: at(1) });
      const changed = harness.ask('n1', { type: 'changeNodes', nodes: at(2), lost: [], instead: false });
      harness.pass(3_000);
      expect(changed()).toEqual({ outcome: 'changed' });
      expect(harness.state('n2').rings.now.members[0].address).toBe('n1:2');
    });

    test('a node can join after an operator chose a change without it', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.join('n5');
      harness.join('n6');
      harness.change('n1', FIVE);
      harness.change('n2', [...FOUR, 'n6']);
      harness.pass(3_000);
      harness.change('n2', [...FOUR, 'n6'], { instead: true });
      harness.pass(3_000);
      expect(harness.state('n1').rings.now.ids).toEqual([...FOUR, 'n6']);
      const changed = harness.change('n1', [...FIVE, 'n6']);
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
    });

    test('a joining node that cancels its own change can join later', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.join('n5');
      harness.partition('n4');
      harness.change('n1', FIVE);
      harness.pass(1_000);
      const stayed = harness.change('n5', FOUR, { instead: true });
      harness.heal();
      harness.pass(5_000);
      expect(stayed()).toEqual({ outcome: 'changed' });
      expect(harness.events('n5')).not.toContainEqual({ type: 'left' });
      const changed = harness.change('n1', FIVE);
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
    });

    test('a node that left during a partition responds to its pending membership request', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.join('n5');
      for (const key of KEYS) harness.write('n4', key, 'one');
      const changed = harness.change('n4', ['n1', 'n2', 'n3']);
      // From here on, the others no longer wait for n4.
      harness.until(() =>
        Cluster === Harness
          ? harness.state('n1').latestRings.now.version === 2
          : harness.state('n4').rings.step === 5 && harness.waiting({ from: 'n4', type: 'ring' }).length === 0,
      );
      harness.partition('n4');
      harness.pass(3_000);
      const next = harness.change('n1', ['n1', 'n2', 'n3', 'n5']);
      harness.pass(3_000);
      expect(next()).toEqual({ outcome: 'changed' });
      harness.heal();
      harness.pass(10_000);
      expect(harness.events('n4')).toContainEqual({ type: 'left' });
      expect(changed()).toEqual({ outcome: 'changed' });
      expect(harness.state('n4').tables.get('n4').size).toBe(0);
    });

    test('a node that is about to leave rejects membership requests', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.partition('n4');
      harness.change('n1', ['n1', 'n2', 'n3'], { lost: ['n4'] });
      harness.settle();
      harness.heal();
      harness.ask('n4', { type: 'get', key: 'x', r: 2 });
      harness.until(() => harness.state('n4').latestRings.standing === 'left');
      expect(harness.state('n4').rings.standing).toBe('member');
      const changed = harness.change('n4', FIVE);
      harness.settle();
      expect(changed()).toEqual({ outcome: 'unavailable' });
      expect(harness.state('n4').rings).toMatchObject({ standing: 'left', step: 0, next: null });
    });

    test('a joining node keeps waiting after a restart with the future member list', () => {
      const harness = new Cluster();
      harness.join('n4');
      harness.settle();
      const disk = harness.stop('n4');
      harness.protocol = harness.release({ ...harness.of, nodes: membersOf(...FOUR) });
      harness.start('n4', disk);
      expect(harness.state('n4').rings.standing).toBe('new');
      harness.pass(3_000);
      const changed = harness.change('n1', FOUR);
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
    });

    test('a node that lost its disk does not adopt the ring of removed nodes', () => {
      const harness = new Cluster();
      harness.join('n4');
      harness.change('n1', ['n4']);
      harness.pass(3_000);
      harness.join('n5');
      harness.change('n4', ['n4', 'n5']);
      harness.pass(3_000);
      harness.stop('n4');
      harness.take({ from: 'n4' });
      harness.start('n4', new MemoryDisk(), { incarnation: 2 });
      harness.pass(20_000);
      expect(harness.state('n4').rings.now.ids).toEqual(['n4', 'n5']);
    });

    test('a node that lost its disk finds the cluster through removed nodes, and accepts no write until then', () => {
      const harness = new Cluster();
      // Successive changes replace all nodes that n1 knows.
      const rings = [
        ['n1', 'n3', 'n4'],
        ['n1', 'n4', 'n5'],
        ['n4', 'n5', 'n6'],
        ['n5', 'n6', 'n7'],
      ];
      for (const ids of rings) {
        for (const id of ids) if (!harness.nodes.has(id)) harness.join(id);
        harness.change(ids[0], ids);
        harness.pass(3_000);
      }
      harness.stop('n1');
      harness.start('n1', new MemoryDisk(), { incarnation: 2 });
      expect(harness.write('n1', 'x', 'one')).toBe('unavailable');
      harness.pass(10_000);
      expect(harness.write('n1', 'x', 'one')).toBe('unavailable');
      expect(harness.state('n1').rings.now.ids).toEqual(['n5', 'n6', 'n7']);
    });

    test('a joining node does not adopt a ring that the members have just cancelled', () => {
      const harness = new Cluster();
      harness.join('n4');
      harness.change('n1', FOUR);
      harness.until(() => FOUR.every((id) => harness.state(id).rings.step === 1));
      harness.take();
      harness.now += 1_000;
      harness.step('n4', { type: 'timeout' }); // and polls its peers
      harness.deliver();
      const late = harness.take({ to: 'n4' });
      harness.partition('n4');
      harness.change('n1', ['n1', 'n2'], { instead: true });
      harness.until(() => harness.state('n1').rings.step === 2);
      // The three members had announced the first ring before they cancelled it.
      harness.heal();
      harness.mail = late;
      harness.deliver();
      harness.partition('n2', 'n4');
      harness.pass(1_000);
      harness.heal();
      harness.pass(10_000);
      expect(['n1', 'n2'].map((id) => harness.state(id).rings.now.ids)).toEqual([
        ['n1', 'n2'],
        ['n1', 'n2'],
      ]);
      expect(harness.state('n4').rings.standing).toBe('new');
    });

    test('a node rejects membership requests once it learns that its join was cancelled', () => {
      const harness = new Cluster();
      harness.join('n4');
      harness.change('n1', FOUR);
      harness.until(() => harness.state('n4').rings.standing === 'member');
      harness.change('n1', ['n1', 'n2'], { instead: true });
      harness.until(() => harness.state('n4').latestRings.standing === 'new');
      expect(harness.state('n4').rings.standing).toBe('member');
      expect(harness.change('n4', FIVE)()).toEqual({ outcome: 'unavailable' });
    });

    test('two nodes whose join was cancelled do not revive the change between them', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      for (const id of ['n5', 'n6']) harness.join(id);
      harness.change('n1', [...FIVE, 'n6']);
      harness.until(() => ['n5', 'n6'].every((id) => harness.state(id).rings.step === 1));
      harness.partition('n5', 'n6');
      harness.change('n1', ['n1', 'n2', 'n3'], { instead: true });
      harness.pass(3_000);
      harness.heal();
      harness.until(
        () => ['n5', 'n6'].every((id) => harness.state(id).rings.standing === 'new') && harness.mail.length === 0,
      );
    });

    test('no keys are transferred to a lost node', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      for (const key of KEYS) harness.write('n1', key, 'one', { w: 3 });
      harness.join('n5');
      harness.change('n1', FIVE);
      harness.untilStep(3, ['n1']);
      harness.partition('n5');
      const changed = harness.change('n2', FIVE, { lost: ['n5'] });
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
    });

    test.each([1, 2, 3, 4])('a joining node that is lost at step %i can be removed again', (step) => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      for (const key of KEYS) harness.write('n1', key, 'one', { w: 3 });
      harness.join('n5');
      const before = harness.change('n1', FIVE);
      harness.untilStep(step, ['n1']);
      harness.partition('n5');
      harness.pass(2_000);
      const changed = harness.change('n2', FOUR, { lost: ['n5'] });
      harness.pass(10_000);
      expect(changed()).toEqual({ outcome: 'changed' });
      expect(before()).not.toBe(undefined);
      for (const id of FOUR) expect(harness.state(id).rings.now.ids, id).toEqual(FOUR);
      for (const key of KEYS) expect(harness.read('n3', key).values).toEqual(['one']);
    });

    test('a nearly finished change does not wait for a node that the next change declares lost', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.join('n5');
      harness.change('n1', FIVE);
      harness.untilStep(5, ['n1']);
      harness.partition('n4');
      harness.pass(1_000);
      const changed = harness.change('n1', ['n1', 'n2', 'n3', 'n5'], { lost: ['n4'] });
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
    });
  });

  describe('status and events', () => {
    test('a node that has left is removed from the peers', () => {
      const withAddress = (ids) => ids.map((id) => ({ id, address: `${id}:1` }));
      const harness = new Cluster({ nodes: withAddress(FOUR) });
      harness.ask('n1', { type: 'changeNodes', nodes: withAddress(['n1', 'n2', 'n3']), lost: [], instead: false });
      harness.pass(60_000);
      expect(harness.events('n4')).toContainEqual({ type: 'left' });
      expect(harness.node('n1').peers.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
    });

    test('consecutive changes can be requested at any node', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      harness.join('n5');
      const changed = harness.change('n1', FIVE);
      harness.until(() => changed() !== null);
      const next = harness.change(
        FIVE.find((id) => harness.state(id).rings.step !== 0),
        ['n1', 'n2', 'n3', 'n5'],
      );
      harness.pass(5_000);
      expect(next()).toEqual({ outcome: 'changed' });
    });
  });

  describe('nodes that lost their disks', () => {
    const moveTo = (harness, ids) => {
      for (const id of ids) if (!harness.nodes.has(id)) harness.join(id);
      const changed = harness.change('n1', ids);
      harness.pass(5_000);
      expect(changed()).toEqual({ outcome: 'changed' });
    };

    test("two that adopted each other's ring learn the newer ring from unknown nodes", () => {
      const harness = new Cluster();
      const ids = ['n1', 'n2', 'n4', 'n5'];
      moveTo(harness, ids);
      harness.stop('n3');
      wipe(harness, 'n1', 'n2');
      harness.pass(30_000);
      expect(['n1', 'n2'].map((id) => harness.state(id).rings.now.ids)).toEqual([ids, ids]);
    });

    test('the first node of a cluster rejoins the others with the writes that it accepted alone', () => {
      const harness = new Cluster({ nodes: membersOf('n1') });
      moveTo(harness, FIVE);
      harness.partition('n1');
      wipe(harness, 'n1');
      harness.pass(100);
      for (const key of KEYS) expect(harness.write('n1', key, 'one')).toBe('stored');
      harness.heal();
      harness.pass(30_000);
      expect(harness.state('n1').rings.now.ids).toEqual(FIVE);
      for (const key of KEYS) expect(harness.read('n2', key, { r: 3 }).values).toEqual(['one']);
    });

    const damage = (harness, id) => {
      const { disk } = harness.node(id);
      disk.settle();
      disk.damage(disk.status().nextPosition - 1);
      harness.restart(id);
    };

    test('the first node of a cluster waits for the others after two restarts if its log listed them', () => {
      const harness = new Cluster({ nodes: membersOf('n1') });
      moveTo(harness, ['n1', 'n2', 'n3']);
      harness.partition('n1');
      damage(harness, 'n1');
      harness.pass(1_000);
      harness.restart('n1');
      harness.pass(1_000);
      expect(harness.write('n1', 'x', 'one')).toBe('unavailable');
      harness.heal();
      harness.pass(5_000);
      expect(harness.write('n1', 'x', 'one')).toBe('stored');
    });

    test('one that knows a newer ring does not adopt the ring of a lost node', () => {
      const harness = new Cluster();
      harness.partition('n2');
      for (const id of ['n4', 'n5']) harness.join(id);
      harness.change('n1', ['n1', 'n4', 'n5'], { lost: ['n2'] });
      harness.pass(5_000);
      harness.partition('n1', 'n2');
      damage(harness, 'n1');
      harness.get('n2', 'x');
      harness.pass(3_000);
      expect(harness.write('n1', 'x', 'one')).toBe('unavailable');
    });

    test('two that accepted writes alone transfer them even after all others have finished', () => {
      const harness = new Cluster({ nodes: membersOf(...FOUR) });
      moveTo(harness, FIVE);
      harness.change('n2', ['n2', 'n3', 'n5']);
      harness.untilStep(4, ['n2', 'n3', 'n5']);
      harness.partition('n1', 'n4');
      wipe(harness, 'n1', 'n4');
      harness.pass(100);
      const written = KEYS.map((key) => [key, harness.put('n1', key, 'one', { w: 2 })]);
      harness.settle();
      const stored = written.filter(([, answer]) => answer()?.outcome === 'stored').map(([key]) => key);
      expect(stored).not.toEqual([]);
      harness.heal();
      harness.pass(10_000);
      expect(harness.state('n2').rings.now.ids).toEqual(['n2', 'n3', 'n5']);
      expect(stored.filter((key) => harness.read('n2', key, { r: 3 }).values.length === 0)).toEqual([]);
    });
  });

  test('a joining node does not form a cluster when restarted with only itself in nodes', () => {
    const harness = new Cluster();
    harness.join('n4');
    harness.settle();
    const disk = harness.stop('n4');
    harness.protocol = harness.release({ ...harness.of, nodes: membersOf('n4') });
    harness.start('n4', disk);
    harness.pass(3_000);
    expect(harness.write('n4', 'x', 'one')).toBe('unavailable');
    const changed = harness.change('n1', FOUR);
    harness.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });

  test('a change finishes even if a node is stopped as soon as it emits left', () => {
    const harness = new Cluster();
    harness.change('n1', ['n1', 'n2']);
    harness.until(() => harness.state('n3').rings.step === 5);
    harness.take({ from: 'n3' });
    harness.until(() => harness.events('n3').some(({ type }) => type === 'left'));
    harness.stop('n3');
    harness.take({ from: 'n3' });
    harness.pass(10_000);
    expect(['n1', 'n2'].map((id) => harness.state(id).rings.step)).toEqual([0, 0]);
  });
}
