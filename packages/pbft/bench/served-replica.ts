/** A replica process of `served-cluster.ts`. Its arguments are the cluster's folder and the replica's ID. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { noOpMachine } from '@dsys/bench-kit';
import { PbftNode, serveClients } from '@dsys/pbft/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openWebSocket } from '@dsys/transport/websocket';
import { openLog } from '@dsys/wal/file';
import { WebSocketServer } from 'ws';
import { keyOf } from './keys.ts';
import type { Settings } from './served-cluster.ts';

const [folder, id] = process.argv.slice(2) as [string, string];
const read = (name: string) => readFileSync(join(folder, name), 'utf8');
const { cluster, ports } = JSON.parse(read('settings.json')) as Settings;
const tls = { cert: read(`${id}.crt`), key: read(`${id}.key`), ca: read('ca.crt') };
const storage = await openLog(join(folder, id));
const transport = await openTcp({
  self: id,
  clusterId: cluster.name,
  incarnation: 1,
  boot: storage.boot,
  protocol: { min: 1, max: 1 },
  listen: `127.0.0.1:${ports[id]!.peers}`,
  peers: new Map(Object.entries(ports).map(([peer, { peers }]) => [peer, `127.0.0.1:${peers}`])),
  tls,
});
const node = await PbftNode.bootstrap({
  ...{ cluster, id, key: keyOf(id), transport, storage, stateMachine: noOpMachine },
  clients: (name) => name, // A client's default name is its public key.
});
const hub = openWebSocket({ self: id, authorize: node.authorize });
serveClients(node, hub);
const server = createServer({ cert: tls.cert, key: tls.key });
new WebSocketServer({ server, maxPayload: hub.maxMessageBytes }).on('connection', (socket) => hub.accept(socket));
await once(server.listen(ports[id]!.clients, '127.0.0.1'), 'listening');
console.log(`ready\nview ${node.view}`);
node.on('viewChange', ({ view }) => console.log(`view ${view}`));
await once(process.stdin.resume(), 'end');
process.exit();
