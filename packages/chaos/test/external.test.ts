import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { type Cluster, randomFaults, record, setWorkload } from '../src/index.ts';
import { idle, isLinux, quiet, relay, start, until } from './nodes.ts';

/** A server of the test, which gets a new port at each start, as a container can. */
async function startServer() {
  const server = createServer((_, response) => response.end());
  const hooks = {
    port: () => (server.address() as AddressInfo).port,
    start: () => once(server.listen(0, '127.0.0.1'), 'listening'),
    stop: () => server.close().closeAllConnections(),
  };
  await hooks.start();
  onTestFinished(hooks.stop);
  return { server, hooks };
}

const get = (system: Cluster, id: string, path = '') => fetch(`http://${system.nodes[id]!.address}/${path}`);

test('the proxy follows an external node to its new port, and closing leaves the node running', async () => {
  const { server, hooks } = await startServer();
  const system = await start({ db: { external: hooks } });
  await system.kill('db');
  expect([server.listening, system.isRunning('db')]).toEqual([false, false]);
  await Promise.all([system.start('db'), system.start('db')]);
  expect((await get(system, 'db')).status).toBe(200);
  await system.stop('db');
  await system.close();
  expect(server.listening).toBe(true);
});

test('without a stop hook, a killed node is unreachable, and a failing start hook is reported', async () => {
  const { port } = (await startServer()).hooks;
  const errors = [new Error('no such container')];
  const system = await start({
    db: { external: { port, start: () => errors.length > 0 && Promise.reject(errors.pop()) } },
  });
  await get(system, 'db');
  await system.kill('db');
  await expect(get(system, 'db')).rejects.toThrow();
  await expect(system.recover()).rejects.toThrow('db did not become ready. no such container');
  await system.recover();
  expect((await get(system, 'db')).status).toBe(200);
});

test('without hooks, process faults are refused, and a random schedule gives them to the other nodes', async () => {
  const system = await start({ db: { external: { port: (await startServer()).hooks.port() } }, a: idle });
  await expect(system.kill('db')).rejects.toThrow('without a start hook');
  await expect(system.wipe('db')).rejects.toMatchObject({ code: 'unsupported' });
  expect(() => system.pause('db')).toThrow('cannot be paused');
  const items: number[] = [];
  const { faults, summary } = await record(system, {
    workload: setWorkload({ add: (item) => items.push(item), read: () => items }),
    faults: randomFaults({ kinds: ['kill'], count: 2, durationMs: 0 }),
    intervalMs: 0,
    ...quiet,
  });
  expect(faults.map(({ target }) => target)).toEqual(['a', 'a']);
  expect(summary).toContain('Left out: db is external');
});

test.runIf(isLinux)(
  'an external node can be partitioned, and a direct connection is reported (needs Linux)',
  async () => {
    const { hooks } = await startServer();
    const system = await start({ db: { external: hooks }, a: { ...relay, after: ['db'] } });
    system.partition('a');
    const held = get(system, 'a', `${system.nodes['db']!.port}/row`);
    await until('the request', () => system.events.at(-1)!.traffic!.bytes > 0);
    await get(system, 'a', `${hooks.port()}/row`);
    expect(() => system.heal()).toThrow('a is connected directly to db');
    expect((await held).status).toBe(200);
  },
);
