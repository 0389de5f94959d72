/** An operator declares new replicas lost. Keys that other nodes still hold must survive. */
import { describe, expect, test } from 'vitest';
import { preferenceListOf, ringAfter } from '../../src/configuration/cluster.ts';
import { Harness, PreEpochHarness, RELEASES } from '../harness.ts';

const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);
const OLD = ['n1', 'n2', 'n3'];
const THREE_MORE = ['n4', 'n5', 'n6'];

function filled(Cluster, n) {
  const harness = new Cluster({ n });
  for (const key of KEYS) harness.write('n1', key, 'one', { w: n });
  return harness;
}
const missingIn = (harness) => KEYS.filter((key) => harness.read('n2', key).values.length === 0);

const LOST_SUCCESSORS = [
  { what: 'all new nodes', n: 3, next: THREE_MORE, wanted: OLD, lost: THREE_MORE },
  { what: 'the only new replica', n: 1, next: ['n2', 'n3', 'n4'], wanted: ['n2', 'n3'], lost: ['n4'] },
  { what: 'its successor and asks it to stay', n: 3, next: ['n2', 'n3', 'n4'], wanted: OLD, lost: ['n4'] },
];

/** Returns a cluster with one hint, which is the only copy of a key that would move to n4. */
function withHint(Cluster) {
  const harness = new Cluster({ prefixes: { '': { rule: 'newest', n: 1 } } }, { handoffIntervalMs: 60_000 });
  const { now } = harness.state('n1').rings;
  const next = ringAfter(now, [...now.members, { id: 'n4' }]);
  const key = KEYS.find((each) => preferenceListOf(now, each)[0] === 'n3' && preferenceListOf(next, each)[0] === 'n4');
  harness.partition('n3');
  const written = harness.put('n1', key, 'one', { standIns: true });
  harness.pass(2_000);
  expect(written()).toEqual({ outcome: 'stored' });
  harness.heal();
  return { harness, key };
}

