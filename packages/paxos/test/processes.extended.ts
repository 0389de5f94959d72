/** Three processes with TCP and file storage, any of which can be killed. */
import type { ChildProcess } from 'node:child_process';
import { on, once } from 'node:events';
import { expect, test } from 'vitest';
import { nodeProcesses } from './processes.ts';

/** Buffers each process's unread messages, because two can arrive together. */
const unheard = new Map<ChildProcess, AsyncIterator<unknown[]>>();

test('three processes agree on one value, whichever of them is killed', async () => {
  const nodes = await nodeProcesses(import.meta.dirname);
  const start = (id: string, value: string) => {
    const child = nodes.start(id, value);
    unheard.set(child, on(child, 'message'));
    return child;
  };
  /** Returns a process's next message. Fails the test if the process exits first. */
  const hears = async (child: ChildProcess, what: string): Promise<string> => {
    const ended = once(child, 'exit').then(([code, signal]) => `ended with ${code ?? signal}`);
    for (;;) {
      const printed = await Promise.race([next(child), ended]);
      if (printed.startsWith(what)) return printed;
      if (printed.startsWith('ended')) throw new Error(`${what}: the process has ${printed}`);
    }
  };

  const next = async (child: ChildProcess): Promise<string> => String((await unheard.get(child)!.next()).value);
  const [first, second, third] = [start('n1', 'a'), start('n2', 'b'), start('n3', 'c')];
  // Kill the first process during its ballot, when some acceptor may have accepted its value.
  await hears(first, 'proposes');
  await nodes.kill('n1');
  const [decision, other] = await Promise.all([hears(second, 'decided'), hears(third, 'decided')]);
  expect(other).toBe(decision);

  // Two processes killed after the decision recover it from their disks.
  await Promise.all([nodes.kill('n2'), nodes.kill('n3')]);
  const back = [start('n1', 'd'), start('n2', 'e')];
  expect(await Promise.all(back.map((child) => hears(child, 'decided')))).toEqual([decision, decision]);
});
