/**
 * Runs one Multi-Paxos node as a process with TCP and file storage: `n1 FOLDER {"n1":"127.0.0.1:7001",…}
 * 127.0.0.1:8001`. Clients connect to the last address and append words to a list.
 */
import { listenForClients } from '@dsys/core/clients';
import { withSessions } from '@dsys/core/sessions';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { MultiPaxosNode } from '../../src/driver/index.js';

const [id, folder, addresses, listen] = process.argv.slice(2) as [string, string, string, string];
const peers = new Map(Object.entries(JSON.parse(addresses) as Record<string, string>));

const storage = await openLog(folder);
// These tests lose no disks, so empty storage means that the node has never sent anything.
const how = storage.status().nextPosition > 1 ? 'restart' : 'bootstrap';
const tcp = { clusterId: 'words', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...tcp, self: id, listen: peers.get(id)!, peers });

let words: string[] = [];
const bytesOf = (text: string) => new TextEncoder().encode(text);
const stateMachine = withSessions({
  apply: (entries) => entries.map(({ bytes }) => bytesOf(`${words.push(new TextDecoder().decode(bytes))}`)),
  async *snapshot() {
    yield bytesOf(words.join());
  },
  async restore(chunks) {
    let text = '';
    for await (const chunk of chunks) text += new TextDecoder().decode(chunk);
    words = text === '' ? [] : text.split(',');
  },
});
const members = [...peers.keys()].map((member) => ({ id: member }));
const node = await MultiPaxosNode[how]({
  cluster: 'words',
  members,
  id,
  transport,
  storage,
  stateMachine,
  snapshotAfterBytes: 2_000,
});
await listenForClients({ node, listen, query: () => bytesOf(words.join()) });
process.send!('ready');
