/**
 * Runs one node as a process with TCP and file storage: `n1 FOLDER {"n1":"127.0.0.1:7001",…} VALUE`. It proposes VALUE
 * and reports the decision to its parent.
 */
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { PaxosNode } from '../src/driver/index.js';

const [id, folder, addresses, value] = process.argv.slice(2) as [string, string, string, string];
const peers = new Map(Object.entries(JSON.parse(addresses) as Record<string, string>));

const storage = await openLog(folder);
// This program never replaces a disk, so empty storage means that the node has never sent anything.
const how = storage.status().nextPosition > 1 ? 'restart' : 'bootstrap';
const tcp = { clusterId: 'processes', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...tcp, self: id, listen: peers.get(id)!, peers });
const node = await PaxosNode[how]({ name: 'leader', acceptors: [...peers.keys()], id, transport, storage });
process.send!('proposes');
process.send!(`decided ${new TextDecoder().decode(await node.propose(new TextEncoder().encode(value)))}`);
