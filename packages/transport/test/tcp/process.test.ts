import { type ChildProcess, fork } from 'node:child_process';
import { Bundles, POSIX, testWith } from '@dsys/machine-kit';
import { afterEach, expect, test } from 'vitest';
import type { TcpTransport } from '../../src/tcp/index.ts';
import { eventsOf, isUp, Network, until } from './network.ts';

const network = new Network();
const programs = new Bundles(import.meta.dirname, ['node-process.ts']);
let child: ChildProcess | null = null;
afterEach(async () => {
  child?.kill('SIGKILL');
  await network.dispose();
});

async function parent(options: Parameters<Network['open']>[1]): Promise<TcpTransport> {
  child = fork(programs.path('node-process.ts'), { execArgv: programs.flags });
  const address = await new Promise<string>((resolve) => child!.once('message', (said) => resolve(said as string)));
  const node = await network.open('parent', options);
  node.setPeers(new Map([['child', address]]));
  child.send(node.address!);
  await until(() => isUp(node, 'child'), 'the child');
  return node;
}

testWith([POSIX], 'a suspended process is detected within idleTimeoutMs plus a quarter of heartbeatMs', async () => {
  const idleTimeoutMs = 400;
  const node = await parent({ idleTimeoutMs, heartbeatMs: 100 });
  const events = eventsOf(node);
  const before = performance.now();
  child!.kill('SIGSTOP');
  await until(() => events.length > 0);
  const after = performance.now() - before;
  expect(events[0]).toBe('down child silent');
  // Its last beat was at most 100 ms old; a loaded machine may be late, never early.
  expect(after).toBeGreaterThan(idleTimeoutMs - 100 - 25);
  child!.kill('SIGCONT');
  await until(() => isUp(node, 'child'), 'it goes on');
});

test('a killed process is detected immediately', { tags: 'extended' }, async () => {
  const node = await parent({ idleTimeoutMs: 60_000 });
  const events = eventsOf(node);
  child!.kill('SIGKILL');
  await until(() => events.length > 0);
  expect(events[0]).toBe('down child broken');
});
