/** The client process of `served-cluster.ts`. Each client has its own key and connections. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { clientCredentials, PbftClient } from '@dsys/pbft/clients';
import { openWebSocket } from '@dsys/transport/websocket';
import { WebSocket } from 'ws';
import { runLoads } from './closed-loop.ts';
import { keyOf } from './keys.ts';
import type { Settings } from './served-cluster.ts';

const OPERATION = new Uint8Array(256);

const read = (name: string) => readFileSync(join(process.argv[2]!, name), 'utf8');
const { cluster, ports } = JSON.parse(read('settings.json')) as Settings;
const ca = read('ca.crt');
const peers = new Map(Object.entries(ports).map(([id, { clients }]) => [id, `wss://127.0.0.1:${clients}`]));
const idOf = new Map(Array.from(peers, ([id, url]) => [url, id]));

/** Verifies the certificate against the replica's ID instead of its host name. */
class Socket extends WebSocket {
  constructor(url: string) {
    super(url, { ca, servername: idOf.get(url)! });
  }
}

await runLoads((name) => {
  const key = keyOf(name);
  const transport = openWebSocket({ ...clientCredentials(cluster, key), peers, WebSocket: Socket });
  const client = PbftClient.open({ cluster, key, transport });
  return async () => (await client.propose(OPERATION)).outcome === 'applied';
});
