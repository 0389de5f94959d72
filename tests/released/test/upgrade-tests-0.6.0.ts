/** Upgrades from a release that has the current formats, and rollbacks to it. Neither needs an option. */
import { describe, test } from 'vitest';
import { FOUR, THREE } from './clusters-0.0.0-beta.js';
import { PROTOCOLS } from './clusters-0.1.0.js';
import { checkPbft } from './pbft-upgrade-tests.js';
import { type Apis, type Deployment, restartEach } from './rolling-upgrade.js';
import type * as api from './service-api-0.6.0.js';
import { checkSingleMember } from './single-member.js';
import { testServices } from './upgrade-tests-0.4.0.js';

const CURRENT: Deployment = { version: 'current', hasNewCommand: true };
/** Only the packages are rolled back. The application keeps the command that the upgrade has activated. */
const ROLLED_BACK: Deployment = { version: 'released', hasNewCommand: true };

/** When the primary stops, the next member takes over. n1 restarts after n2, so each version leads the other. */
const PBFT_ORDER = ['n2', 'n1', 'n3', 'n4'];

/** Declares the tests of all services but PBFT's. They must stay at format level 6. */
export function testUpgradeAndRollback(apis: Apis<typeof api>): void {
  const steps = [...restartEach(THREE, CURRENT, 6), ...restartEach(THREE, ROLLED_BACK, 6)];

  describe('an upgrade and a rollback of all members', () => testServices({ apis, createdBy: 'released', steps }));

  test.each(PROTOCOLS)('the release reads a new %s directory without help from peers', (protocol) =>
    checkSingleMember(apis, protocol, [
      [CURRENT, 6],
      [ROLLED_BACK, 6],
      [CURRENT, 6],
    ]),
  );
}

/** Declares the test of `@dsys/pbft/service`, which must stay at format version 4. */
export function testPbftUpgradeAndRollback(apis: Apis<typeof api>): void {
  const steps = [
    ...restartEach(PBFT_ORDER, { version: 'current' }, 4),
    ...restartEach(FOUR, { version: 'released' }, 4),
  ];

  test('an upgrade and a rollback of all members lose and repeat no call, and their backups restore', () =>
    checkPbft({ apis, createdBy: 'released', steps }, { before: 4, after: 4 }));
}
