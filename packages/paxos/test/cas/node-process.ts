/**
 * Runs one CASPaxos node as a process with TCP and file storage: `n1 FOLDER {"n1":"127.0.0.1:7001",…}`. The parent
 * sends requests and receives results over IPC.
 */
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { CasRegister, type CasResult } from '../../src/driver/index.js';

/** A request from the parent. `number` matches it to its response. */
export interface Asked {
  readonly number: number;
  readonly f: 'read' | 'write' | 'cas' | 'append';
  readonly key: string;
  readonly value?: string;
  readonly expected?: string | null;
}

/** The answer, with its value as text. */
export interface Told {
  readonly number: number;
  readonly outcome: CasResult['outcome'];
  readonly value: string | null;
}

const [id, folder, addresses] = process.argv.slice(2) as [string, string, string];
const peers = new Map(Object.entries(JSON.parse(addresses) as Record<string, string>));

const storage = await openLog(folder);
// These tests lose no disks, so empty storage means that the node has never sent anything.
const how = storage.status().nextPosition > 1 ? 'restart' : 'bootstrap';
const tcp = { clusterId: 'registers', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...tcp, self: id, listen: peers.get(id)!, peers });
const node = await CasRegister[how]({
  cluster: 'registers',
  members: [...peers.keys()].map((member) => ({ id: member })),
  changes: { append: (value, more) => Buffer.concat([value ?? new Uint8Array(0), more]) },
  id,
  transport,
  storage,
});

function ask({ f, key, value = '', expected = null }: Asked): Promise<CasResult> {
  if (f === 'read') return node.get(key);
  if (f === 'write') return node.set(key, Buffer.from(value));
  if (f === 'append') return node.change(key, 'append', Buffer.from(value));
  return node.compareAndSet(key, expected === null ? null : Buffer.from(expected), Buffer.from(value));
}

process.on('message', async (asked: Asked) => {
  const result = await ask(asked);
  const value = 'value' in result && result.value !== null ? Buffer.from(result.value).toString() : null;
  process.send!({ number: asked.number, outcome: result.outcome, value } satisfies Told);
});
process.send!('ready');
