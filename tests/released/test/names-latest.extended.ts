/** The names that the latest release's reference shows still exist. It compares names, and not signatures or behaviour. */
import { beforeAll, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { readCompressed } from './archive.ts';
import { listNames } from './documented-names.ts';
import { REMOVED_NAMES } from './intended-breaks.ts';
import { NAMES_FILE } from './releases.ts';

const promised = `${readCompressed(NAMES_FILE)}`.trimEnd().split('\n');

let missing: string[];
beforeAll(() => {
  const current = listNames(ROOT);
  missing = promised.filter((name) => !current.has(name));
});

test('the list has entry points, members, strings and flags, and no deprecated name', () => {
  expect(promised).toEqual(
    expect.arrayContaining([
      '@dsys/raft/driver',
      '@dsys/raft/driver typeof RaftNode.bootstrap',
      '@dsys/raft RaftEvent.type="role"',
      'dsys raft status --url',
    ]),
  );
  expect(promised).not.toContain('@dsys/quorum typeof seenAfter');
});

test('every documented name still exists, unless it is removed on purpose', () => {
  expect(missing.filter((name) => !REMOVED_NAMES.some((pattern) => pattern.test(name)))).toEqual([]);
});

test('every removal that is listed has happened', () => {
  expect(REMOVED_NAMES.filter((pattern) => !missing.some((name) => pattern.test(name)))).toEqual([]);
});
