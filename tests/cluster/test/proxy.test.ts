import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { portOf } from '@dsys/machine-kit/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TcpProxy, until } from '../src/index.js';

/** This process acts as n1 and connects to n2, which it also hosts. */
let proxy: TcpProxy;
let server: Server;
let dialler: Socket;
let dialled: Socket;
const heard = { n1: '', n2: '' };

beforeEach(async () => {
  proxy = new TcpProxy(() => new Map([['n1', process.pid]]));
  server = createServer({ noDelay: true });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  await proxy.listen('n1', 1);
  const [host, port] = (await proxy.listen('n2', portOf(server))).split(':');
  dialler = connect({ host: host!, port: Number(port), noDelay: true });
  [dialled] = (await once(server, 'connection')) as [Socket];
  Object.assign(heard, { n1: '', n2: '' });
  dialler.on('error', () => undefined).on('data', (bytes) => (heard.n1 += String(bytes)));
  dialled.on('error', () => undefined).on('data', (bytes) => (heard.n2 += String(bytes)));
});

afterEach(async () => {
  dialler.destroy();
  dialled.destroy();
  await proxy.close();
  server.close();
});

test('a one-way cut holds data and the end of the stream, and delivers them in order after healing', async () => {
  proxy.cut('n1', 'n2');
  dialler.write('a');
  dialler.write('b');
  dialled.write('1');
  await until('the other way', () => heard.n1 === '1');
  dialler.end();
  expect(heard.n2).toBe('');
  expect(dialled.readableEnded).toBe(false);
  proxy.heal();
  await until('the end', () => dialled.readableEnded);
  expect(heard.n2).toBe('ab');
});

test('swallowed bytes are lost, and the connection is reset on healing', async () => {
  proxy.cut('n2', 'n1', 'swallowed');
  dialled.write('lost');
  dialler.write('heard');
  await until('the other way', () => heard.n2 === 'heard');
  expect(dialler.destroyed).toBe(false);
  proxy.heal();
  await until('a reset', () => dialler.destroyed && dialled.destroyed);
  expect(heard.n1).toBe('');
});

test('latency and bandwidth limits delay bytes as configured', async () => {
  proxy.change('n1', 'n2', { delayMs: 60, bytesPerSecond: 10_000 });
  const began = performance.now();
  dialler.write('x'.repeat(1000));
  await until('all of it', () => heard.n2.length === 1000);
  expect(performance.now() - began).toBeGreaterThanOrEqual(60 + 100);
});

test('isolation cuts both directions, reset closes connections, and unknown processes cannot connect', async () => {
  proxy.isolate('n2');
  dialler.write('a');
  dialled.write('b');
  await new Promise((resolve) => setImmediate(resolve));
  expect(heard).toEqual({ n1: '', n2: '' });
  proxy.heal();
  await until('both', () => heard.n1 === 'b' && heard.n2 === 'a');
  proxy.reset('n1', 'n2');
  await until('a reset', () => dialler.destroyed && dialled.destroyed);
  const stranger = new TcpProxy(() => new Map());
  const [host, port] = (await stranger.listen('n2', portOf(server))).split(':');
  const refused = connect({ host: host!, port: Number(port) });
  await until('a refusal', () => refused.destroyed || refused.readableEnded);
  await stranger.close();
});
