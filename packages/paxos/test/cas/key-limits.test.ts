import { expect, test } from 'vitest';
import { exhaustedLimit } from '../../src/cas/key-limits.ts';
import type { CasOptions } from '../../src/index.ts';
import { Harness } from './harness.ts';

function withN3Down(options: CasOptions): Harness {
  const harness = new Harness(options);
  harness.stop('n3');
  return harness;
}

test('while a member is down, deleted keys count toward maxTombstones but not toward maxKeys', () => {
  const harness = withN3Down({ maxKeys: 2, maxTombstones: 4 });
  for (const key of ['a', 'b', 'c', 'd']) {
    expect(exhaustedLimit(harness.state('n1'))).toBeNull();
    expect(harness.done('n1', 'set', '1', key)).toBe('1');
    expect(harness.done('n1', 'delete', '', key)).toBe('no value');
  }
  expect(harness.done('n1', 'set', '1', 'e')).toBe('too-many-keys');
  expect(exhaustedLimit(harness.state('n1'))).toContain('maxTombstones is 4');
  // Keys that have a tombstone can be written again, up to maxKeys.
  expect(['a', 'b', 'c'].map((key) => harness.done('n1', 'set', '2', key))).toEqual(['2', '2', 'too-many-keys']);
});

test.each(['get', 'delete'])('while a member is down, a %s of an absent key leaves nothing behind', (change) => {
  const harness = withN3Down({ maxKeys: 1 });
  for (const key of ['a', 'b', 'c']) expect(harness.done('n1', change, '', key)).toBe('no value');
  const { promised } = harness.state('n2').slots.get('c')!.saved;
  for (let sweeps = 0; sweeps < 5; sweeps++) {
    for (const id of ['n1', 'n2']) harness.wake(id);
    harness.settle();
  }
  harness.restart('n2');
  expect(['n1', 'n2'].map((id) => harness.state(id).slots.size)).toEqual([0, 0]);
  expect(harness.state('n2').floor).toEqual(promised);
});

test('a read that arrives after the promises of an absent key does not use them', () => {
  const harness = new Harness();
  const early = harness.ask('n1', 'get');
  harness.deliver();
  for (const id of ['n1', 'n2', 'n3']) harness.flush(id);
  const promises = harness.take();
  expect(harness.done('n2', 'set', '1')).toBe('1');
  const late = harness.ask('n1', 'get');
  for (const promise of promises) harness.deliver(promise);
  expect([harness.outcome(early), harness.answered('n1', late)]).toEqual(['no value', '1']);
});

test('a delete whose earlier attempt removed a value is not completed by phase 1 alone', () => {
  const harness = new Harness();
  // Only n1 votes for the value, and then for the tombstone that replaces it.
  harness.ask('n1', 'set', '1');
  harness.deliver({ to: 'n2' });
  for (const id of ['n1', 'n2']) harness.flush(id);
  harness.deliver({ to: 'n1' });
  harness.flush('n1');
  harness.restart('n1');
  harness.drop();
  const ref = harness.ask('n1', 'delete');
  harness.deliver({ to: 'n2' });
  for (const id of ['n1', 'n2']) harness.flush(id);
  harness.deliver({ to: 'n1' });
  harness.drop();
  harness.wake('n1');
  harness.deliver({ type: 'prepare' });
  for (const id of ['n2', 'n3']) harness.flush(id);
  harness.deliver({ to: 'n1' });
  expect(harness.outcome(ref)).toBeNull();
  expect(harness.answered('n1', ref)).toBe('no value');
});
