/** The boundaries of `maxKeys` and `maxTombstones`. */
import { expect, test } from 'vitest';
import { exhaustedLimit } from '../../src/cas/key-limits.ts';
import { encodeRequest } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { accept, ballotOf, receive } from './scripted.ts';

test('near maxKeys, a pending creation counts once, and reads of absent keys do not count', () => {
  const harness = new Harness({ maxKeys: 3 });
  harness.done('n1', 'set', '1');
  const requests = ['set a', 'get x', 'set b', 'set b', 'set c', 'set d', 'set x', 'get y', 'set a', 'set c'];
  const refused = requests.filter((each) => harness.outcome(harness.ask('n1', each.slice(0, 3), '', each[4])) !== null);
  expect(refused).toEqual(['set d', 'set x']);
});

test('the requests of one step count toward maxKeys and maxTombstones', () => {
  for (const options of [{ maxKeys: 2 }, { maxTombstones: 2 }]) {
    const harness = new Harness(options);
    const commands = [...'aabbc'].map((key) => encodeRequest({ key, change: 'set', argument: new Uint8Array(1) }));
    const last = harness.propose('n1', ...commands);
    expect([harness.outcome(last), harness.node('n1').answers.size]).toEqual(['too-many-keys', 1]);
  }
});

test('a node reports an exhausted limit exactly when it is reached', () => {
  const harness = new Harness({ maxKeys: 1, maxTombstones: 1 });
  expect(exhaustedLimit(harness.state('n1'))).toBeNull();
  receive(harness, 'n2', accept(ballotOf(3), null));
  expect(exhaustedLimit(harness.state('n1'))).toMatch(/maxTombstones is 1/);
  receive(harness, 'n2', accept(ballotOf(4)));
  expect(exhaustedLimit(harness.state('n1'))).toMatch(/maxKeys is 1/);
});
