import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { deadlineIn } from '../../src/service/deadline.ts';
import type { Links } from '../../src/shards/links.ts';
import { openIfConsistent } from '../../src/shards/opening.ts';
import { Recovery } from '../../src/shards/recovery.ts';
import { openShard, PlainShard } from './plain-shard.ts';

const EMPTY_LIST = Uint8Array.of(0x80);
const TRANSACTION = { id: '', home: 1, deadline: { ms: 100, clockEpoch: 0 }, timeoutMs: 100 };

/** `ada` and `cy` belong to it, and `bob` does not. */
const firstOfTwo = () => new PlainShard(openShard(0, 2));

test.each([
  ['a key', ['append', 'ada', [1]], 'in-use'],
  ['a lock', ['$lock', ['ada'], null, TRANSACTION], 'in-use'],
  ['a freeze', ['$freeze'], 'frozen'],
])('an import does not begin on a shard with %s', (_, call, reason) => {
  const shard = firstOfTwo();
  shard.call(...call);
  expect([shard.call('$beginImport'), shard.state.imported]).toEqual([reason, undefined]);
});

test('only the current attempt of an unfinished import changes a shard, and only with a valid batch', () => {
  const shard = firstOfTwo();
  const [old, attempt] = [shard.call('$beginImport').attempt, shard.call('$beginImport').attempt];
  const batch = { attempt, stateVersion: 1, values: [['ada', EMPTY_LIST]], checksum: 7 };
  const expectSuperseded = (token: number) => {
    expect(shard.call('$importValues', { ...batch, attempt: token })).toBe('superseded');
    for (const name of ['$endImport', '$abortImport']) expect(shard.call(name, token)).toBe('superseded');
  };
  expectSuperseded(old);
  Object.assign(shard.context, { isMigrating: true });
  expect([shard.call('$importValues', batch), shard.call('$abortImport', attempt)]).toEqual(['migrating', 'migrating']);
  Object.assign(shard.context, { isMigrating: false });
  expect(shard.call('$importValues', { ...batch, stateVersion: 2 })).toBe('other-state-version');
  for (const entry of [
    ['bob', EMPTY_LIST],
    ['cy', 'text'],
    ['cy', new Uint8Array(2 ** 19 + 1)],
  ])
    expect(() => shard.call('$importValues', { ...batch, values: [...batch.values, entry] })).toThrow();
  expect(shard.call('$lock', ['ada'], null, TRANSACTION)).toEqual({ type: 'refused', reason: 'importing' });
  expect(shard.query('$summary').status.keys).toBe(0);
  expect([shard.call('$importValues', batch), shard.call('$endImport', attempt)]).toEqual([null, null]);
  expectSuperseded(attempt);
  expect(shard.query('$summary')).toMatchObject({ status: { keys: 1 }, imported: { entries: 1, checksum: 7 } });
});

test("the index rises above the source's even if the clock is behind, and never falls", () => {
  const shard = firstOfTwo();
  shard.call('$raiseIndex', 1_000);
  expect(shard.context).toMatchObject({ index: 1, skippedIndexes: 999 });
  shard.call('$raiseIndex', 0);
  expect(shard.context).toMatchObject({ skippedIndexes: 0 });
});

test('recorded origins survive a restore, a second origin and a late request to forget another', () => {
  const shard = firstOfTwo();
  shard.context.clusterId = 'first';
  shard.call('$recordOrigins', [[1, 'a']]);
  shard.context.clusterId = 'restored';
  expect(shard.call('$recordOrigins', [[1, 'b']])).toBe('first');
  shard.call('$forgetOrigin', 1, 'b');
  expect(shard.query('$summary').origins.get(1)).toBe('a');
});

test('a new shard is not inconsistent if the origins are exchanged between two of its reads', async () => {
  const shards = [0, 1].map((shard) => new PlainShard({ ...openShard(shard, 2), isOpen: false }));
  const links: Links = {
    shardCount: 2,
    clock: new ManualClock(),
    signal: new AbortController().signal,
    async send(shard, { kind, name, args }) {
      if (shard === 1) shards[1].call('$recordOrigins', [[0, shards[0].call('$recordOrigins', [])]]);
      return shards[shard][kind](name, ...args);
    },
  };
  for (const state of ['opening', 'open']) {
    await openIfConsistent(links, 0, deadlineIn(links.clock, 100));
    expect(shards[0].query('$summary').status.state).toBe(state);
  }
});

test('only an open shard records origins in the background, and only until it has them all', () => {
  const shard = new PlainShard({ ...openShard(0, 1), isOpen: false });
  const send: Links['send'] = async (_, { kind, name, args }) => shard[kind](name, ...args);
  const links = { shardCount: 1, clock: new ManualClock(), signal: new AbortController().signal, send };
  const logLengths = [false, true, true].map((isOpen) => {
    shard.state.isOpen = isOpen;
    new Recovery(links, 0).learnOrigins(shard.query('$summary'));
    return shard.context.index;
  });
  expect(logLengths).toEqual([0, 1, 1]);
});
