import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const IDS = ['n1', 'n2', 'n3'];
const TOKEN = 'a-token-that-only-operators-know';
const POLL = { timeout: 60_000 };
const folder = newFolder('dsys-repair-');

async function freeAddresses(): Promise<Record<string, string>> {
  const addresses: Record<string, string> = {};
  for (const id of IDS) addresses[id] = `127.0.0.1:${await freePort()}`;
  return addresses;
}

test.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('dsys %s repair shows the states, and copies one once it is confirmed', async (family, replicate) => {
  const [members, admins] = [await freeAddresses(), await freeAddresses()];
  const start = async (id: string, fee: number) => {
    const db = await replicate({
      name: 'shop',
      id,
      dir: `${folder}/${family}-${id}`,
      members,
      admin: { listen: admins[id]!, token: TOKEN },
      log() {},
      state: { fees: 0 },
      commands: { pay: (state) => (state.fees += fee) },
    });
    onTestFinished(() => db.close());
    return db;
  };
  const dbs = await Promise.all(IDS.map(start));
  const fees = () => Promise.all(dbs.map((db) => db.read((state) => state.fees)));
  const run = (flags: string) =>
    dsys(`${family} repair --url http://${admins['n3']} ${flags}`.trim(), { env: { DSYS_ADMIN_TOKEN: TOKEN } });
  const post = async (route: string, body: object, token = TOKEN) => {
    const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
    return (await fetch(`http://${admins['n3']}/${route}`, { method: 'POST', headers, body: JSON.stringify(body) }))
      .status;
  };
  await dbs[0]!.call.pay();

  expect(await run('')).toMatchObject({ code: 1, out: expect.stringMatching(/n3 +\w{8} +none/) });
  expect((await run('--from n3')).err).toContain('Replace the state of n1, n2 with that of n3?');
  expect((await run('--from n4 --yes')).err).toContain('choose one of');
  for (const route of ['compare', 'repair', 'cancel-repair'])
    expect(await post(route, { from: 'n2' }, 'wrong')).toBe(401);
  for (const body of [{}, { from: 'n2', checkIndex: -1 }]) expect(await post('repair', body)).toBe(400);
  expect((await run('--cancel')).code).toBe(0);
  await expect(fees()).rejects.toMatchObject({ code: 'diverged' });

  const { code, out } = await run('--from n2 --yes --json');
  expect([code, JSON.parse(out), await fees()]).toMatchObject([0, { outcome: 'repaired' }, [1, 1, 1]]);
  await expect.poll(async () => (await run('')).out, POLL).toContain('All members have the same state.');
});
