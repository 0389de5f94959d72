import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const folder = newFolder('dsys-service-members-');
const cluster = { name: 'shop', secret: '0123456789abcdef'.repeat(4), log() {} };
const token = 'a-token-for-the-admin-api-of-this-test';
const withToken = { env: { DSYS_ADMIN_TOKEN: token } };
const freeAddress = async () => `127.0.0.1:${await freePort()}`;

describe.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('a %s service', (family, replicate) => {
  let disks = 0;
  async function start(id: string, others = {}) {
    const [address, admin] = [await freeAddress(), await freeAddress()];
    const stop = new AbortController();
    const started = replicate({
      ...cluster,
      id,
      dir: `${folder}/${family}-${disks++}`,
      members: { ...others, [id]: address },
      create: id === 'n1' ? 'if-all-empty' : 'never',
      admin: { listen: admin, token },
      // A busy machine must not move the leadership during a command.
      nodeOptions: { electionTimeoutMs: { min: 1_500, max: 3_000 } },
      signal: stop.signal,
      state: {},
      commands: { touch() {} },
    });
    onTestFinished(async () => {
      stop.abort();
      await (await started.catch(() => null))?.close();
    });
    return {
      started,
      address,
      admin,
      run: (call: string) => dsys(`${family} ${call} --url http://${admin}`, withToken),
    };
  }

  test('status shows what a new node waits for, and add returns once it has joined', async () => {
    const n1 = await start('n1');
    const db = await n1.started;
    const join = (id: string) => start(id, { n1: n1.address });
    const [n2, n3, n4] = [await join('n2'), await join('n3'), await join('n4')];
    await expect
      .poll(async () => JSON.stringify(await n2.run('status')), { timeout: 20_000 })
      .toMatch(/starting: .*members\.add/);
    expect(await n1.run('add n2=nowhere')).toMatchObject({ code: 1, err: expect.stringContaining('refused') });
    expect(await n1.run(`add n2=${n2.address} n3=${n3.address}`)).toMatchObject({ code: 0, err: '' });
    expect(await n1.run(`add n4=${n4.address} --learner`)).toMatchObject({ code: 0, err: '' });
    expect(await n1.run(`add n2=${n2.address}`)).toMatchObject({ code: 0, err: '' });
    expect((await db.members.list()).map(({ state }) => state)).toEqual(['voter', 'voter', 'voter', 'learner']);
  });

  test('replace exchanges a dead member, and leaves the disk of a running member alone', async () => {
    const n1 = await start('n1');
    const db = await n1.started;
    const join = (id: string) => start(id, { n1: n1.address });
    const [n2, n3, n4] = [await join('n2'), await join('n3'), await join('n4')];
    expect(await n1.run(`add n2=${n2.address} n3=${n3.address}`)).toMatchObject({ code: 0 });
    await (await n3.started).close();
    const run = (call: string) =>
      dsys(`${family} ${call} --yes --url ${[n1, n2, n4].map(({ admin }) => `http://${admin}`)}`, withToken);
    expect(await run(`replace n3 n4=${n4.address}`)).toMatchObject({ code: 0 });
    expect((await run(`replace n2 n2=${n2.address}`)).err).toContain('n2 is running with its current disk');
    const members = async () => (await db.members.list()).map(({ id, state }) => `${id} ${state}`);
    await expect.poll(members, { timeout: 20_000 }).toEqual(['n1 voter', 'n2 voter', 'n4 voter']);
  });

  test('add cancels a pending removal, so that the dead member can be removed', async () => {
    const n1 = await start('n1');
    const db = await n1.started;
    const [n2, n3] = [await start('n2', { n1: n1.address }), await start('n3', { n1: n1.address })];
    expect(await n1.run(`add n2=${n2.address} n3=${n3.address}`)).toMatchObject({ code: 0 });
    await Promise.all([n2.started, (await n3.started).close()]);
    const removal = db.members.remove('n2', { timeoutMs: 300_000 }).catch((error) => error);
    await expect
      .poll(() => db.health().warnings.map(({ code }) => code), { timeout: 60_000 })
      .toContain('removal-pending');

    const run = (call: string) =>
      dsys(`${family} ${call} --yes --url http://${n1.admin},http://${n2.admin}`, withToken);
    expect(await run(`add n1=${n1.address}`)).toMatchObject({
      code: 0,
      out: expect.stringContaining('0 nodes of 2'),
      err: expect.stringContaining(`To cancel it, run dsys ${family} add`),
    });
    expect(await run('remove n3')).toMatchObject({
      code: 1,
      err: expect.stringContaining(`add "n2" again at ${n2.address}`),
    });
    expect(await run(`add n2=${n2.address}`)).toMatchObject({
      code: 0,
      out: expect.stringContaining('the removal of n2 was cancelled'),
      err: '',
    });
    expect(await removal).toMatchObject({ code: 'aborted' });
    expect(await run('remove n3')).toMatchObject({ code: 0 });
    await db.call.touch();
    expect(db.node.status().members.voters.map(({ id }) => id)).toEqual(['n1', 'n2']);
  });

  test('a wrong port or command name gets a hint', async () => {
    const { started, address, admin } = await start('n1');
    await started;
    expect((await dsys(`${family} backup ${folder}/never --url http://${address}`)).err).toContain(
      'use the admin port',
    );
    const connect = (n1: string) => raft.connect<{ commands: { tuch(): void } }>({ ...cluster, members: { n1 } });
    await expect(connect(admin)).rejects.toThrow('use the member port');
    const client = await connect(address);
    onTestFinished(() => client.close());
    await expect(client.call.tuch()).rejects.toThrow(/by n1\. Check the name.*`query`/);
  });
});
