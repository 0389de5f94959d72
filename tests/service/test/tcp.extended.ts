import { readdirSync, rmSync } from 'node:fs';
import { connect as connectSocket, createServer } from 'node:net';
import { join } from 'node:path';
import { Authority, OPENSSL, testWith } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { secretOf, setup } from './tcp-cluster.ts';

describe('a service over TCP', () => {
  test('with a secret, members and clients work, and wrong credentials and names are rejected', async () => {
    const { root, members, spare, start, startAll, client } = await setup();
    const [n1, n2] = await startAll();
    expect(await n2!.call.add(2)).toBe(2);
    const remote = await client({ secret: `${secretOf('client')}\n` });
    expect(await remote.call.add(3)).toBe(5);
    expect(await remote.query.count()).toBe(5);

    await expect(client({ secret: secretOf('wrong') })).rejects.toMatchObject({ code: 'wrong-secret' });
    await expect(client({})).rejects.toMatchObject({ code: 'wrong-secret' });
    await expect(client({ secret: secretOf('client'), name: 'bank' })).rejects.toMatchObject({ code: 'wrong-cluster' });
    const n4 = { members: { ...members, n4: spare[0]! } };
    await n1!.members.add('n4', spare[0]!);
    await expect(start('n4', { ...n4, secret: secretOf('wrong') })).rejects.toMatchObject({ code: 'wrong-secret' });
    await expect(start('n4', { ...n4, secret: secretOf('client'), clientSecret: undefined })).rejects.toMatchObject({
      code: 'wrong-secret',
      message: expect.stringContaining('credentials of a client'),
    });
    const duplicate = { members: { ...members, n3: spare[1]! }, dir: join(root, 'duplicate') };
    await expect(start('n3', duplicate)).rejects.toMatchObject({ code: 'duplicate-id' });
    expect(await (await start('n4', { ...n4, secret: [secretOf('node'), secretOf('next')] })).query.count()).toBe(5);
  });

  testWith([OPENSSL], 'with certificates, a client certificate allows calls but not joining', async () => {
    const authority = new Authority();
    const other = new Authority();
    onTestFinished(() => {
      authority.dispose();
      other.dispose();
    });
    const tlsOf = (name: string) => authority.issue({ names: [`DNS:${name}`] });
    const { start, client } = await setup({});
    await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id, { tls: tlsOf(id) })));
    expect(await (await client({ tls: tlsOf('web') })).call.add(1)).toBe(1);
    const forged = { ...other.issue({ names: ['DNS:web'] }), ca: authority.ca };
    await expect(client({ tls: forged })).rejects.toMatchObject({ code: 'wrong-secret' });
    await expect(start('n1', { tls: tlsOf('web') })).rejects.toThrow('a certificate that names n1');
  });

  test('the port answers probes without credentials, and survives garbage', async () => {
    const { members, spare, start } = await setup();
    const status = async (path: string) => (await fetch(`http://${members.n1}${path}`)).status;
    const first = start('n1', { admin: { listen: spare[0], token: secretOf('admin') } });
    await expect.poll(() => status('/live').catch(() => 0), { timeout: 300_000 }).toBe(200);
    expect([await status('/ready'), await status('/status')]).toEqual([503, 404]);
    await Promise.all([first, start('n2'), start('n3')]);
    for (const garbage of ['\0\x01\x01garbage', '\0\x09\x09', 'dsystcp\n', 'GET', '\x16\x03\x01\0\0', 'x']) {
      const socket = connectSocket(Number(members.n1.split(':')[1]), '127.0.0.1').on('error', () => {});
      await new Promise((resolve) => socket.resume().end(garbage).on('close', resolve));
    }
    await expect.poll(() => status('/ready'), { timeout: 300_000 }).toBe(200);
    const headers = { authorization: `Bearer ${secretOf('admin')}` };
    expect(await (await fetch(`http://${spare[0]}/status`, { headers })).json()).toMatchObject({ cluster: 'shop' });
  });

  test('a secret is rotated by rolling restarts', async () => {
    const [old, next] = [secretOf('old'), secretOf('next')];
    const { start } = await setup({});
    const nodes = await Promise.all([
      start('n1', { secret: [old, next] }),
      start('n2', { secret: [next, old] }),
      start('n3', { secret: [next, old] }),
    ]);
    await nodes[0].call.add(1);
    await nodes[1].close();
    expect(await (await start('n2', { secret: next })).call.add(1)).toBe(2);
  });

  test('a single member needs create, and a port in use is named', async () => {
    const { members, start } = await setup({});
    const alone = { members: { n1: members.n1 } };
    await expect(start('n1', alone)).rejects.toMatchObject({ code: 'create-required' });
    const db = await start('n1', { ...alone, create: 'if-all-empty' });
    await db.call.add(1);
    await db.close();
    const squatter = createServer().listen(Number(members.n1.split(':')[1]), '127.0.0.1');
    await expect(start('n1', alone)).rejects.toMatchObject({
      code: 'address-in-use',
      message: expect.stringContaining(members.n1),
    });
    await new Promise((resolve) => squatter.close(resolve));
    expect(await (await start('n1', alone)).query.count()).toBe(1);
  });

  test('a mistyped name can be corrected on an empty disk and on a restored one, but not on a used one', async () => {
    const { root, members, start } = await setup({});
    const typo = new AbortController();
    const waiting = start('n1', { name: 'shoq', signal: typo.signal, log: () => typo.abort() });
    await expect(waiting).rejects.toMatchObject({ name: 'AbortError' });
    const alone = { members: { n1: members.n1 } };
    const db = await start('n1', { ...alone, create: 'if-all-empty' });
    await db.call.add(1);
    await db.close();
    const mistyped = () => start('n1', { ...alone, name: 'shoq' });
    await expect(mistyped()).rejects.toMatchObject({ code: 'wrong-directory' });

    // A restored directory has a log, but no disk record.
    for (const file of readdirSync(root, { recursive: true, encoding: 'utf8' }))
      if (file.includes('service-identity')) rmSync(join(root, file));
    await expect(mistyped()).rejects.toMatchObject({ name: 'WrongDisk' });
    const restored = await start('n1', alone);
    expect(await restored.call.add(1)).toBe(2);
    await restored.close();
    await expect(mistyped()).rejects.toMatchObject({ code: 'wrong-directory' });
  });

  test.each([
    [{ id: undefined }, `id must be this node's key in members ("n1", "n2", "n3"), got undefined`],
    [{ secret: 'hunter2' }, 'openssl rand -hex 32'],
    [{ secret: 'a'.repeat(40) }, '1 of them distinct'],
    [{ members: { n1: 'a.example:7000' } }, 'unless secret or tls is set'],
    [{ listen: '0.0.0.0:7000' }, 'unless secret or tls is set'],
    [{ members: { n1: 'localhost' } }, 'host:port'],
    [{ admin: '0.0.0.0:9101' }, '{ listen, token }'],
    [{ secret: secretOf('a'), clientSecret: secretOf('a') }, 'different from secret'],
    [{ dir: undefined }, 'data directory'],
    [
      {
        state: undefined,
        commands: undefined,
        stateMachine: { apply() {}, snapshot() {}, restore() {}, appliedIndex() {} },
      },
      'starts empty',
    ],
    [{ state: { at: new URL('http://a.example') } }, 'state.at cannot be serialized'],
    [{ commands: { add: async () => 1 } }, 'commands.add must be a synchronous function'],
    [{ nodes: {} }, 'members'],
  ])('the option %j is rejected with its remedy', async (options, message) => {
    const { start } = await setup({});
    await expect(start('n1', options)).rejects.toThrow(message);
  });
});
