/** Renews short-lived certificates in real time, which takes about three minutes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectKv } from '@dsys/kv/etcd-client';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { newAddress, pemFlags, serve } from './kv-processes.ts';

const LIFETIME_SECONDS = 120;
const RENEWAL_INTERVAL_MS = 42_000;

describeWith([OPENSSL], 'certificates that last two minutes', () => {
  test('are renewed three times on three members without a failed call', async () => {
    const authority = new Authority();
    onTestFinished(() => authority.dispose());
    function renew(id: string) {
      const pems = authority.issue({ names: [`DNS:${id}`, 'IP:127.0.0.1'], commonName: id, seconds: LIFETIME_SECONDS });
      return [...pemFlags(id, pems), ...pemFlags(id, pems, '--peer-')];
    }
    const addresses = { n1: await newAddress(), n2: await newAddress(), n3: await newAddress() };
    const start = (id: string) => serve('renewal', id, addresses, ...renew(id), '--election-timeout-ms', '3000');
    const members = await Promise.all(Object.keys(addresses).map(start));
    const expiredAt = Date.now() + 1000 * LIFETIME_SECONDS;
    const tls = authority.issue({ commonName: 'client' });
    const clients = await Promise.all(members.map(({ url }) => connectKv({ endpoints: url, tls })));
    const closeClients = async () => void (await Promise.all(clients.map((client) => client.close())));
    onTestFinished(closeClients);

    let writes = 0;
    async function loadFor(ms: number) {
      for (const end = Date.now() + ms; Date.now() < end; await sleep(200)) {
        await clients[writes % 3]!.put('count', `${++writes}`);
        expect(await clients[writes % 3]!.getText('count')).toBe(`${writes}`);
      }
    }
    async function writeOnNewConnections() {
      for (const { url } of members) {
        await using client = await connectKv({ endpoints: url, tls });
        await client.put('last', url);
      }
    }
    await loadFor(RENEWAL_INTERVAL_MS);
    for (const [round, ms] of [RENEWAL_INTERVAL_MS, RENEWAL_INTERVAL_MS, 5_000].entries()) {
      for (const { id } of members) renew(id);
      await loadFor(ms);
      for (const { printed } of members)
        await printed(new RegExp(`(reloaded the certificates.*?){${2 * (round + 1)}}`, 's'));
      await writeOnNewConnections();
    }
    await closeClients();

    // A restarted member has new connections with the others, whose first certificates have expired.
    expect(Date.now()).toBeGreaterThan(expiredAt);
    expect(await members[1]!.stop('SIGTERM')).toBe(0);
    members[1] = await start('n2');
    await writeOnNewConnections();
    console.log(`${writes} writes and as many reads succeeded.`);
  }, 600_000);
});
