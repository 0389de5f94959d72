/** Rolling upgrades from release 94422cc9, and rollbacks to it, which must work at format level 5. */
import { newFolder } from '@dsys/machine-kit';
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

const RELEASED: Deployment = { version: 'released' };
const LEVEL_5: Deployment = { version: 'current', maxFormatLevel: 5 };
const CURRENT: Deployment = { version: 'current', hasNewCommand: true };

/** n1 keeps the cluster at level 5, so it can be rolled back even after all members have been upgraded. */
const UPGRADE: Plan<typeof apis.current> = {
  apis,
  createdBy: 'released',
  steps: [
    ['n1', LEVEL_5, 5],
    ['n2', CURRENT, 5],
    ['n3', CURRENT, 5],
    ['n1', RELEASED, 5],
    ['n1', CURRENT, 6],
  ],
};

describe('an upgrade, a rollback of one member, and a raise to level 6', () => testServices(UPGRADE));

test.each(PROTOCOLS)('the release reads a new %s directory at level 5 without help from peers', async (protocol) => {
  const [dir, { n1 }] = [newFolder('released-rollback-'), await freeAddresses()];
  const options = { ...COUNTER, dir, members: { n1: n1! } };
  /** Leaves one call in a snapshot, and one in the log. */
  async function incrementTwice({ version, maxFormatLevel }: Deployment, level: number): Promise<number> {
    const member = await replicateOf(
      apis[version],
      protocol,
    )({ ...options, ...(maxFormatLevel && { maxFormatLevel }) });
    try {
      await until(() => member.status().formatLevel.active === level);
      await member.call.increment();
      await member.snapshot();
      return await member.call.increment();
    } finally {
      await member.close();
    }
  }
  await createLog({ apis, createdBy: 'current' }, dir);
  expect(await incrementTwice(LEVEL_5, 5)).toBe(2);
  expect(await incrementTwice(RELEASED, 5)).toBe(4);
  expect(await incrementTwice(CURRENT, 6)).toBe(6);
});
