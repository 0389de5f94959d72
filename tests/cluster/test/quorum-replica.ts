/** An `@dsys/quorum` node process with a JSON-over-HTTP API for test clients. */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { QuorumNode } from '@dsys/quorum/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import type { Place } from '../src/index.ts';

/** The settings that the process is given, as JSON. */
export interface Told extends Place {
  /** Where the nodes reach each other, by id. */
  readonly peers: Readonly<Record<string, string>>;
  /** The initial members. Any other node joins. */
  readonly first: readonly string[];
}

/** A membership change request: addresses by node ID. */
export interface Wanted {
  readonly nodes: Readonly<Record<string, string>>;
}

/** A client's request: to read, or with `value` to write. */
export interface Asked {
  readonly key: string;
  readonly copies: number;
  readonly value?: string;
  /** The context of the read whose values are replaced, in base64. */
  readonly context?: string;
}

const { id, folder, listen, clients, peers, first, ...files } = JSON.parse(process.argv[2]!) as Told;
const storage = await openLog(folder);
const [cert, key, ca] = [files.cert, files.key, files.ca].map((file) => readFileSync(file));
const transport = await openTcp({
  self: id,
  clusterId: 'carts',
  incarnation: 1,
  boot: storage.boot,
  protocol: { min: 1, max: 1 },
  listen,
  peers: new Map(Object.entries(peers).filter(([peer]) => first.includes(peer))),
  tls: { cert: cert!, key: key!, ca: ca! },
});
const how = storage.status().nextPosition > 1 ? 'restart' : first.includes(id) ? 'bootstrap' : 'join';
const nodes = first.map((peer) => ({ id: peer }));
const node = await QuorumNode[how]({ cluster: 'carts', nodes, id, transport, storage, antiEntropyIntervalMs: 200 });

async function answer(asked: Asked | Wanted): Promise<object> {
  if ('nodes' in asked)
    return node.changeMembers(Object.entries(asked.nodes).map(([peer, address]) => ({ id: peer, address })));
  const { key: name, copies, value, context } = asked;
  if (value === undefined) {
    const found = await node.get(name, { r: copies });
    if (found.outcome !== 'found') return found;
    const values = found.values.map((each) => new TextDecoder().decode(each));
    return { outcome: 'found', values, context: Buffer.from(found.context).toString('base64') };
  }
  const seen = context === undefined ? {} : { context: new Uint8Array(Buffer.from(context, 'base64')) };
  return node.put(name, new TextEncoder().encode(value), { w: copies, ...seen });
}

createServer(async (request, response) => {
  response.end(JSON.stringify(await answer(JSON.parse(await text(request)) as Asked | Wanted)));
}).listen(Number(clients.split(':')[1]), '127.0.0.1', () => console.log('runs'));
