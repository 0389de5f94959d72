/** A member's rollout task must run while it has work, and must not wake an idle member. */
import { expect, test } from 'vitest';
import { Rollout } from '../../../src/service/releases/rollout.ts';

test.each([
  ['is idle', {}, false],
  ['has not published its code', { isSettled: false }, true],
  ['must repeat a dry run', { dryRun: 'requested' }, true],
  ['takes part in a migration', { attempt: { number: 1 } }, true],
  ['is excluded', { isExcluded: true }, true],
])('whether the task is pending on a member that %s', (_, changes, expected) => {
  const { isSettled = true, dryRun = 'passed', attempt = null, isExcluded = false } = changes;
  const registry = { releases: { deployments: [{ id: 'n1', dryRun }] }, migrations: { attempt } };
  const context = { id: 'n1', machine: { registry }, quarantine: { isExcluded } };
  expect(Rollout.prototype.isPending.call({ context, isSettled })).toBe(expected);
});