describe.each(RELEASES)('in $release', ({ Cluster }) => {
  test.each([
    [1, ['n4']],
    [3, THREE_MORE],
  ])('with n = %i, no key is lost if %j never start and are declared lost', (n, lost) => {
    const harness = filled(Cluster, n);
    harness.change('n1', [...OLD, ...lost]);
    harness.pass(1_000);
    const changed = harness.change('n1', OLD, { lost });
    harness.pass(10_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(missingIn(harness)).toEqual([]);
  });

  test.each([1, 2, 3, 4])(
    'no key is lost if its only new replica dies at step %i and the old replicas restart',
    (step) => {
      const harness = filled(Cluster, 1);
      harness.join('n4');
      harness.change('n1', [...OLD, 'n4']);
      harness.untilStep(step, ['n1']);
      harness.stop('n4');
      harness.take({ from: 'n4' });
      harness.change('n1', OLD, { lost: ['n4'] });
      harness.until(() => harness.state('n1').rings.step === 0);
      for (const id of OLD) harness.restart(id);
      harness.pass(10_000);
      const changed = harness.change('n1', OLD, { lost: ['n4'] });
      harness.pass(10_000);
      expect(changed()).toEqual({ outcome: 'changed' });
      expect(missingIn(harness)).toEqual([]);
      expect(OLD.flatMap((id) => [...harness.state(id).tables.get(id).keys()])).toHaveLength(KEYS.length);
    },
  );

  test('a node that is declared lost responds to its queued membership request', () => {
    const harness = new Cluster();
    harness.join('n4');
    harness.change('n1', [...OLD, 'n4']);
    harness.untilStep(5, ['n1']);
    harness.partition('n1');
    const queued = harness.change('n1', ['n1', 'n2', 'n4']);
    harness.change('n2', ['n2', 'n3', 'n4'], { lost: ['n1'] });
    harness.flush('n2');
    harness.take({ to: 'n1' });
    harness.heal();
    harness.deliver({ from: 'n2' });
    harness.pass(10_000);
    expect(harness.state('n1').rings.standing).toBe('left');
    // With Paxos, the node cannot tell whether its proposal was accepted.
    expect(queued()).toEqual({ outcome: Cluster === Harness ? 'unknown' : 'unavailable' });
  });

  test('an old replica keeps its keys if it learns of the loss from a node that has finished the change', () => {
    const harness = filled(Cluster, 1);
    harness.join('n4');
    harness.change('n1', [...OLD, 'n4']);
    harness.until(() => {
      if (harness.state('n4').rings.step === 5) harness.take({ from: 'n4' });
      return OLD.every((id) => harness.state(id).rings.step === 5) && harness.mail.length === 0;
    });
    harness.stop('n4');
    harness.partition('n2');
    const changed = harness.change('n1', OLD, { lost: ['n4'] });
    harness.settle();
    harness.heal();
    harness.pass(10_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(missingIn(harness)).toEqual([]);
  });
});

describe('in the current release', () => {
  test.each(LOST_SUCCESSORS)(
    'a change is replaced without data loss if an operator declares lost $what',
    ({ n, next, wanted, lost }) => {
      const harness = filled(Harness, n);
      const first = harness.change('n2', next);
      harness.pass(1_000);
      const changed = harness.change('n2', wanted, { lost });
      harness.pass(10_000);
      expect([first(), changed()]).toEqual([{ outcome: 'other-change' }, { outcome: 'changed' }]);
      expect(harness.state('n2').rings.now.ids).toEqual(wanted);
      expect(missingIn(harness)).toEqual([]);
    },
  );

  test.each([3, 4, 5])('a fallback node keeps a hint whose only new replica is lost at step %i', (step) => {
    const { harness, key } = withHint(Harness);
    harness.join('n4');
    harness.change('n1', [...OLD, 'n4']);
    harness.untilStep(step, ['n1']);
    harness.stop('n4');
    harness.change('n1', OLD, { lost: ['n4'] });
    harness.pass(10_000);
    expect(harness.read('n2', key).values).toEqual(['one']);
  });
});

describe('in format version 1, where a lost node can stay in the ring', () => {
  test.each(LOST_SUCCESSORS)(
    'a node does not leave if an operator declares lost $what',
    ({ n, next, wanted, lost }) => {
      const harness = filled(PreEpochHarness, n);
      harness.change('n2', next);
      harness.pass(1_000);
      const refused = harness.change('n2', wanted, { lost });
      harness.pass(10_000);
      expect(harness.state('n1').rings.standing).toBe('member');
      expect(refused()).toEqual({ outcome: 'other-change' });
      const changed = harness.change('n2', wanted, { lost, instead: true });
      harness.pass(10_000);
      expect(changed()).toEqual({ outcome: 'changed' });
      expect(missingIn(harness)).toEqual([]);
    },
  );

  test.each([false, true])('a lost node stays lost in the next change (replacePending: %s)', (instead) => {
    const harness = filled(PreEpochHarness, 1);
    harness.change('n1', [...OLD, 'n4']);
    harness.pass(1_000);
    harness.change('n1', [...OLD, 'n4'], { lost: ['n4'] });
    harness.pass(10_000);
    expect(harness.state('n1').rings.now.ids).toContain('n4');
    if (instead) harness.change('n1', [...OLD, 'n5']);
    const changed = harness.change('n1', OLD, { instead });
    harness.untilStep(1, ['n2']);
    harness.restart('n2');
    harness.pass(10_000);
    expect(missingIn(harness)).toEqual([]);
    expect(changed()).toEqual({ outcome: 'changed' });
  });

  /** Leaves the lost node n4 in the ring, by restarting the node that had queued the second change. */
  function withDeadNode(harness) {
    harness.change('n1', [...OLD, 'n4']);
    harness.settle();
    harness.change('n1', OLD, { lost: ['n4'] });
    harness.flush('n1');
    harness.restart('n1');
    harness.pass(10_000);
    expect(harness.state('n2').rings).toMatchObject({ now: { ids: [...OLD, 'n4'] }, next: null });
    return harness;
  }

  test('a node does not leave if the next ring keeps a node that was declared lost earlier', () => {
    const harness = withDeadNode(filled(PreEpochHarness, 1));
    const refused = harness.change('n2', ['n2', 'n3', 'n4']);
    harness.pass(10_000);
    const changed = harness.change('n2', ['n2', 'n3']);
    harness.pass(10_000);
    expect(missingIn(harness)).toEqual([]);
    expect([refused(), changed()]).toEqual([{ outcome: 'other-change' }, { outcome: 'changed' }]);
  });

  test('restarted old replicas keep their keys while a change waits for a previously lost node', () => {
    const harness = withDeadNode(filled(PreEpochHarness, 1));
    harness.change('n1', [...OLD, 'n4', 'n5']);
    harness.change('n1', [...OLD, 'n4', 'n6'], { instead: true });
    harness.pass(1_000);
    for (const id of OLD) harness.restart(id);
    const changed = harness.change('n1', OLD, { lost: ['n4'], instead: true });
    harness.pass(10_000);
    expect(changed()).toEqual({ outcome: 'changed' });
    expect(missingIn(harness)).toEqual([]);
  });

  test('a fallback node keeps a hint whose new replicas are all lost', () => {
    const { harness, key } = withHint(PreEpochHarness);
    withDeadNode(harness).change('n1', OLD);
    harness.pass(10_000);
    expect(harness.read('n2', key).values).toEqual(['one']);
  });
});
