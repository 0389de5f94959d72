/** Membership changes under client writes. */
import { describe, expect, test } from 'vitest';
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { Harness, PreEpochHarness, RELEASES } from '../harness.ts';

const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);
const stepsOf = (harness) => [...harness.nodes.keys()].map((id) => harness.state(id).rings.step);
const versionsOf = (harness) => [...harness.nodes.keys()].map((id) => harness.state(id).rings.now.version);

/** Checks that each key is on its replicas and on no other node. */
function expectAtHome(harness, [...ids]) {
  const { placement } = harness.state(ids[0]);
  expect(placement.ids).toEqual(ids);
  for (const key of KEYS) {
    const holders = [...harness.nodes.keys()].filter((id) => harness.state(id).tables.get(id).has(key));
    expect(holders.sort(), key).toEqual([...preferenceListOf(placement, key)].sort());
  }
}

function filled(Cluster) {
  const harness = new Cluster({ nodes: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })) });
  for (const [i, key] of KEYS.entries()) harness.write(`n${(i % 4) + 1}`, key, `${i}`);
  return harness;
}

const withRivalChanges = (Cluster) => {
  const harness = filled(Cluster);
  for (const id of ['n5', 'n6']) harness.join(id);
  const answers = [harness.change('n1', ['n1', 'n2', 'n3', 'n5']), harness.change('n2', ['n1', 'n2', 'n3', 'n6'])];
  harness.pass(3_000);
  return { harness, answers };
};

describe.each(RELEASES)('in $release', ({ Cluster }) => {
  test('a leaving node fails its pending requests immediately', () => {
    const harness = new Cluster({
      nodes: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })),
      prefixes: { 'likes/': 'counter' },
    });
    harness.change('n1', ['n1', 'n2', 'n3']);
    harness.until(() => harness.state('n4').latestRings.standing === 'left');
    expect(harness.state('n4').rings.standing).toBe('member');
    const answers = [harness.get('n4', 'x'), harness.put('n4', 'likes/1', null)];
    harness.flush('n4');
    expect(harness.events('n4')).toContainEqual({ type: 'left' });
    expect(answers.map((answer) => answer())).toEqual([{ outcome: 'unavailable' }, { outcome: 'unavailable' }]);
  });

  test('all nodes learn new addresses, even if one initial member was started with them', () => {
    const harness = new Cluster();
    const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, url: `https://${id}.example/` }));
    harness.releases.set('n1', harness.release({ ...harness.of, nodes }));
    harness.restart('n1');
    const changed = harness.ask('n1', { type: 'changeNodes', nodes, lost: [], instead: false });
    harness.settle();
    expect(changed()).toEqual({ outcome: 'changed' });
    for (const id of ['n1', 'n2', 'n3']) expect(harness.state(id).rings.now.members).toEqual(nodes);
  });

  test('a joining node receives its share of the keys', () => {
    const harness = filled(Cluster);
    harness.join('n5');
    const changed = harness.change('n2', ['n1', 'n2', 'n3', 'n4', 'n5']);
    harness.settle();
    expect(changed()).toEqual({ outcome: 'changed' });
    expectAtHome(harness, ['n1', 'n2', 'n3', 'n4', 'n5']);
    expect(harness.state('n5').tables.get('n5').size).toBeGreaterThan(20);
    for (const [i, key] of KEYS.entries()) expect(harness.read('n5', key, { r: 3 }).values).toEqual([`${i}`]);
  });

  test('a node that has left serves no requests', () => {
    const harness = filled(Cluster);
    const changed = harness.change('n4', ['n1', 'n2', 'n3']);
    harness.settle();
    expect(changed()).toEqual({ outcome: 'changed' });
    expectAtHome(harness, ['n1', 'n2', 'n3']);
    expect(harness.events('n4').at(-1)).toMatchObject({ type: 'ring', step: 'rest' });
    expect(harness.events('n4')).toContainEqual({ type: 'left' });
    harness.restart('n4');
    const [read, write] = [harness.get('n4', 'key 1'), harness.put('n4', 'key 1', 'late')];
    harness.settle();
    expect([read().outcome, write().outcome]).toEqual(['unavailable', 'unavailable']);
  });

  test('a write with W = 1 survives when its only replica leaves', () => {
    const harness = filled(Cluster);
    const [first, ...others] = harness.home('x');
    harness.partition(first);
    expect(harness.write(first, 'x', 'one')).toBe('stored');
    harness.heal();
    harness.change(
      first,
      ['n1', 'n2', 'n3', 'n4'].filter((id) => id !== first),
    );
    harness.settle();
    harness.stop(first);
    expect(harness.read(others[0], 'x').values).toEqual(['one']);
  });

  test('a node that is down blocks the change but not the clients', () => {
    const harness = filled(Cluster);
    harness.join('n5');
    const disk = harness.stop('n3');
    const changed = harness.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
    harness.pass(5_000);
    expect(stepsOf(harness)).toEqual([1, 1, 1, 1]);
    const write = harness.put(
      harness.home('key 1').find((id) => id !== 'n3'),
      'key 1',
      'two',
      { w: 2 },
    );
    harness.pass(3_000);
    expect(write()).toEqual({ outcome: 'stored' });
    harness.start('n3', disk);
    harness.pass(5_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(versionsOf(harness)).toEqual([2, 2, 2, 2, 2]);
    expect(harness.read('n3', 'key 1', { r: 2 }).values).toEqual(['1', 'two']);
  });

  test('a change does not wait for a lost node, and its messages are ignored', () => {
    const harness = filled(Cluster);
    harness.stop('n4');
    const four = harness.change('n1', ['n1', 'n2', 'n3']);
    harness.pass(3_000);
    expect(four()).toBeNull();
    const lost = harness.change('n2', ['n1', 'n2', 'n3'], { lost: ['n4'] });
    harness.pass(3_000);
    expect([four()?.outcome, lost()?.outcome]).toEqual(['changed', 'changed']);
    for (const [i, key] of KEYS.entries()) expect(harness.read('n1', key, { r: 3 }).values).toEqual([`${i}`]);
  });

  test.each(['n1', 'n2', 'n5'])('the change continues when %s restarts between steps', (id) => {
    const harness = filled(Cluster);
    harness.join('n5');
    harness.change('n1', ['n1', 'n2', 'n3', 'n5']);
    harness.untilStep(1, ['n1']);
    const seen = new Set();
    for (let i = 0; i < 200 && versionsOf(harness).includes(1); i++) {
      for (const each of harness.nodes.keys()) harness.flush(each);
      harness.deliver();
      const { step } = harness.state(id).rings;
      if (!seen.has(step)) harness.restart(id);
      seen.add(step);
      if (harness.mail.length > 0) continue;
      harness.now += 250;
      for (const each of harness.nodes.keys()) harness.step(each, { type: 'timeout' });
    }
    harness.pass(3_000);
    expect(seen.size).toBeGreaterThan(3);
    expectAtHome(harness, ['n1', 'n2', 'n3', 'n5']);
  });

  describe('a cancelled change', () => {
    test('a node from the rejected change can join later', () => {
      const harness = filled(Cluster);
      harness.join('n5');
      harness.until(() => harness.state('n5').rings.standing === 'new');
      harness.partition('n4');
      harness.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
      harness.pass(1_000);
      expect(harness.state('n5').rings.standing).toBe('member');
      harness.change('n1', ['n1', 'n2', 'n3', 'n4'], { instead: true });
      harness.heal();
      harness.pass(3_000);
      expect(harness.state('n5').rings.standing).toBe('new');
      harness.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
      harness.pass(3_000);
      expectAtHome(harness, ['n1', 'n2', 'n3', 'n4', 'n5']);
    });

    test('a change can be cancelled until all nodes know of it', () => {
      const harness = filled(Cluster);
      const changed = harness.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']); // n5 never starts
      harness.pass(1_000);
      harness.change('n3', ['n1', 'n2', 'n3', 'n4'], { instead: true });
      harness.pass(3_000);
      expect(changed()).toEqual({ outcome: 'other-change' });
      expect(stepsOf(harness)).toEqual([0, 0, 0, 0]);
      expect(versionsOf(harness)).toEqual(Array(4).fill(Cluster === Harness ? 1 : 2));
    });
  });

  test('any node accepts the next change once one node has finished the previous change', () => {
    const harness = filled(Cluster);
    harness.join('n5');
    const first = harness.change('n1', ['n1', 'n2', 'n3', 'n4', 'n5']);
    harness.until(() => first() !== null);
    const late = ['n2', 'n3', 'n4', 'n5'].find((id) => harness.state(id).rings.step !== 0);
    const second = harness.change(late, ['n1', 'n2', 'n3', 'n5']);
    harness.pass(1_000);
    expect(second()).toEqual({ outcome: 'changed' });
  });

  test('old copies are dropped even if the disk was full at the first attempt', () => {
    const harness = filled(Cluster);
    harness.change('n1', ['n1', 'n2', 'n3']);
    harness.untilAboutToClean('n4');
    const { disk } = harness.node('n4');
    disk.setFull(true);
    harness.pass(3_000);
    disk.setFull(false);
    harness.pass(30_000);
    expectAtHome(harness, ['n1', 'n2', 'n3']);
  });
});

