import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Timestamps } from '../../src/clients/timestamps.ts';
import type { PbftMember } from '../../src/entry-points/service.ts';
import { certificateFor, createDirectory, MEMBERS } from './directories.ts';
import { setUp } from './tcp-cluster.ts';

const EVENTUALLY = { timeout: 30_000 };

const reconfigure = (members: PbftMember[], change: Parameters<PbftMember['node']['approve']>[0]) =>
  members[0]!.node.reconfigure(members.map(({ node }) => node.approve(change)));

describeWith([OPENSSL], 'a service over TCP', () => {
  test('every start marks the key as used, and a used key without its log is refused', async () => {
    const { root, start } = await setUp();
    const marker = join(root, 'n1/key-is-unused');
    await (await start('n1')).close();
    expect(existsSync(marker)).toBe(false);
    writeFileSync(marker, ''); // As after a crash between the first write and the mark.
    await (await start('n1')).close();
    for (const name of readdirSync(join(root, 'n1/log'))) if (name.endsWith('.wal')) rmSync(join(root, 'n1/log', name));
    for (const _ of [1, 2]) await expect(start('n1')).rejects.toThrow('its log is missing or corrupted');
    rmSync(join(root, 'n1/log'), { recursive: true });
    for (const _ of [1, 2]) await expect(start('n1')).rejects.toThrow('has been used, but its log is missing');
  });

  test('each set-up mistake names its cause', async () => {
    const { root, cluster, start, open } = await setUp();
    await expect(open('alice', { timeoutMs: 500 })).rejects.toThrow(/Too few members are reachable.*127\.0\.0\.1/);
    for (const id of MEMBERS) await start(id);
    createDirectory(root, 'unlisted');
    await expect(open('unlisted')).rejects.toThrow(/not authorized.*--add-client/);
    await expect(open('n1')).rejects.toThrow('belongs to the member n1');
    await expect(open('alice', { cluster: { ...cluster, checkpointSlots: 8 } })).rejects.toThrow('cluster file equals');
    await expect(start('alice')).rejects.toThrow('belongs to the client alice');
    await expect(start('missing')).rejects.toThrow('has no signing.key');
    await expect(start('n1')).rejects.toMatchObject({ code: 'address-in-use' });
    await expect(start('n1', { cluster: join(root, 'n1/signing.key') })).rejects.toThrow('not valid JSON');
    const clients = [{ name: 'eve', publicKey: cluster.replicas[0]!.publicKey }];
    await expect(start('n1', { cluster: { ...cluster, clients } })).rejects.toThrow('unique among members and clients');
    writeFileSync(join(root, 'windows.json'), `\uFEFF${JSON.stringify(cluster, null, 2).replaceAll('\n', '\r\n')}`);
    const older = await open('alice', { cluster: join(root, 'windows.json') });
    await open('alice');
    await expect.poll(() => older.health().reasons[0]?.detail, EVENTUALLY).toContain('each process its own key');
    await expect(older.with({ timeoutMs: 50 }).call.add()).rejects.toThrow('each process its own directory');
  });

  test('equal calls of two clients that share a directory are both applied, even with the same timestamp', async () => {
    const { start, open } = await setUp();
    await Promise.all(MEMBERS.map((id) => start(id)));
    // Without the clock and the random gap, the first client reaches the second one's timestamp with its next call.
    const { skipPast } = Timestamps.prototype;
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(Date, 'now').mockReturnValue(Date.now());
    vi.spyOn(Timestamps.prototype, 'skipPast').mockImplementation(function (this: Timestamps, timestamp) {
      skipPast.call(this, timestamp, 0);
    });
    const first = await open('alice');
    expect(await first.call.add()).toBe(1);
    const second = await open('alice');
    expect(await second.call.add()).toBe(2);
    await second.close();
    expect(await first.call.add()).toBe(3);
  });

  test('pins follow reconfigurations, until no initial key is left', async () => {
    const { root, start, open, poseAsMember } = await setUp();
    const members = await Promise.all(MEMBERS.map((id) => start(id)));
    const db = await open('alice');
    for (const [i, id] of MEMBERS.entries()) {
      const replaceReplica = { id, newId: i < 2 ? id : `new-${id}`, publicKey: createDirectory(root, `new-${id}`) };
      const joining = start(`new-${id}`);
      await members.shift()!.close();
      expect(await reconfigure(members, { replaceReplica })).toMatchObject({ outcome: 'reconfigured' });
      members.push(await joining);
      await expect.poll(() => members.every((each) => each.health().ready), EVENTUALLY).toBe(true);
      expect(await db.call.add()).toBe(i + 1);
    }
    expect(await poseAsMember('n2', 'n2')).toBe('certificate-name');
    const addClients = [{ name: 'carol', publicKey: createDirectory(root, 'carol') }];
    await reconfigure(members, { addClients, removeClients: ['bob'] });
    await expect.poll(() => members.every(({ node }) => node.history().length === 5), EVENTUALLY).toBe(true);
    expect(await (await open('carol')).call.add()).toBe(5);
    expect(JSON.parse(readFileSync(join(root, 'carol/history.json'), 'utf8'))).toHaveLength(5);
    await expect(open('bob')).rejects.toMatchObject({ code: 'wrong-secret' });
  });

  test('members and clients warn of expiry, renew their certificates, report metrics and close', async () => {
    const { root, start, open, keyOf, addresses } = await setUp();
    const admin = `127.0.0.1:${await freePort()}`;
    const members = await Promise.all(MEMBERS.map((id) => start(id, id === 'n1' ? { admin } : {})));
    const db = await open('alice');
    const all = Object.entries({ ...Object.fromEntries(members.map((each) => [each.id, each])), alice: db });
    const inDays = (days: number) => vi.setSystemTime(vi.getRealSystemTime() + days * 86_400_000);
    onTestFinished(() => void vi.useRealTimers());
    inDays(360);
    const foreign = { cert: certificateFor(join(root, 'bob'), 'bob', 999), key: keyOf('bob') };
    for (const [name, each] of all) {
      const codes = () => each.health().warnings.map(({ code }) => code);
      expect(() => each.setCredentials(foreign)).toThrow('the pinned key');
      expect(() => each.setCredentials({ ...foreign, ca: '' })).toThrow('unknown option "ca"');
      expect(codes()).toContain('certificate');
      each.setCredentials({ cert: certificateFor(join(root, name), name, 999) });
      expect(codes()).not.toContain('certificate');
      expect(each.metricsText()).toContain('dsys_certificate_remaining');
    }
    inDays(400);
    // The restarted members need new connections, on which the others must present the renewed certificates.
    for (const member of members.slice(1)) await member.close();
    await expect(start('n2')).rejects.toThrow('has not expired');
    for (const id of ['n2', 'n3']) {
      writeFileSync(join(root, id, 'certificate.pem'), certificateFor(join(root, id), id, 999));
      await start(id);
    }
    expect(await db.call.add()).toBe(1);
    expect(await (await fetch(`http://${admin}/metrics`)).text()).toContain('dsys_pbft_executed');
    expect((await fetch(`http://${admin}/backup`)).status).toBe(403);
    expect((await fetch(`http://${addresses[0]}/live`)).status).toBe(200);
    for (const [, each] of all) {
      await Promise.all([each.close(), each[Symbol.asyncDispose]()]);
      expect(each.health().ready).toBe(false);
    }
  });
});
