/** Invalid instances are rejected with the name of the offending option. */
import { expect, test } from 'vitest';
import { type PaxosInstance, paxos } from '../src/index.ts';

const members = ['n1', 'n2', 'n3'];
const majority = { kind: 'majority', members };

test.each([
  ['a missing phase', { quorums: { phase1: majority } }, 'quorums.phase2'],
  ['a phase that is not a quorum system', { quorums: { phase1: 3, phase2: majority } }, 'quorums.phase1'],
  [
    'a quorum larger than its member list',
    { quorums: { phase1: { kind: 'counted', members, needed: 4 }, phase2: majority } },
    'quorums.phase1.needed',
  ],
  [
    'a quorum with non-acceptors',
    { quorums: { phase1: { kind: 'majority', members: ['n4'] }, phase2: majority } },
    'quorums.phase1',
  ],
  ['no proposers', { proposers: [] }, 'proposers'],
])('%s', (_what, wrong, option) => {
  const instance = { name: 'wrong', acceptors: members, ...wrong } as PaxosInstance;
  expect(() => paxos(instance)).toThrow(expect.objectContaining({ code: 'bad-option', option }));
});
