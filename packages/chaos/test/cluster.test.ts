import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { POSIX, PS, testWith } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { probePort } from '../src/driver/ports.ts';
import { type Cluster, cluster, type NodeOptions } from '../src/index.ts';
import {
  FORKING,
  idle,
  isLinux,
  pidsIn,
  pretendPlatform,
  program,
  relay,
  shell,
  start,
  stateOf,
  until,
} from './nodes.ts';

const get = (system: Cluster, id: string, path = '') => fetch(`http://${system.nodes[id]!.address}/${path}`);

describe('processes', () => {
  test.runIf(isLinux)(
    'pause, resume, kill and close reach all descendants of a node, and no other node (needs Linux)',
    async () => {
      const system = await start({ a: shell(FORKING), b: shell(FORKING) });
      const states = (id: string) => pidsIn(system.log(id)).map(stateOf);
      system.pause('a');
      await until('the pause', () => states('a').every((state) => state === 'stopped'));
      system.resume('a');
      expect(states('a')).toEqual(Array(4).fill('running'));
      system.pause('a');
      await system.kill('a');
      expect(states('a')).toEqual(Array(4).fill('gone'));
      expect(states('b')).toEqual(Array(4).fill('running'));
      await system.close();
      expect(states('b')).toEqual(Array(4).fill('gone'));
    },
  );

  test('data survives a restart but not a wipe, and closing frees the directory and the port', async () => {
    const system = await start({
      a: program("fs.appendFileSync(process.argv[1] + '/starts', 'x'); console.log('ready')"),
    });
    const { dir, port } = system.nodes['a']!;
    await Promise.all([system.kill('a'), system.start('a'), system.start('a')]);
    expect(readFileSync(`${dir}/starts`, 'utf8')).toBe('xx');
    await system.wipe('a');
    expect(readdirSync(dir)).toEqual([]);
    await system.recover();
    await system[Symbol.asyncDispose]();
    expect(system.events.map(({ type }) => type)).toEqual(['start', 'kill', 'start', 'wipe', 'start']);
    expect(existsSync(dir)).toBe(false);
    await expect(probePort(port)).rejects.toThrow('ECONNREFUSED');
    await expect(system.start('a')).rejects.toMatchObject({ code: 'closed' });
  });

  test('stop returns the exit code of a node that handles SIGTERM, and kills one that ignores it', {
    tags: 'extended',
  }, async () => {
    const system = await start({
      a: shell('trap "exit 7" TERM; sleep 600 & echo pid $!; echo ready; wait'),
      b: shell('trap "" TERM; echo ready; exec sleep 600'),
    });
    system.pause('a');
    expect(await system.stop('a')).toBe(7);
    expect(pidsIn(system.log('a')).map(stateOf)).toEqual(['gone']);
    expect(await system.stop('a')).toBeNull();
    await expect(system.stop('b', { timeoutMs: -1 })).rejects.toThrow('timeoutMs');
    expect(await system.stop('b', { timeoutMs: 20 })).toBeNull();
    expect(system.isRunning('b')).toBe(false);
    await system.recover();
    expect(system.ids.map((id) => system.isRunning(id))).toEqual([true, true]);
    expect(system.events.map(({ type }) => type)).not.toContain('exit');
  });

  testWith(
    [POSIX],
    'stop lets a program drain although the shell in front of it does not forward SIGTERM',
    async () => {
      const draining = 'trap "sleep 0.1; echo drained > $0/state; exit" TERM; sleep 600 & echo ready; wait';
      const system = await start({ a: shell(`sh -c '${draining}' "$0"; exit`) });
      await system.stop('a');
      expect(readFileSync(`${system.nodes['a']!.dir}/state`, 'utf8')).toBe('drained\n');
    },
  );

  testWith([POSIX, PS], 'without /proc, signals reach a child in another session', async () => {
    pretendPlatform('darwin');
    const parent = "console.log('pid ' + child_process.spawn('sleep', ['600'], { detached: true }).pid + ' ready')";
    const system = await start({ a: { command: () => [process.execPath, '-e', parent], ready: /ready/ } });
    const [child] = pidsIn(system.log('a'));
    system.pause('a');
    await until('the pause', () => stateOf(child!) === 'stopped');
    await system.kill('a');
    expect(stateOf(child!)).toBe('gone');
  });

  test('a node starts after its dependencies are ready, and a spare node only on request', async () => {
    let checks = 0;
    const system = await start({
      db: { ...idle, ready: () => ++checks === 3 },
      app: { ...program("console.log(process.env.CHECKS, 'ready')"), env: () => ({ CHECKS: checks }), after: ['db'] },
      spare: { ...idle, autoStart: false },
    });
    await system.recover();
    expect(system.log('app')).toBe('3 ready\n');
    expect(system.isRunning('spare')).toBe(false);
  });

  test.each([
    [
      'exits',
      program("fs.writeSync(2, 'bad \\x1b[2Jflag'); process.exit(3)"),
      /^a did not .* code 3.*\nbad \uFFFD\[2Jflag/,
    ],
    ['is not installed', { command: () => ['dsys-no-such-program'] }, /ENOENT; check that the program is installed/],
  ])('a program that %s is reported with its log', async (_, a, message) => {
    await expect(start({ a, b: idle })).rejects.toThrow(message);
  });

  test.runIf(isLinux)('a program that becomes a daemon is reported and killed (needs Linux)', async () => {
    const error = await start({ a: shell('setsid sleep 600 >/dev/null 2>&1 & echo pid $!') }).catch((thrown) => thrown);
    expect(error.message).toContain('must stay in the foreground');
    await until('its end', () => stateOf(pidsIn(error.message)[0]!) === 'gone');
  });

  test('waiting for readiness ends with a timeout or an abort', async () => {
    await expect(start({ a: { command: idle.command } }, { readyTimeoutMs: 30 })).rejects.toThrow(/its listenPort \d+/);
    const stop = new AbortController();
    const a = { ...idle, ready: () => stop.abort(new Error('enough')) };
    await expect(start({ a }, { signal: stop.signal })).rejects.toThrow('enough');
  });

  test('only the end of a long log is kept', async () => {
    const system = await start({ a: program("console.log('line\\n'.repeat(400000) + 'last\\nready')") });
    expect(system.log('a')).toHaveLength(262_144);
    expect(system.log('a').endsWith('last\nready\n')).toBe(true);
  });
});

describe('network', () => {
  test.runIf(isLinux)(
    'a partition holds the traffic between its sides, and no other traffic (needs Linux)',
    async () => {
      const system = await start({ a: relay, b: relay, c: relay });
      const send = (from: string, to: string, text: string) => get(system, from, `${system.nodes[to]!.port}/${text}`);
      await send('a', 'b', 'before');
      system.partition('a');
      const held = [send('a', 'b', 'held'), send('a', 'b', 'held'), send('c', 'a', 'held')];
      for (let i = 0; i < 3; i++) await Promise.all([send('c', 'b', 'free'), get(system, 'a')]);
      expect(system.log('a') + system.log('b')).not.toMatch(/^\/held/m);
      system.heal();
      expect((await Promise.all(held)).map(({ status }) => status)).toEqual([200, 200, 200]);

      system.partition('b', 'a', { oneWay: true });
      const unanswered = send('a', 'b', 'one-way');
      await until('the request', () => system.log('b').includes('/one-way'));
      expect(await Promise.race([unanswered, send('a', 'c', 'free').then(() => 'held')])).toBe('held');
      system.heal();
      await unanswered;
    },
  );

  test.runIf(isLinux)(
    'a direct connection fails healing and later faults with an error that names both nodes (needs Linux)',
    async () => {
      const system = await start({ a: relay, b: relay });
      system.partition('a');
      await get(system, 'a', `${system.nodes['b']!.listenPort}/direct`);
      expect(() => system.heal()).toThrow('a is connected directly to b');
      expect(() => system.delay('b', 'a', 5)).toThrow('a is connected directly to b');
    },
  );

  test.runIf(isLinux)(
    'a network fault is refused if a process outside the node serves its port, as with Docker (needs Linux)',
    async () => {
      const system = await start({ a: idle, b: idle });
      const server = createServer().listen(system.nodes['a']!.listenPort, '127.0.0.1');
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      expect(() => system.partition('a')).toThrow('the connections of a cannot be identified');
    },
  );

  test('a port per caller needs no /proc, and a fault counts the bytes on its own links', async () => {
    let portOfB = 0;
    const env: NodeOptions['env'] = ({ listenPort }, { b }) => {
      portOfB = b!.port;
      return { PORT: listenPort };
    };
    const system = await start({ a: { ...relay, env }, b: relay }, { proxyPorts: 'per-caller' });
    pretendPlatform('darwin');
    system.partition('a', 'b');
    const { traffic } = system.events.at(-1)!;
    await get(system, 'b');
    expect(traffic).toEqual({ bytes: 0, isUnused: true });
    const held = get(system, 'a', `${portOfB}/held`);
    await until('the request', () => traffic!.bytes > 0);
    await get(system, 'b');
    expect(system.log('b')).not.toContain('held');
    const { bytes } = traffic!;
    system.heal();
    await held;
    expect(traffic).toEqual({ bytes, isUnused: false });
  });

  test.runIf(isLinux)("a node that uses another caller's port is reported (needs Linux)", async () => {
    const system = await start({ a: relay, b: relay }, { proxyPorts: 'per-caller' });
    await get(system, 'a', `${system.nodes['b']!.port}/row`);
    expect(() => system.partition('a')).toThrow('a is connected to b on the proxy port for client');
  });

  test('outside Linux, signals and the links of a single node work, and other faults fail at once', {
    tags: 'extended',
  }, async () => {
    const [one, two] = [await start({ a: relay }), await start({ a: idle, b: idle })];
    pretendPlatform('darwin');
    expect(() => two.partition('a')).toThrow('needs Linux');
    await two.kill('a');
    expect(two.isRunning('a')).toBe(false);
    one.link('client', 'a', { resetRate: 1 });
    await expect(get(one, 'a')).rejects.toThrow();
    pretendPlatform('win32');
    expect(() => two.pause('b')).toThrow('Windows has no SIGSTOP');
  });
});

test.each([
  [{ nodes: {} }, 'nodes must be an object with at least one node'],
  [{ nodes: { '../a': idle } }, 'a node ID must be'],
  [{ nodes: { client: idle } }, 'a node ID must be'],
  [{ nodes: { a: { command: 'sleep' } } }, 'nodes.a.command must be a function'],
  [{ nodes: { a: { command: () => ['sleep', undefined] } } }, 'element 1 of nodes.a.command'],
  [{ nodes: { a: { ...idle, after: ['a'] } } }, 'nodes.a.after must be earlier nodes'],
  [{ nodes: { a: { ...idle, ready: 'up' } } }, 'nodes.a.ready must be'],
  [{ nodes: { a: { external: { port: 0 } } } }, 'nodes.a.external.port must be an integer'],
  [{ nodes: { a: { external: { port: 0, stop: () => 0 } } } }, 'nodes.a.external.start must be a function'],
  [{ nodes: { a: idle }, proxyPorts: true }, 'proxyPorts must be one of'],
  [{ nodes: { a: idle }, timeoutMs: 5 }, 'Did you mean "readyTimeoutMs"'],
])('the options %j are rejected', async (options, message) => {
  await expect(cluster(options as never)).rejects.toThrow(message);
});

test('a fault with a wrong argument is rejected, and has no effect', async () => {
  const system = await start({ a: idle });
  expect(() => system.pause('b')).toThrow('id must be one of a, got "b"');
  expect(() => system.partition('a')).toThrow('"client" if no other node is left');
  expect(() => system.partition('a', 'a')).toThrow('to must be one of client');
  expect(() => system.delay('a', 'client', -1)).toThrow('delayMs must be');
  await expect(system.wipe('b')).rejects.toThrow('id must be');
  expect(system.events).toHaveLength(1);
});
