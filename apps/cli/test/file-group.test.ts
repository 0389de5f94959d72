/** The group of a file that `--out` replaces. */
import { chmodSync, chownSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { describeWith, type Program } from '@dsys/machine-kit';
import { afterEach, expect, test, vi } from 'vitest';
import { dsys, file } from './dsys.ts';

afterEach(() => vi.restoreAllMocks());

const { uid, gid: ownGroup } = statSync(file('own', ''));
const [owner, team] =
  process.getuid?.() === 0 ? [4241, 4242] : [uid, process.getgroups?.().find((group) => group !== ownGroup)];
const SECOND_GROUP: Program = { name: 'second group of this user', path: team === undefined ? null : '/' };

async function overwriteTeamFile(mode: number) {
  const path = file('team.top', '');
  chownSync(path, owner, team);
  chmodSync(path, mode);
  expect((await dsys(['top', '--out', path], { stdin: 'a\n' })).code).toBe(0);
  const after = statSync(path);
  return { uid: after.uid, gid: after.gid, mode: after.mode & 0o777 };
}

describeWith([SECOND_GROUP], 'overwriting a file of another group', () => {
  test('preserves its owner, group and mode', async () => {
    expect(await overwriteTeamFile(0o660)).toEqual({ uid: owner, gid: team, mode: 0o660 });
  });

  test("gives the writer's group only the rights of all users, if the group cannot be preserved", async () => {
    // The system would not refuse this user, who has just set that group.
    const handle = await open(file('own', ''));
    await handle.close();
    vi.spyOn(Object.getPrototypeOf(handle), 'chown').mockRejectedValue(new Error('EPERM: operation not permitted'));

    expect(await overwriteTeamFile(0o660)).toEqual({ uid, gid: ownGroup, mode: 0o600 });
    expect(await overwriteTeamFile(0o664)).toEqual({ uid, gid: ownGroup, mode: 0o644 });
  });
});