test('of two conflicting changes, one finishes and the other is refused', () => {
  const { harness, answers } = withRivalChanges(Harness);
  const outcomes = answers.map((answer) => answer()?.outcome);
  expect(outcomes.toSorted()).toEqual(['changed', 'other-change']);
  expectAtHome(harness, ['n1', 'n2', 'n3', outcomes[0] === 'changed' ? 'n5' : 'n6']);
});

describe('two conflicting changes in format version 1', () => {
  test('Q6: every node that sees both reports the conflict, and no data moves', () => {
    const { harness, answers } = withRivalChanges(PreEpochHarness);
    expect(answers.map((answer) => answer())).toEqual([null, null]);
    for (const id of ['n1', 'n2', 'n3', 'n4'])
      expect(
        harness.events(id).filter(({ type }) => type === 'conflict'),
        id,
      ).toHaveLength(1);
    expect(Math.max(...stepsOf(harness))).toBe(1);
    expect(harness.write('n3', 'key 1', 'two', { w: 3 })).toBe('stored');
  });

  test('an operator can choose one', () => {
    const { harness, answers } = withRivalChanges(PreEpochHarness);
    const chosen = harness.change('n4', ['n1', 'n2', 'n3', 'n6'], { instead: true });
    harness.pass(3_000);
    expect(chosen()).toEqual({ outcome: 'changed' });
    expect(answers.map((answer) => answer()?.outcome)).toEqual(['other-change', 'changed']);
    expectAtHome(harness, ['n1', 'n2', 'n3', 'n6']);
  });
});
