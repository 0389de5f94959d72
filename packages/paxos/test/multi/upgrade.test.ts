/** Rolling upgrades of Multi-Paxos. `npm run sim -- multi-paxos-upgrades` tests many more orders. */
import { expect, test } from 'vitest';
import { mockLogUpgrade, needsNewer } from '../../src/upgrade-testing.ts';

test('an older release rejects storage written in a newer format with a clear error', () => {
  const of = { cluster: 'c', members: [{ id: 'n1' }] };
  const { older, newer } = mockLogUpgrade(of);
  const promise = { type: 'promise', ballot: { round: 1, incarnation: 1, boot: 1, id: 'n1' } } as const;
  const recovery = { id: 'n1', boot: 2, appliedIndex: 0, nextPosition: 2, snapshots: [], damage: null };
  for (const [version, isNewer] of [
    [1, false],
    [2, true],
  ] as const) {
    const records = newer.encodeRecords([{ ...promise, version }]).map((bytes, i) => ({ position: i + 1, bytes }));
    expect(needsNewer(records)).toBe(isNewer);
    expect(newer.recover({}, recovery, records, 0).core).toBeDefined();
    if (isNewer)
      expect(() => older.recover({}, recovery, records, 0)).toThrow(
        expect.objectContaining({ code: 'paxos-newer-disk', version: 2, highest: 1 }),
      );
    else expect(older.recover({}, recovery, records, 0).core).toBeDefined();
  }
});
