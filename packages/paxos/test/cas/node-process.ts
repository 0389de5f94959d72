/**
 * Runs one CASPaxos node as a process with TCP and file storage: `n1 FOLDER {"n1":"127.0.0.1:7001",…}`. The parent
 * sends requests and receives results over IPC.
 */

import { CasRegister, type CasResult } from '../../src/driver/index.ts';
import { openParts } from '../process-parts.ts';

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

const { how, ids, parts } = await openParts('registers');
const node = await CasRegister[how]({
  cluster: 'registers',
  members: ids.map((id) => ({ id })),
  changes: { append: (value, more) => Buffer.concat([value ?? new Uint8Array(0), more]) },
  ...parts,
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
