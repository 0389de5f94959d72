import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { certify, describeWith, newFolder, OPENSSL } from '@dsys/machine-kit';
import { portOf } from '@dsys/machine-kit/ports';
import { openWebSocket } from '@dsys/transport/websocket';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { clientCredentials, PbftClient } from '../../src/clients/index.ts';
import { SigningKey } from '../../src/keys/index.ts';

const [key, ...keys] = [1, 2, 3, 4, 5].map((n) => SigningKey.from(new Uint8Array(32).fill(n)));
const cluster = { name: 'ledger', replicas: keys.map((each, i) => ({ id: `n${i}`, publicKey: `${each.publicKey}` })) };

describeWith([OPENSSL], 'a request that times out', () => {
  test.each([
    ['an unlisted key', /not authorized; list its key/],
    ['an untrusted certificate', /certificate/],
    ['a missing WebSocket', /no WebSocket; pass the class/],
  ])('names %s as the cause', async (mistake, cause) => {
    const folder = newFolder('dsys-pbft-client-');
    certify(folder, ['server']);
    const read = (name: string) => readFileSync(join(folder, name));
    const hubs = new Map(
      cluster.replicas.map(({ id }) => [`/${id}`, openWebSocket({ self: id, authorize: () => false })]),
    );
    const server = createServer({ cert: read('server.crt'), key: read('server.key') }).listen(0, '127.0.0.1');
    new WebSocketServer({ server }).on('connection', (socket, { url }) => hubs.get(url!)!.accept(socket));
    await once(server, 'listening');
    class Socket extends WebSocket {
      constructor(url: string) {
        super(url, mistake === 'an unlisted key' ? { ca: read('ca.crt'), servername: 'server' } : {});
      }
    }
    vi.stubGlobal('WebSocket', mistake === 'a missing WebSocket' ? undefined : Socket);
    const peers = new Map(cluster.replicas.map(({ id }) => [id, `wss://127.0.0.1:${portOf(server)}/${id}`]));
    const transport = openWebSocket({ ...clientCredentials(cluster, key!), peers });
    vi.unstubAllGlobals();
    const client = PbftClient.open({ cluster, key: key!, transport, timeoutMs: 100 });
    onTestFinished(() => client.close().then(() => void server.close()));
    await expect
      .poll(() => client.propose(Uint8Array.of(1)), { timeout: 30_000 })
      .toEqual({ outcome: 'unknown', reason: expect.stringMatching(cause) });
  });
});
