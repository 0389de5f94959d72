/** Clusters that `maxFormatLevel` held at an old format level in release 0.11.10 rise once a majority runs. */

import { describe, expect, test } from 'vitest';
import { testClusters } from './cluster-tests.ts';
import { THREE, until } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS, REPLICATE, toJson } from './clusters-0.1.0.ts';
import { LEDGER_2 } from './clusters-0.4.0.ts';
import { MIN_FORMAT_LEVEL } from './levels.ts';
import { useReleasedData } from './released-data.ts';
import { NAMES } from './standard-clusters.ts';

const data = useReleasedData('0.11.10');
const { closedLater, optionsOf, recorded, unpackCluster } = data;

for (const level of [1, 2, 3, 4, 5]) testClusters(data, ['raft', 'paxos', 'kv', 'shards'], `-level-${level}`);

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  const start = (id: string, activation: 'automatic' | 'manual') =>
    REPLICATE[protocol]({ ...LEDGER_2, ...optionsOf(NAMES[protocol], id, THREE), activation }).then(closedLater);

  test.each([3, 4])('a migration that is in the log at level %i is applied once, while n1 is down', async (level) => {
    const sample = `${protocol}-migrating-level-${level}`;
    const migrated = await recorded<{ balance: number }>(`${sample}/contents`);
    await unpackCluster(sample);

    // With manual activation, only the stored log can start a migration.
    const [n2, n3] = await Promise.all([start('n2', 'manual'), start('n3', 'manual')]);
    for (const member of [n2, n3]) expect(await member.read(toJson), member.id).toEqual(migrated);
    await n3.call.deposit(1);
    expect(n3.status().formatLevel.active).toBe(MIN_FORMAT_LEVEL);

    const n1 = await start('n1', 'manual');
    expect(await n1.query.balance()).toBe(migrated.balance + 2);
    expect(await n1.read(toJson)).toEqual(await n2.read(toJson));
  });

  test.each([3, 4])('a deployment that was interrupted at level %i migrates when n3 returns', async (level) => {
    const sample = `${protocol}-deploying-level-${level}`;
    const before = await recorded<{ balance: number }>(`${sample}/contents`);
    await unpackCluster(sample);

    const [n1, n2] = await Promise.all([start('n1', 'automatic'), start('n2', 'automatic')]);
    expect(await n2.query.balance()).toBe(before.balance);
    await n1.call.deposit(1);
    expect(n1.status().formatLevel.active).toBe(MIN_FORMAT_LEVEL);

    const members = [n1, n2, await start('n3', 'automatic')];
    await until(() => members.every((member) => member.status().release!.active.stateVersion === 2));
    for (const member of members) expect(await member.query.balance(), member.id).toBe(10 * (before.balance + 1));
  });
});
