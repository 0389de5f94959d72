/** Each shard has its own format level, and one at level 7 may have members that cannot decode Temporal values. */
import { beforeEach, expect, test } from 'vitest';
import { HAS_TEMPORAL } from '../../src/replicated/releases/migration-steps.ts';
import { migrateShard } from '../../src/replicated/shards/execution.ts';
import { readValues } from '../../src/replicated/shards/store.ts';
import { SHARD_FORMAT } from '../../src/values/value-format.ts';
import { decodeValue, encodeValue } from '../../src/values/values.ts';
import { NO_TEMPORAL } from '../values/temporal-samples.ts';
import { openShard, PlainShard } from './plain-shard.ts';

const TRANSACTION = { id: '', home: 2, deadline: { ms: 100, clockEpoch: 0 }, timeoutMs: 100 };

function shardAt(level: number, shard: number): PlainShard {
  const plain = new PlainShard(openShard(shard, 3));
  Object.assign(plain.context, { isTransactional: true, hasTemporal: level >= 8 });
  return plain;
}

/** `cy` is on shard 0, and `ada` is on shard 2. */
function append(participantLevel: number, elements: unknown[]): unknown {
  const held = shardAt(participantLevel, 0).call('$lock', ['cy'], null, TRANSACTION);
  return shardAt(8, 2).call('append', ['cy', 'ada'], null, [held], elements);
}

beforeEach(({ skip }) => skip(!globalThis.Temporal, NO_TEMPORAL));

test('a transaction stores a Temporal value only on a shard that has reached level 8', () => {
  const time = new Temporal.PlainTime(9);
  expect(append(8, [time, time])).toMatchObject({ type: 'committed' });
  expect(append(7, [1, time])).toMatchObject({ type: 'committed' });
  expect(() => append(7, [time, 1])).toThrow('value[0] cannot be serialized, because it is an instance of PlainTime');
});

test('a home at level 7 fails like release 0.12.0 on a Temporal value of another shard', () => {
  const participant = shardAt(8, 0);
  participant.call('append', 'cy', [new Temporal.PlainTime(9)]);
  const held = participant.call('$lock', ['cy'], null, TRANSACTION);
  expect(() => shardAt(7, 2).call('append', ['cy', 'ada'], null, [held], [1, 1])).toThrow(
    expect.objectContaining({
      cause: { name: 'Error', message: 'The serialized value is malformed: it has an unknown type.', code: null },
    }),
  );
});

test('the start of an import tells whether the shard has reached level 8', () => {
  expect(shardAt(8, 0).call('$beginImport')).toHaveProperty('hasTemporal', true);
  expect(shardAt(7, 0).call('$beginImport')).not.toHaveProperty('hasTemporal');
});

test('a migration needs level 8 for a Temporal value, in its result and in the initial value', () => {
  const migrate = (hasTemporal: boolean, initial: unknown[], result: unknown[]): unknown => {
    const shard = shardAt(7, 0);
    shard.call('append', 'cy', [1]);
    const encoded = encodeValue(initial, 'initial', true, SHARD_FORMAT);
    const state = migrateShard(shard.state, () => result, encoded, { [HAS_TEMPORAL]: hasTemporal } as never);
    return decodeValue(readValues(state, ['cy'])[0]![1]!, SHARD_FORMAT);
  };
  const times = [new Temporal.PlainTime(9)];
  expect(String(migrate(true, times, times))).toBe('09:00:00');
  expect(() => migrate(false, [], times)).toThrow('it is an instance of PlainTime');
  expect(() => migrate(false, times, [])).toThrow('Temporal values need format level 8');
});
