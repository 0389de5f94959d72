/** Three processes with TCP and file storage, each of which is killed in turn. */
import { once } from 'node:events';
import { openClient } from '@dsys/core/clients';
import { expect, test } from 'vitest';
import { freeAddresses, IDS, nodeProcesses } from '../processes.ts';

/** Allows for seven process starts on a busy machine. */
const LIMIT_MS = 600_000;

test('every acknowledged word is in the list exactly once, whichever process is killed', {
  timeout: LIMIT_MS,
}, async () => {
  const processes = await nodeProcesses(import.meta.dirname);
  const clients = await freeAddresses();
  const start = async (id: string) => {
    const child = processes.start(id, clients[id]!);
    const ended = once(child, 'exit').then(([code, signal]) => `ended with ${code ?? signal}`);
    const printed = await Promise.race([once(child, 'message').then(([line]) => String(line)), ended]);
    if (printed !== 'ready') throw new Error(`${id} has ${printed}`);
  };
  await Promise.all(IDS.map(start));
  const nodes = Object.fromEntries(IDS.map((id) => [id, `http://${clients[id]}/`]));
  const client = openClient({ nodes, timeoutMs: 5_000, attemptTimeoutMs: LIMIT_MS });
  const added: string[] = [];
  const add = async (word: string) => {
    const { outcome } = await client.propose(new TextEncoder().encode(word));
    if (outcome === 'applied') added.push(word);
  };
  for (const victim of IDS) {
    const adding = Array.from({ length: 30 }, (_, i) => add(`${victim}-${i}`));
    await adding[0];
    await processes.kill(victim);
    await Promise.all(adding);
    await start(victim);
  }
  const read = await client.read(new Uint8Array(0));
  client.close();
  const words = read.outcome === 'answered' ? new TextDecoder().decode(read.answer).split(',') : [];
  expect(added).toHaveLength(90);
  expect(words.toSorted()).toEqual(added.toSorted());
});
