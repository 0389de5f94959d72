/** Three processes with TCP and file storage, any of which can be killed. */
import { type ChildProcess, fork } from 'node:child_process';
import { on, once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Bundles, newScratch } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterEach, expect, test } from 'vitest';

const folder = newScratch('paxos-');
const children = new Set<ChildProcess>();
/** Buffers each process's unread messages, because two can arrive together. */
const unheard = new Map<ChildProcess, AsyncIterator<unknown[]>>();
afterEach(async () => {
  for (const child of children) await kill(child);
  await rm(folder, { recursive: true });
});

async function kill(child: ChildProcess): Promise<void> {
  children.delete(child);
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}

test('three processes agree on one value, whichever of them is killed', async () => {
  const programs = new Bundles(import.meta.dirname, ['node-process.ts']);
  const addresses: Record<string, string> = {};
  for (const id of ['n1', 'n2', 'n3']) addresses[id] = `127.0.0.1:${await freePort()}`;
  const start = (id: string, value: string) => {
    const argv = [id, join(folder, id), JSON.stringify(addresses), value];
    const child = fork(programs.path('node-process.ts'), argv, { execArgv: programs.flags });
    children.add(child);
    unheard.set(child, on(child, 'message'));
    return child;
  };
  /** Returns a process's next message. Fails the test if the process exits first. */
  const hears = async (child: ChildProcess, what: string): Promise<string> => {
    const ended = once(child, 'exit').then(([code, signal]) => `ended with ${code ?? signal}`);
    for (;;) {
      const said = await Promise.race([next(child), ended]);
      if (said.startsWith(what)) return said;
      if (said.startsWith('ended')) throw new Error(`${what}: the process has ${said}`);
    }
  };

  const next = async (child: ChildProcess): Promise<string> => String((await unheard.get(child)!.next()).value);
  const [first, second, third] = [start('n1', 'a'), start('n2', 'b'), start('n3', 'c')];
  // Kill the first process during its ballot, when some acceptor may have accepted its value.
  await hears(first, 'proposes');
  await kill(first);
  const [decision, other] = await Promise.all([hears(second, 'decided'), hears(third, 'decided')]);
  expect(other).toBe(decision);

  // Two processes killed after the decision recover it from their disks.
  await Promise.all([kill(second), kill(third)]);
  const back = [start('n1', 'd'), start('n2', 'e')];
  expect(await Promise.all(back.map((child) => hears(child, 'decided')))).toEqual([decision, decision]);
});
