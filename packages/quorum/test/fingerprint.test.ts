import { expect, test } from 'vitest';
import { fingerprintState } from '../src/fingerprint.ts';
import { type QuorumCore, quorum } from '../src/index.ts';

const recovery = { id: 'n1', boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
const { state } = quorum({ cluster: 'shop', nodes: [{ id: 'n1' }] }).recover({}, recovery, [], 0).core as QuorumCore;

test.each([
  { highestChoice: 1 },
  { areDropsRefused: true },
  { conflictingRings: new Map([[1n, ['n2']]]) },
  { tombstones: new Set(['a']) },
  { issuedRings: null },
])('states that differ only in %o have different fingerprints', (change) => {
  expect(fingerprintState({ ...state, ...change }, 0)).not.toBe(fingerprintState(state, 0));
});
