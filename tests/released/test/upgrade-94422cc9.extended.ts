/** Rolling upgrades from release 94422cc9, and rollbacks to it, which must work at format level 5. */
import { newFolder } from '@dsys/machine-kit';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { apis } from './apis-94422cc9.js';
import { PROTOCOLS } from './clusters-0ece5630.js';
import { until } from './clusters-89dfd511.js';
import { createLog, type Deployment, freeAddresses, NO_TIMEOUT_MS, type Plan } from './rolling-upgrade.js';
import { replicateOf } from './upgrade-tests.js';
import { testServices } from './upgrade-tests-64404c1f.js';

/** A service with a single member. */
const COUNTER = {
  state: { count: 0 },
  commands: { increment: (state: { count: number }) => ++state.count },
  name: 'single',
  id: 'n1',
  create: 'if-all-empty' as const,
  timeoutMs: NO_TIMEOUT_MS,
  log() {},
};

/** Returns the highest format level of the current code, which need not be its default. */
async function supportedLevel(): Promise<number> {
  const inMemory = { members: ['n1'], transport: memoryNetwork().join('n1'), storage: openMemory() };
  const member = await apis.current.replicateOnRaft({ ...COUNTER, ...inMemory });
  const { supported } = member.status().formatLevel;
  await member.close();
  return supported;
}

const HIGHEST_LEVEL = await supportedLevel();
const RELEASED: Deployment = { version: 'released' };
const LEVEL_5: Deployment = { version: 'current', maxFormatLevel: 5 };
const HIGHEST: Deployment = { version: 'current', maxFormatLevel: HIGHEST_LEVEL, hasNewCommand: true };

/** n1 keeps the cluster at level 5, so it can be rolled back even after all members have been upgraded. */
const UPGRADE: Plan<typeof apis.current> = {
  apis,
  createdBy: 'released',
  steps: [
    ['n1', LEVEL_5, 5],
    ['n2', HIGHEST, 5],
    ['n3', HIGHEST, 5],
    ['n1', RELEASED, 5],
    ['n1', HIGHEST, HIGHEST_LEVEL],
  ],
};

describe('an upgrade, a rollback of one member, and a raise to the highest level', () => testServices(UPGRADE));

test.each(PROTOCOLS)('the release reads a new %s directory at level 5 without help from peers', async (protocol) => {
  const [dir, { n1 }] = [newFolder('released-rollback-'), await freeAddresses()];
  const options = { ...COUNTER, dir, members: { n1: n1! } };
  /** Leaves one call in a snapshot, and one in the log. */
  async function incrementTwice({ version, maxFormatLevel = 5 }: Deployment): Promise<number> {
    const member = await replicateOf(apis[version], protocol)({ ...options, maxFormatLevel });
    try {
      await until(() => member.status().formatLevel.active === maxFormatLevel);
      await member.call.increment();
      await member.snapshot();
      return await member.call.increment();
    } finally {
      await member.close();
    }
  }
  await createLog({ apis, createdBy: 'current' }, dir);
  expect(await incrementTwice(LEVEL_5)).toBe(2);
  expect(await incrementTwice(RELEASED)).toBe(4);
  expect(await incrementTwice(HIGHEST)).toBe(6);
});
