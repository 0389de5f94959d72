/** A shard migrates without two-phase commit only to follow a shard that is ahead. */
import { expect, test, vi } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import type { Registry } from '../../src/replicated/registry.ts';
import { migrationStatus } from '../../src/replicated/releases/attempts.ts';
import { ShardMigration } from '../../src/shards/migration.ts';
import { registryOf } from '../service/fakes.ts';

const manifests = [2, 1].map((stateVersion) => ({ stateVersion, commands: [], queries: [] }));
const READY: Registry = {
  ...registryOf({ n1: {} }),
  formatLevel: 5,
  releases: {
    active: { stateVersion: 1, commands: [] },
    deployments: [{ id: 'n1', diskId: 'n1', manifests, isManual: false, dryRun: 'passed', error: '' }],
    isRequested: false,
  },
};
const summary = (stateVersion: number, isOpen = true) => ({ isOpen, status: { stateVersion } });

test.each([
  ['migrates if the other has the new state version', summary(2), [[READY.epoch, null]]],
  ['waits if the other has the old state version', summary(1), []],
  ['waits if the other has the new state version, but is closed', summary(2, false), []],
  ['waits if the other is unreachable', null, []],
])('a ready shard %s', async (_, other, attempts) => {
  const summaries = [{ ...summary(1), attempts: migrationStatus(READY) }, other];
  const send = async (shard: number) => summaries[shard] ?? Promise.reject(new Error('unreachable'));
  const links = { clock: new ManualClock(), shardCount: 2, send };
  const log = { registry: () => READY, start: vi.fn() };
  await new ShardMigration(links as never, 0, log as never).step(true);
  expect(log.start.mock.calls).toEqual(attempts);
});
