/** Without faults, contention delays a change but never leaves its outcome unknown. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';
import { TimedCluster } from './timed-cluster.ts';

/** n1 appends 2 to the value 1 and receives no response. The change reaches n2 only if `isAdopted`. */
function interrupted(isAdopted: boolean): { readonly harness: Harness; readonly ref: number } {
  const harness = new Harness();
  harness.done('n1', 'set', '1');
  const ref = harness.ask('n1', 'append', '2');
  if (isAdopted) harness.deliver({ to: 'n2' });
  harness.flush('n2');
  harness.drop();
  return { harness, ref };
}

/** Runs a request on n2 and n3 only. */
function withoutN1(harness: Harness, id: string, change: string, argument = ''): void {
  harness.ask(id, change, argument);
  harness.settle(['n2', 'n3']);
}

test.each([true, false])('a change is applied once after 20 changes by other nodes (adopted: %s)', (isAdopted) => {
  const { harness, ref } = interrupted(isAdopted);
  for (let i = 0; i < 20; i++) withoutN1(harness, i % 2 === 0 ? 'n2' : 'n3', 'get');
  expect(harness.answered('n1', ref)).toBe('12');
  expect(harness.done('n2', 'get')).toBe('12');
});

test('a change is applied once if the ballot that found it adopted is interrupted too', () => {
  const { harness, ref } = interrupted(true);
  withoutN1(harness, 'n2', 'get');
  while (harness.waiting({ from: 'n1', type: 'accept' }).length === 0) {
    harness.flush('n1');
    if (harness.waiting().length === 0) harness.wake('n1');
    else harness.deliver();
    for (const id of ['n2', 'n3']) harness.flush(id);
  }
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.drop();
  expect(harness.outcome(ref)).toBeNull();
  expect(harness.answered('n1', ref)).toBe('12');
  expect(harness.done('n3', 'get')).toBe('12');
});

test('a change that precedes a delete completes before the tombstone is collected', () => {
  const { harness, ref } = interrupted(true);
  expect(harness.done('n2', 'delete')).toBe('no value');
  expect(harness.state('n1').slots.has('a')).toBe(false);
  expect(harness.outcome(ref)).toBe('12');
});

test('the collection of other keys does not make a lost change unknown', () => {
  const harness = new Harness();
  const ref = harness.ask('n1', 'set', '1');
  for (const id of ['n1', 'n2']) {
    if (id === 'n2') harness.deliver({ to: 'n2' });
    harness.flush(id);
  }
  harness.deliver({ to: 'n1' });
  harness.drop();
  for (const change of ['set', 'delete']) harness.done('n2', change, '', 'b');
  withoutN1(harness, 'n2', 'set', '0');
  expect(harness.answered('n1', ref)).toBe('1');
});

test('no proposer starves when all nodes change one key continuously', () => {
  const cluster = new TimedCluster({ retryMs: { min: 10, max: 1_000 }, requestTimeoutMs: 2_000 });
  const pending = new Map<string, number>();
  const outcomes = new Set<string>();
  cluster.run(10_000, { delayMs: 15, flushMs: 15 }, () => {
    for (const id of cluster.nodes.keys()) {
      const outcome = pending.has(id) ? cluster.outcome(pending.get(id)!) : 'x';
      if (outcome === null) continue;
      outcomes.add(outcome);
      pending.set(id, cluster.ask(id, 'set', 'x'));
    }
  });
  expect(outcomes).toEqual(new Set(['x']));
});
