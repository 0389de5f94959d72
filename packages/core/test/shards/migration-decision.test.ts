/** How a shard that has voted in a migration learns the decision of shard 0. */
import { expect, test, vi } from 'vitest';
import { ShardMigration } from '../../src/shards/migration.ts';
import { manualTime, observed } from '../service/fakes.ts';

test.each([
  ['has left the round without migrating', { round: null, stateVersion: 1, isOpen: true }, ['abortAttempt']],
  ['has migrated', { round: null, stateVersion: 2, isOpen: true }, ['commitAttempt']],
  ['is still in the round', { round: 'first', stateVersion: 1, isOpen: true }, []],
  ['is closed', { round: null, stateVersion: 2, isOpen: false }, []],
])('if shard 0 %s, a step writes its decision before it ends', async (_, { round, stateVersion, isOpen }, expected) => {
  const { clock, advance } = manualTime();
  const summary = { isOpen, attempts: { round }, status: { stateVersion } };
  const links = { shardCount: 2, clock, signal: new AbortController().signal, send: async () => summary };
  const attempt = { number: 1, round: 'first', target: { stateVersion: 2 }, vote: 'checksum' };
  const written: string[] = [];
  const log = {
    registry: () => ({ migrations: { attempt } }),
    async append({ type }: { type: string }) {
      await new Promise<void>((resolve) => clock.wakeAfter(10, resolve));
      written.push(type);
    },
  };
  const atEnd = observed(new ShardMigration(links, 1, log as never).step(true).then(() => [...written]));
  await advance(10);
  expect(atEnd()).toEqual(expected);
});

test('the pause after an abort doubles up to 8 s, and starts over for the next migration', async () => {
  const { clock } = manualTime();
  const send = vi.fn(async () => ({ isOpen: false }));
  const links = { shardCount: 2, clock, signal: new AbortController().signal, send };
  const migrations = { attempt: null as object | null, reports: [] };
  const versions = (stateVersion: number) => ({ stateVersion, commands: [] });
  const releases = { active: versions(1), deployments: [{ id: 'n1', dryRun: 'passed', manifests: [versions(2)] }] };
  const registry = { formatLevel: 6, members: [], releases, migrations };
  const log = { registry: () => registry, append: async () => void (migrations.attempt = null) };
  const migration = new ShardMigration(links, 0, log as never);

  const pausesSeconds: number[] = [];
  for (const stateVersion of [2, 2, 2, 2, 2, 3]) {
    migrations.attempt = { number: 1, round: 'round', target: { stateVersion }, vote: 'checksum' };
    await migration.step(true);
    const abortedAtMs = clock.now();
    // A round begins by reading the shards.
    for (send.mockClear(); send.mock.calls.length === 0; await migration.step(true)) clock.advance(1_000);
    pausesSeconds.push((clock.now() - abortedAtMs) / 1_000);
  }
  expect(pausesSeconds).toEqual([1, 2, 4, 8, 8, 1]);
});
