import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TcpProxy } from '../src/driver/proxy.ts';
import { isLinux, until } from './nodes.ts';

/** This process acts as n1 and connects to n2, which it also hosts. */
let proxy: TcpProxy;
let server: Server;
let dialler: Socket;
let dialled: Socket;
const route = { caller: isLinux ? undefined : 'n1' };
const received = { n1: '', n2: '' };

beforeEach(async () => {
  proxy = new TcpProxy(() => new Map([['n1', [process.pid]]]));
  server = createServer({ noDelay: true });
  await proxy.listen('n1', route);
  const { port, listenPort } = await proxy.listen('n2', route);
  await once(server.listen(listenPort, '127.0.0.1'), 'listening');
  dialler = connect({ host: '127.0.0.1', port, noDelay: true });
  [dialled] = (await once(server, 'connection')) as [Socket];
  Object.assign(received, { n1: '', n2: '' });
  dialler.on('error', () => undefined).on('data', (bytes) => (received.n1 += String(bytes)));
  dialled.on('error', () => undefined).on('data', (bytes) => (received.n2 += String(bytes)));
});

afterEach(async () => {
  dialler.destroy();
  dialled.destroy();
  await proxy.close();
  server.close();
});

test('a one-way cut holds data and the end of the stream, and delivers them in order after healing', async () => {
  proxy.change('n1', 'n2', { cut: 'hold' });
  dialler.write('a');
  dialler.write('b');
  dialled.write('1');
  await until('the other way', () => received.n1 === '1');
  dialler.end();
  expect(received.n2).toBe('');
  expect(dialled.readableEnded).toBe(false);
  proxy.heal();
  await until('the end', () => dialled.readableEnded);
  expect(received.n2).toBe('ab');
});

test('dropped bytes are lost, and the connection is reset on healing', async () => {
  proxy.change('n2', 'n1', { cut: 'drop' });
  dialled.write('lost');
  dialler.write('heard');
  await until('the other way', () => received.n2 === 'heard');
  expect(dialler.destroyed).toBe(false);
  proxy.heal();
  await until('a reset', () => dialler.destroyed && dialled.destroyed);
  expect(received.n1).toBe('');
});

test('latency and bandwidth limits delay bytes as configured', async () => {
  proxy.change('n1', 'n2', { delayMs: 60, bytesPerSecond: 10_000 });
  const began = performance.now();
  dialler.write('x'.repeat(1000));
  await until('all of it', () => received.n2.length === 1000);
  expect(performance.now() - began).toBeGreaterThanOrEqual(60 + 100);
});

test('healing releases delayed bytes at once', async () => {
  proxy.change('n1', 'n2', { delayMs: 3_600_000 });
  dialler.write('a');
  dialled.write('1');
  await until('the other way', () => received.n1 === '1');
  expect(received.n2).toBe('');
  proxy.heal();
  await until('the delayed byte', () => received.n2 === 'a');
});

test('a reset rate of 1 resets the connection instead of forwarding', async () => {
  proxy.change('n1', 'n2', { resetRate: 1 });
  dialler.write('a');
  await until('a reset', () => dialler.destroyed && dialled.destroyed);
  expect(received.n2).toBe('');
});

test('a half-closed connection still carries the response', async () => {
  dialled.allowHalfOpen = true;
  dialler.end('request');
  await once(dialled, 'end');
  dialled.end('response');
  await once(dialler, 'end');
  expect(received).toEqual({ n1: 'response', n2: 'request' });
});

test.runIf(isLinux)('a caller that closes before it is identified does not cross a cut (needs Linux)', async () => {
  proxy.change('n1', 'n2', { cut: 'hold' });
  const brief = connect(dialler.remotePort!, '127.0.0.1', () => brief.write('late', () => brief.destroy()));
  const [accepted] = (await once(server, 'connection')) as [Socket];
  accepted.on('data', (bytes) => (received.n2 += String(bytes)));
  for (let i = 1; i <= 8; i++) {
    dialled.write('1');
    await until('the other way', () => received.n1.length === i);
  }
  expect(received.n2).toBe('');
  proxy.heal();
  await until('the held bytes', () => received.n2 === 'late');
});

test('a cut applies backpressure to 32 MB, and all of it arrives after healing', { tags: 'extended' }, async () => {
  proxy.change('n1', 'n2', { cut: 'hold' });
  dialler.write(Buffer.alloc(32e6, 'x'));
  dialled.write('1');
  await until('the other way', () => received.n1 === '1');
  expect(dialler.writableLength).toBeGreaterThan(0);
  proxy.heal();
  await until('all of it', () => received.n2.length === 32e6);
});
