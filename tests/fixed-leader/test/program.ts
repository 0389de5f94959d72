/** One fixed-leader node as a process: a list of words that clients add to. Its peers, clients and operators each have a port. */
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { listenForClients } from '@dsys/core/clients';
import { listenerFor } from '@dsys/core/operator';
import { withSessions } from '@dsys/core/sessions';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { FixedLeaderNode } from '../src/node.ts';

/** How a process is started. */
export interface Given {
  readonly how: 'bootstrap' | 'restart' | 'join';
  readonly id: string;
  readonly folder: string;
  readonly listen: string;
  readonly clients: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly incarnation: number;
  /** Files in PEM. */
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string };
}

const { how, id, folder, listen, clients, peers, incarnation, tls: files } = JSON.parse(process.argv[2]!) as Given;
const [cert, key, ca] = await Promise.all([files.cert, files.key, files.ca].map((file) => readFile(file, 'utf8')));
const tls = { cert: cert!, key: key!, ca: ca! };

let words: string[] = [];
const stateMachine = withSessions({
  apply: (entries) => entries.map(({ bytes }) => Uint8Array.of(words.push(new TextDecoder().decode(bytes)) & 255)),
  async *snapshot() {
    yield new TextEncoder().encode(words.join());
  },
  async restore(chunks) {
    let text = '';
    const decoder = new TextDecoder();
    for await (const chunk of chunks) text += decoder.decode(chunk, { stream: true });
    words = text === '' ? [] : text.split(',');
  },
});

const storage = await openLog(folder);
const transport = await openTcp({
  self: id,
  listen,
  peers: new Map(Object.entries(peers)),
  clusterId: 'words',
  incarnation,
  boot: storage.boot,
  protocol: { min: 1, max: 1 },
  tls,
});
const log = { cluster: 'words', nodes: Object.keys(peers), leader: 'n1', incarnation, snapshotAfter: 50 };
const node = await FixedLeaderNode.start(how, { ...log, id, storage, transport, stateMachine });
const query = () => new TextEncoder().encode(words.join());
await listenForClients({ node, listen: clients, tls, query });
const operators = createServer(listenerFor(node.routes())).listen(0, '127.0.0.1', () => {
  writeFileSync(`${folder}.operators`, `${(operators.address() as AddressInfo).port}`);
  console.log('ready');
});
