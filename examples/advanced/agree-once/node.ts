/**
 * One of three processes that agree on a configuration, using single-decree Paxos over TCP with a log on disk.
 *
 *     node advanced/agree-once/node.ts bootstrap n1 data/n1 '{"shards":4}' n1=7101 n2=7102 n3=7103
 *
 * Each process proposes a configuration and prints the chosen one. Use `bootstrap` for the first start and `restart`
 * afterwards, so that a node that lost its disk cannot vote again as a new node.
 */
import { PaxosNode } from '@dsys/paxos/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';

const [how, id, folder, mine, ...nodes] = process.argv.slice(2) as ['bootstrap' | 'restart', ...string[]];
const peers = new Map(nodes.map((node) => [node.split('=')[0]!, `127.0.0.1:${node.split('=')[1]}`]));

const storage = await openLog(folder!);
const same = { clusterId: 'agree-once', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...same, self: id!, listen: peers.get(id!)!, peers });
const node = await PaxosNode[how]({ name: 'configuration', acceptors: [...peers.keys()], id: id!, transport, storage });

const chosen = await node.propose(Buffer.from(mine!));
console.log(Buffer.from(chosen).toString());
