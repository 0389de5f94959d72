import { expect, test, vi } from 'vitest';
import { emptyShard } from '../../src/replicated/shards/state.ts';
import { writeValues } from '../../src/replicated/shards/store.ts';
import { tryOut } from '../../src/replicated/shards/trial.ts';
import { encodeValue } from '../../src/values/values.ts';

const encoded = (cents: number) => encodeValue({ cents }, 'value');
const context = () => ({ index: 1, now: 0, clusterId: 'test', isTransactional: true, release: { stateVersion: 2 } });

function shardWithOwnKey() {
  const state = emptyShard(1, 2, encoded(0));
  writeValues(state, [['own', encoded(1)]]);
  return state;
}

const requestWith = (stateVersion: number) => [
  ['other', 'own'],
  null,
  [{ stateVersion, values: [['other', encoded(7)]] }],
  'argument',
];

test("a trial of a call across shards gets the locked values and the home's own, and changes neither", () => {
  const state = shardWithOwnKey();
  const seen: unknown[] = [];
  const swap = ([a, b], ...args) => {
    seen.push(a.cents, b.cents, args);
    [a.cents, b.cents] = [b.cents, a.cents];
  };

  expect(tryOut(state, context(), swap, requestWith(2))).not.toBe(0);
  expect(seen).toEqual([7, 1, ['argument']]);
  expect(state).toEqual(shardWithOwnKey());
});

test('a trial does not run a command on a locked value of another state version', () => {
  const handler = vi.fn();
  expect(() => tryOut(shardWithOwnKey(), context(), handler, requestWith(1))).toThrow('another state version');
  expect(handler).not.toHaveBeenCalled();
});
