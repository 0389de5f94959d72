import { once } from 'node:events';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { frame } from '../../../src/etcd/grpc/index.ts';
import { encode } from '../../../src/etcd/proto/index.ts';
import { bytes, serve } from './harness.ts';

const GZIP = { 'grpc-encoding': 'gzip' };

function compressedFrame(message: Uint8Array) {
  const prefix = Buffer.from([1, 0, 0, 0, 0]);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

test.each([0, 9])('a put of 1 MB with gzip level %i is stored', async (level) => {
  const { open, member } = await serve();
  const value = 'x'.repeat(1_000_000);
  const put = open('Put', GZIP);
  put.stream.end(compressedFrame(gzipSync(encode('PutRequest', { key: bytes('k'), value: bytes(value) }), { level })));
  expect([(await put.status()).code, (await member.getText('k')) === value]).toEqual([0, true]);
});

test.each([
  [GZIP, 'gzip'],
  [{}, undefined],
])('the response to a call with the headers %j accepts the encoding %s', async (given, accepted) => {
  const { stream } = (await serve()).open('Put', given);
  const [headers] = await once(stream.end(frame('PutRequest', { key: bytes('k') })), 'response');
  expect(headers['grpc-accept-encoding']).toBe(accepted);
});

test('a stream can mix compressed and plain messages', async () => {
  const { stream, next } = (await serve()).open('LeaseKeepAlive', GZIP);
  const compressed = compressedFrame(gzipSync(encode('LeaseKeepAliveRequest', { ID: 1n })));
  stream.write(Buffer.concat([compressed, frame('LeaseKeepAliveRequest', { ID: 2n }), compressed]));
  for (const ID of [1n, 2n, 1n]) expect((await next()).ID).toBe(ID);
});

test.each([
  ['expands to 1 GiB', 'gzip', Buffer.concat(Array(1024).fill(gzipSync(new Uint8Array(2 ** 20)))), 8],
  ['is truncated', 'gzip', gzipSync('text').subarray(0, 12), 13],
  ['has an unknown encoding', 'snappy', gzipSync(''), 12],
])('a message that %s fails only its call', async (_, encoding, message, code) => {
  const { open, put } = await serve();
  for (const method of ['Put', 'Watch'] as const) {
    const { stream } = open(method, { 'grpc-encoding': encoding });
    const [headers] = await once(stream.end(compressedFrame(message)), 'response');
    expect(headers).toMatchObject({ 'grpc-status': `${code}`, 'grpc-accept-encoding': 'gzip' });
  }
  expect((await put('a')).header.revision).toBe(2);
});
