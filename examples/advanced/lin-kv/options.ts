/** Command-line options. */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { PROTOCOLS } from './protocols.ts';
import type { Protocol } from './service.ts';
import type { TcpNodeOptions } from './tcp.ts';

export const HELP = `A linearizable register per key, replicated by Raft, Multi-Paxos or CASPaxos.

lin-kv --id n1 --members n1=HOST:PORT,n2=HOST:PORT,n3=HOST:PORT --clients [HOST:]PORT --data FOLDER

  --protocol NAME     ${PROTOCOLS.map(({ name }) => name).join(', ')}: the same on all nodes, and at each start; raft if not said
  --id ID             this node
  --members LIST      where peers reach each node, the same list on all: with it a cluster begins. Later starts go on from
                      the disk, and may leave it out if they say where to --listen
  --clients PORT      where clients connect; on 127.0.0.1 unless a host is named. Beyond loopback, it needs --cert
  --data FOLDER       the log and snapshots. An empty one is a new node's: never start a node that has lost its disk so
  --listen HOST:PORT  where peers connect, if not at the address in --members
  --via LIST          where this node reaches some members instead: n2=HOST:PORT,…
  --join              on an empty disk: wait to be let into a cluster that runs; --members names those who are in it
  --incarnation N     of the disk, from 1: one more for each that was lost
  --snapshot-after N  bytes of log; 16 MiB if not said
  --cert --key --ca   files in PEM: TLS with certificates on both sides, for peers and clients. A node's names its id

Without options but --protocol: Maelstrom's protocol on stdin and stdout, durable in $NODE_DATA_DIR where that is set.`;

const LOOPBACK = /^(?:localhost|127(?:\.\d{1,3}){3}|::1)$/;

/**
 * Parses the arguments, and throws errors with user-facing messages. Returns just the protocol if no other option was
 * given.
 */
export function readOptions(args: readonly string[]): TcpNodeOptions | Protocol | 'help' {
  const text = { type: 'string' } as const;
  const { values, tokens } = parseArgs({
    args: [...args],
    tokens: true,
    options: {
      protocol: text,
      id: text,
      listen: text,
      clients: text,
      members: text,
      via: text,
      data: text,
      incarnation: { type: 'string', default: '1' },
      'snapshot-after': { type: 'string', default: `${16 << 20}` },
      cert: text,
      key: text,
      ca: text,
      join: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return 'help';
  const { protocol: name = 'raft' } = values;
  const protocol = PROTOCOLS.find((each) => each.name === name);
  if (protocol === undefined)
    throw new Error(`--protocol must be ${PROTOCOLS.map((each) => each.name).join(', ')}, got ${name}`);
  if (tokens.every((token) => token.kind === 'option' && token.name === 'protocol')) return protocol;
  const needed = (name: 'id' | 'clients' | 'data'): string => {
    const value = values[name];
    if (value === undefined || value === '') throw new Error(`--${name} is missing`);
    return value;
  };
  const id = needed('id');
  const members = addresses('members', values.members);
  const listen = values.listen ?? members.get(id);
  if (listen === undefined) throw new Error(`--listen is missing, and ${id} is not among --members`);
  const [, host = '127.0.0.1', port] = /^(?:(.+):)?(\d+)$/.exec(needed('clients')) ?? [];
  if (port === undefined) throw new Error('--clients must be PORT or HOST:PORT');
  const { cert, key, ca } = values;
  const files = [cert, key, ca].filter((file) => file !== undefined);
  if (files.length % 3 !== 0) throw new Error('--cert, --key and --ca go together');
  if (files.length === 0 && !LOOPBACK.test(host)) {
    throw new Error(`--clients on ${host} would admit anyone. Use a loopback address, or pass --cert, --key and --ca`);
  }
  return {
    protocol,
    id,
    listen,
    clients: { host, port: Number(port) },
    members,
    via: addresses('via', values.via),
    data: needed('data'),
    join: values.join,
    incarnation: Number(values.incarnation),
    snapshotAfterBytes: Number(values['snapshot-after']),
    tls: files.length === 0 ? null : { cert: readFileSync(cert!), key: readFileSync(key!), ca: readFileSync(ca!) },
  };
}

/** Reads `n1=host:port,n2=host:port`. */
export function addresses(option: string, list = ''): Map<string, string> {
  const found = new Map<string, string>();
  for (const item of list.split(',').filter((each) => each !== '')) {
    const [id, address] = item.split('=');
    if (!id || !address) throw new Error(`--${option} must be ID=HOST:PORT,…, got ${item}`);
    found.set(id, address);
  }
  return found;
}
