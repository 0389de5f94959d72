/** How a shard that has voted in a migration learns the decision of shard 0. */
import { expect, test } from 'vitest';
import { ShardMigration } from '../src/shards/migration.js';
import { manualTime, observed } from './service-fakes.js';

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
