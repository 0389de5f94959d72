/** Rolling upgrades from the latest release, and rollbacks to it. */
import { describe, test } from 'vitest';
import { THREE } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS } from './clusters-0.1.0.ts';
import { HELD_LEVELS, RELEASED_LEVEL } from './releases.ts';
import { type Plan, restartEach } from './rolling-upgrade.ts';
import { checkShards } from './upgrade-shards.ts';
import {
  checkDivergedUpgrade,
  checkDivergence,
  checkEarlyUpgrade,
  checkKv,
  checkQuorum,
  checkService,
} from './upgrade-tests.ts';

const ROLLBACK: Plan = {
  restarts: [
    ...restartEach(THREE, { version: 'current', hasNewCommand: true, heldAt: RELEASED_LEVEL }),
    // Only the packages are rolled back. The application keeps the command that the upgrade has activated.
    ...restartEach(THREE, { version: 'released', hasNewCommand: true }),
  ],
};

/** The upgrade step for a held cluster: still on the release, remove the option from all members, and wait for the rise. */
const UPGRADE: Plan = {
  foundedAt: HELD_LEVELS[0],
  restarts: [
    ...restartEach(THREE, { version: 'released' }),
    ...restartEach(THREE, { version: 'current', hasNewCommand: true }),
  ],
};

describe.each([
  ['an upgrade and a rollback', ROLLBACK],
  ['an upgrade of a cluster that the release has held at its lowest level', UPGRADE],
])('%s', (_, plan) => {
  test.each(PROTOCOLS)('replicate() on %s loses and repeats no call, and reports no divergence', (protocol) =>
    checkService(plan, protocol),
  );

  test('@dsys/kv keeps locks exclusive, leases alive, and writes and watches complete', () => checkKv(plan));

  test('shards apply each transaction once, on both shards', () => checkShards(plan));
});

test.each(PROTOCOLS.flatMap((protocol) => HELD_LEVELS.map((level) => [protocol, level] as const)))(
  'an upgraded member on %s waits while the others serve at level %i, until they remove the option',
  (protocol, level) => checkEarlyUpgrade(protocol, level),
);

test('openQuorum() loses no write in an upgrade and a rollback', () => checkQuorum(ROLLBACK));

test.each(PROTOCOLS)('members of both versions on %s detect a real divergence between them', (protocol) =>
  checkDivergence(protocol),
);

describe.each(PROTOCOLS)('an upgraded member on %s refuses if no state has a majority', (protocol) => {
  test.each(['n1', 'n3'])('and a repair from %s reaches both versions', (donor) =>
    checkDivergedUpgrade(protocol, donor),
  );
});
