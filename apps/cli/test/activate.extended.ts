import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const folder = newFolder('dsys-activate-');
const freeAddress = async () => `127.0.0.1:${await freePort()}`;
const [v1, v2] = [() => 1, () => 2];

test.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('dsys %s status shows a rollout, and activate completes it once confirmed', async (family, replicate) => {
  const members = { n1: await freeAddress(), n2: await freeAddress() };
  const admins = { n1: await freeAddress(), n2: await freeAddress() };
  const run = (call: string) => dsys(`${family} ${call} --url http://${admins.n1},http://${admins.n2}`);
  const statusText = () => expect.poll(async () => (await run('status')).out, { timeout: 60_000 });
  async function start(id: 'n1' | 'n2', version: [typeof v1] | [typeof v1, typeof v2]) {
    const where = { name: 'shop', id, members, admin: admins[id], dir: `${folder}/${family}-${id}` };
    const db = await replicate({ ...where, activation: 'manual', log() {}, state: {}, commands: { version } });
    onTestFinished(() => db.close());
    return db;
  }

  const [n1, n2] = await Promise.all([start('n1', [v1, v2]), start('n2', [v1])]);
  await statusText().toContain(
    '  active release: state version 1, version v1\n  activation held back: n2 lacks version 2 of the command "version"\n',
  );
  expect(await run('activate --yes')).toMatchObject({ code: 1, err: expect.stringContaining('n2 lacks version 2') });

  await n2.close();
  await start('n2', [v1, v2]);
  await statusText().toContain('pending release (manual activation): state version 1, version v2');
  expect((await run('activate')).code).not.toBe(0);
  expect(await n1.call.version()).toBe(1);

  const { code, out } = await run('activate --yes --json');
  expect([code, JSON.parse(out)]).toMatchObject([0, { outcome: 'activated', active: { commands: { version: 2 } } }]);
  expect(await n1.call.version()).toBe(2);
  expect(await run('activate --yes')).toMatchObject({ code: 0, out: 'active release: state version 1, version v2\n' });
});

test('dsys raft activate fails with the paths if a migration loses data', async () => {
  const admin = await freeAddress();
  const where = { name: 'shop', id: 'n1', members: { n1: await freeAddress() }, admin, dir: `${folder}/lossy` };
  const options = { ...where, create: 'if-all-empty', log() {} } as const;
  const previous = { state: { users: ['ada'], price: 5 }, commands: { v1 } };
  const first = await raft.replicate({ ...options, ...previous });
  await first.close();

  const migrate = ({ price }) => ({ price });
  const db = await raft.replicate({ ...options, ...previous, stateVersion: 2, previous, migrate });
  onTestFinished(() => db.close());
  expect(await dsys(`raft activate --yes --url http://${admin}`)).toMatchObject({
    code: 1,
    err: expect.stringMatching(/state\.users\s+\(missing\)/),
  });
});
