/** Rolling upgrades of CASPaxos. `npm run sim -- cas-upgrades` tests many more orders. */
import { expect, test } from 'vitest';
import type { CasRecord } from '../../src/index.ts';
import { mockCasUpgrade, needsNewer } from '../../src/upgrade-testing.ts';

const { older, newer } = mockCasUpgrade({ cluster: 'c', members: [{ id: 'n1' }] });
const ballot = { round: 1, incarnation: 1, boot: 1, id: 'n1' };

test.each([
  [1, false],
  [2, true],
])('a disk with records of version %i needs the newer release: %s', (version, isNewer) => {
  const write: CasRecord[] = ['a', 'b'].map((key) => ({ type: 'promise', key, ballot, ...(isNewer && { version }) }));
  const records = newer.encodeRecords(write).map((bytes, i) => ({ position: i + 1, bytes }));
  const recovery = { id: 'n1', boot: 2, appliedIndex: 0, nextPosition: 2, snapshots: [], damage: null };
  expect(needsNewer(records)).toBe(isNewer);
  expect(newer.recover({}, recovery, records, 0).core).toBeDefined();
  if (isNewer)
    expect(() => older.recover({}, recovery, records, 0)).toThrow(
      expect.objectContaining({ code: 'paxos-newer-disk', version: 2, highest: 1 }),
    );
  else expect(older.recover({}, recovery, records, 0).core).toBeDefined();
});

test('a single node uses its newest format version immediately', () => {
  const recovery = { id: 'n1', boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
  const { outputs } = newer.recover({}, recovery, [], 0);
  expect(outputs.find(({ type }) => type === 'persist')).toMatchObject({ writes: [{ type: 'identity', version: 2 }] });
  const message = { parts: [], version: 2, reads: 2 };
  expect(newer.decodeMessage(newer.encodeMessage(message))).toEqual(message);
  expect(older.decodeMessage(newer.encodeMessage(message))).toEqual({ parts: [] });
});
