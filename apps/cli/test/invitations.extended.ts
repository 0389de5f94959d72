import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const folder = newFolder('dsys-invitations-');
const token = 'a-token-for-the-admin-api-of-this-test';
const freeAddress = async () => `127.0.0.1:${await freePort()}`;

test.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('%s status lists an invitation until members.remove cancels it', async (family, replicate) => {
  const admin = await freeAddress();
  const db = await replicate({
    name: 'shop',
    secret: '0123456789abcdef'.repeat(4),
    log() {},
    id: 'n1',
    dir: `${folder}/${family}`,
    members: { n1: await freeAddress() },
    create: 'if-all-empty',
    admin: { listen: admin, token },
    state: {},
    commands: { touch() {} },
  });
  onTestFinished(() => db.close());
  const run = (call: string) => dsys(`${family} ${call} --url http://${admin}`, { env: { DSYS_ADMIN_TOKEN: token } });

  await db.members.add('n9', await freeAddress());
  await expect.poll(async () => (await run('status')).out, { timeout: 20_000 }).toContain('n9 is invited');
  expect(await run('remove n9 --yes')).toMatchObject({ code: 2, err: expect.stringContaining('members.remove(id)') });

  await db.members.remove('n9');
  expect((await run('status')).out).not.toContain('n9');
});
