/** Rolling upgrades from the latest release, and rollbacks to it. A rollback needs `maxFormatLevel` during the upgrade. */
import { describe, test } from 'vitest';
import { THREE } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS } from './clusters-0.1.0.ts';
import { restartEach } from './rolling-upgrade.ts';
import { checkShards } from './upgrade-shards.ts';
import { checkDivergedUpgrade, checkDivergence, checkKv, checkQuorum, checkService } from './upgrade-tests.ts';

const ROLLBACK = [
  ...restartEach(THREE, { version: 'current', hasNewCommand: true, isHeld: true }),
  // Only the packages are rolled back. The application keeps the command that the upgrade has activated.
  ...restartEach(THREE, { version: 'released', hasNewCommand: true }),
];
/** The level rises after the last step, under load. */
const PLAN = [...ROLLBACK, ...restartEach(THREE, { version: 'current', hasNewCommand: true })];

describe('an upgrade that holds the format level, a rollback, and an upgrade that raises it', () => {
  test.each(PROTOCOLS)('replicate() on %s loses and repeats no call, and reports no divergence', (protocol) =>
    checkService(PLAN, protocol),
  );

  test('@dsys/kv keeps locks exclusive, leases alive, and writes and watches complete', () => checkKv(PLAN));

  test('shards apply each transaction once, on both shards', () => checkShards(PLAN));

  test('openQuorum() loses no write', () => checkQuorum(ROLLBACK));
});

test.each(PROTOCOLS)('members of both versions on %s detect a real divergence between them', (protocol) =>
  checkDivergence(protocol),
);

describe.each(PROTOCOLS)('an upgraded member on %s refuses if no state has a majority', (protocol) => {
  test.each(['n1', 'n3'])('and a repair from %s reaches both versions', (donor) =>
    checkDivergedUpgrade(protocol, donor),
  );
});
