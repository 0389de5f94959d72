/** Faults during membership changes in format version 1. */
import { describe, expect, test } from 'vitest';
import { PreEpochHarness } from '../harness.ts';
import { FIVE, FOUR, KEYS, membersOf, testMembershipFaults, wipe } from './membership-faults.ts';

testMembershipFaults(PreEpochHarness);

describe('ring reports', () => {
  const twoChanges = () => {
    const harness = new PreEpochHarness({ nodes: membersOf(...FOUR) });
    for (const id of ['n5', 'n6']) harness.join(id);
    harness.change('n1', FIVE);
    harness.change('n2', [...FOUR, 'n6']);
    harness.pass(3_000);
    return harness;
  };

  test('two concurrent choices are reported as a conflict', () => {
    const harness = twoChanges();
    const before = harness.events('n1').length;
    harness.change('n1', FIVE, { instead: true });
    harness.change('n2', [...FOUR, 'n6'], { instead: true });
    harness.pass(10_000);
    expect(
      harness
        .events('n1')
        .slice(before)
        .map(({ type }) => type),
    ).toContain('conflict');
  });

  test('a choice clears all conflicts', () => {
    const harness = twoChanges();
    harness.change('n1', FIVE, { instead: true });
    harness.untilStep(3, ['n1']);
    expect([...harness.state('n1').conflictingRings.values()]).toEqual([]);
  });

  test('a node whose join was cancelled does not flip between rings when a peer missed the choice', () => {
    const harness = new PreEpochHarness({ nodes: membersOf(...FOUR) });
    harness.join('n5');
    harness.change('n1', [...FIVE, 'n6']); // n6 never starts
    harness.pass(1_000);
    expect(harness.state('n5').rings.standing).toBe('member');
    harness.change('n1', FOUR, { instead: true });
    harness.until(() => {
      for (const id of ['n1', 'n2', 'n3']) {
        harness.take({ from: id, to: 'n4' });
        harness.take({ from: 'n4', to: id });
      }
      return harness.now >= 3_000; // Time advances only while no messages are pending.
    });
    expect(harness.state('n4').rings.choice).toBe(0);
    expect(harness.state('n5').rings.standing).toBe('new');
  });

  test('a node on an empty disk that has keys to transfer and first receives an old message does not block the others', () => {
    const harness = new PreEpochHarness({ nodes: membersOf(...FOUR) });
    harness.join('n5');
    const changed = harness.change('n2', ['n1', 'n2', 'n3', 'n5']);
    harness.untilStep(2, ['n2']);
    const { now, next, choice, lost } = harness.state('n2').rings;
    const old = harness.placed('n2', { type: 'ring', now, next, choice, lost, asks: false });
    harness.untilStep(5, ['n2']);
    harness.partition('n1');
    wipe(harness, 'n1');
    harness.step('n1', { type: 'receive', from: 'n2', message: old });
    harness.flush('n1');
    for (const key of KEYS) harness.put('n1', key, 'one');
    harness.settle();
    harness.heal();
    harness.pass(10_000);
    expect(changed()).toEqual({ outcome: 'changed' });
  });
});
