/** Regression scenarios for the safety rules of the topology. */
import { expect, test } from 'vitest';
import { checkCluster, preferenceListOf, ringAfter } from '../../src/configuration/cluster.ts';
import { MOVING, NEW } from '../../src/rebalancing/ring-transition.ts';
import { Harness } from '../harness.ts';
import { keyWhere, membersOf } from '../rules/fixtures.ts';

const THREE = ['n1', 'n2', 'n3'];

/** Starts a change in which the only copy of `key` moves from n2 to the joining node n4. */
function joining() {
  const harness = new Harness({ n: 1 });
  const now = checkCluster(harness.of);
  const next = ringAfter(now, membersOf('n1 n2 n3 n4'));
  const key = keyWhere((each) => preferenceListOf(now, each)[0] === 'n2' && preferenceListOf(next, each)[0] === 'n4');
  harness.write('n1', key, 'one');
  harness.join('n4');
  harness.change('n1', next.ids);
  return { harness, key };
}

/** Restarts n2 on an empty disk, and runs until all nodes have admitted that disk. */
function replaceDisk(harness) {
  harness.replace('n2', { incarnation: 2 });
  harness.until(() => THREE.every((id) => harness.state(id).rings.topology?.epoch > 1));
}

test('Q10: an old copy is kept while a new replica of its key is lost', () => {
  const { harness, key } = joining();
  harness.until(() => {
    if (harness.state('n4').rings.step === NEW) harness.drop({ from: 'n4' });
    return harness.state('n1').rings.step === NEW;
  });
  harness.stop('n4');
  const changed = harness.change('n1', THREE, { lost: ['n4'] });
  harness.pass(5_000);
  expect(changed()).toEqual({ outcome: 'changed' });
  expect(harness.read('n1', key).values).toEqual(['one']);
});

test('Q11: a change does not advance while a peer has unacknowledged transfers', () => {
  const { harness, key } = joining();
  harness.until(() => {
    harness.drop({ type: 'offer' });
    return harness.now >= 1_000;
  });
  expect(harness.read('n1', key).values).toEqual(['one']);
  expect(harness.state('n1').rings.step).toBe(MOVING);
});

test('Q12: a disk that is being refilled does not count toward a read quorum', () => {
  const harness = new Harness({ prefixes: { '': 'linearizable' } });
  harness.partition('n3');
  expect(harness.write('n1', 'x', 'one')).toBe('stored');
  harness.wake('n1', 1_000);
  harness.drop();
  harness.heal();
  replaceDisk(harness);
  harness.partition('n1');
  const read = harness.get('n3', 'x');
  harness.pass(3_000);
  expect(read()).toEqual({ outcome: 'unavailable' });
});

test('Q13: an acceptor responds only once its promise or vote is durable', () => {
  const { harness } = joining();
  for (const [request, response] of [
    ['prepare', 'promise'],
    ['accept', 'accepted'],
  ]) {
    harness.deliver(harness.runUntil({ type: request, to: 'n2' }));
    expect(harness.waiting({ from: 'n2', type: response })).toEqual([]);
    harness.flush('n2');
    expect(harness.waiting({ from: 'n2', type: response })).toHaveLength(1);
  }
});

test('Q14: a delayed write from a replaced disk is rejected', () => {
  const harness = new Harness();
  harness.put('n2', 'x', 'one');
  const late = harness.runUntil({ type: 'store', to: 'n1' });
  harness.drop();
  replaceDisk(harness);
  harness.deliver(late);
  harness.pass(1_000);
  expect(harness.copies('x')).toEqual([null, null, null]);
});

test('Q15: a change is rolled back if its joining node is lost, and no key becomes unavailable', () => {
  const { harness, key } = joining();
  harness.untilStep(MOVING, ['n1']);
  harness.stop('n4');
  harness.change('n1', THREE, { lost: ['n4'] });
  harness.untilStep(NEW, THREE);
  expect(harness.home(key)).toEqual(['n2']);
  expect(harness.read('n1', key).values).toEqual(['one']);
});

test('a request that is refused again and again does not starve the change in progress', () => {
  const { harness } = joining();
  // n1 starts the ballot for the next step, but n3 gets in first.
  harness.until(() => harness.state('n1').rings.step === MOVING && harness.state('n1').control.attempt !== null);
  harness.drop({ from: 'n1', type: 'prepare' });
  const outcomes = Array.from({ length: 100 }, () => {
    const answer = harness.change('n3', ['n1', 'n2', 'n3', 'n5']);
    harness.pass(50);
    return answer()?.outcome;
  });
  expect(outcomes).toContain('other-change');
  expect(harness.state('n1').rings.now.ids).toContain('n4');
});
