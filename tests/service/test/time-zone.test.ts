/** Members can run in different time zones, so a command must name the one in which it reads `Temporal.Now`. */

import { FormatRange } from '@dsys/core/service/internal';
import * as pbft from '@dsys/pbft/service-testing';
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { beforeEach, describe, expect, test } from 'vitest';
import { PROTOCOLS } from './virtual-cluster.ts';

const ZONED = ['zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'];
const REFUSAL = "Pass a time zone, as in Temporal.Now.plainDateISO('UTC')";

function stamp(state: { stamp: string }, method: string, zone?: string) {
  state.stamp = 'started';
  state.stamp = String(Temporal.Now[method](zone));
  return state.stamp;
}

const stamps = { state: { stamp: '' }, commands: { stamp }, log() {} };

beforeEach(({ skip }) => skip(!globalThis.Temporal, 'this build of Node.js has no Temporal'));

describe.each(PROTOCOLS)('Temporal.Now on %s', (_, testCluster) => {
  test.each([false, true])('fails a command that names no time zone, with strict: %s', async (strict) => {
    await using cluster = await testCluster({ ...stamps, members: ['n1'], strict });
    const db = cluster.member('n1');
    for (const method of [...ZONED, 'timeZoneId']) await expect(db.call.stamp(method)).rejects.toThrow(REFUSAL);
    expect(await db.read((state) => state.stamp)).toBe('');

    for (const method of ZONED) expect(await db.call.stamp(method, 'Asia/Tokyo')).toMatch(/^\d\d/);
    expect(await db.call.stamp('instant')).toMatch(/Z$/);
  });

  test('uses the time zone of the process in a query, and in a command at format level 7', async () => {
    await using cluster = await testCluster({ ...stamps, members: ['n1'], maxFormatLevel: new FormatRange(7) });
    const db = cluster.member('n1');
    const zone = Temporal.Now.timeZoneId();
    expect(await db.call.stamp('timeZoneId')).toBe(zone);
    expect(await db.call.stamp('zonedDateTimeISO')).toContain(`[${zone}]`);
    expect(await db.read(() => Temporal.Now.timeZoneId())).toBe(zone);
  });
});

test('a command of a shard must name a time zone', async () => {
  const sharded = defineSharded({
    initial: () => ({ stamp: '' }),
    commands: { stamp: ([value], method: string, zone?: string) => stamp(value, method, zone) },
  });
  await using cluster = await testShardedCluster(sharded, { shards: 1, log() {} });
  const key = (await cluster.connect()).at('key');
  await expect(key.stamp('plainDateISO')).rejects.toThrow(REFUSAL);
  expect(await key.stamp('plainDateISO', 'UTC')).toMatch(/^\d{4}-/);
});

test('a command on PBFT cannot read the time zone from format version 6', async () => {
  await using current = await pbft.testCluster({ ...stamps, accept: () => true });
  await expect((await current.connect()).call.stamp('timeZoneId')).rejects.toThrow(REFUSAL);

  await using held = await pbft.testCluster({ ...stamps, accept: () => true, maxFormatVersion: new FormatRange(5) });
  expect(await (await held.connect()).call.stamp('timeZoneId')).toBe(Temporal.Now.timeZoneId());
});
