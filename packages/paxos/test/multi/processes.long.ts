/** Three processes with TCP and file storage, each of which is killed in turn. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openClient } from '@dsys/core/clients';
import { newScratch } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterEach, expect, test } from 'vitest';

const folder = newScratch('multi-paxos-');
const children = new Map<string, ChildProcess>();
afterEach(async () => {
  for (const id of [...children.keys()]) await kill(id);
  await rm(folder, { recursive: true });
});

async function kill(id: string): Promise<void> {
  const child = children.get(id)!;
  children.delete(id);
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}

/** Allows for seven process starts from source on a busy machine. */
const LIMIT_MS = 600_000;

test('every acknowledged word is in the list exactly once, whichever process is killed', {
  timeout: LIMIT_MS,
}, async () => {
  const ids = ['n1', 'n2', 'n3'];
  const peers: Record<string, string> = {};
  const clients: Record<string, string> = {};
  for (const id of ids) {
    peers[id] = `127.0.0.1:${await freePort()}`;
    clients[id] = `127.0.0.1:${await freePort()}`;
  }
  const start = async (id: string) => {
    const program = fileURLToPath(new URL('node-process.ts', import.meta.url));
    const child = fork(program, [id, join(folder, id), JSON.stringify(peers), clients[id]!], {
      execArgv: ['--conditions=@dsys/source', '--import', 'tsx'],
    });
    children.set(id, child);
    const ended = once(child, 'exit').then(([code, signal]) => `ended with ${code ?? signal}`);
    const said = await Promise.race([once(child, 'message').then(([line]) => String(line)), ended]);
    if (said !== 'ready') throw new Error(`${id} has ${said}`);
  };
  await Promise.all(ids.map(start));
  const nodes = Object.fromEntries(ids.map((id) => [id, `http://${clients[id]}/`]));
  const client = openClient({ nodes, tryMs: 5_000, patienceMs: LIMIT_MS });
  const added: string[] = [];
  const add = async (word: string) => {
    const { outcome } = await client.propose(new TextEncoder().encode(word));
    if (outcome === 'applied') added.push(word);
  };
  for (const victim of ids) {
    const adding = Array.from({ length: 30 }, (_, i) => add(`${victim}-${i}`));
    await adding[0];
    await kill(victim);
    await Promise.all(adding);
    await start(victim);
  }
  const read = await client.read(new Uint8Array(0));
  client.close();
  const words = read.outcome === 'answered' ? new TextDecoder().decode(read.answer).split(',') : [];
  expect(added).toHaveLength(90);
  expect(words.toSorted()).toEqual(added.toSorted());
});
