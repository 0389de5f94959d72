/** Go clients that send an invalid `:authority`. Node.js' client can send one too, and encodes it with HPACK for us. */
import { once } from 'node:events';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameFilter } from '../../../src/etcd/server/http2-handshake.ts';
import { ALL, bytes, eventually, serve } from './harness.ts';

const key = bytes('a');

test.each(['#initially=[127.0.0.1:2379]', 'http://127.0.0.1:2379', '/#?'])(
  'calls with the authority %s work, also after it was evicted from the header table',
  async (authority) => {
    const { call } = await serve();
    for (let i = 0; i < 12; i++) {
      const headers = { ':authority': authority, filler: `${i}`.padEnd(900, '-') };
      expect((await call('Put', { key }, headers)).header.revision).toBe(i + 2);
    }
  },
);

test('a filtered connection carries large messages, and its watches end when it closes', async () => {
  const { call, open, disconnect, member } = await serve();
  const [headers, value] = [{ ':authority': 'http://a' }, Buffer.alloc(2 ** 20, 'xyz')];
  const watch = open('Watch', headers);
  watch.send({ create_request: ALL });
  await watch.next();
  await call('Put', { key, value }, headers);
  expect(value.equals((await watch.next()).events[0].kv.value)).toBe(true);
  await disconnect();
  await eventually(() => member.backend.status().watches).toBe(0);
});

test('a ping before the first request is answered', async () => {
  const { session, call } = await serve();
  if (session.connecting) await once(session, 'connect');
  expect(await new Promise((resolve) => session.ping(resolve))).toBeNull();
  expect(await call('Put', { key }, { ':authority': 'http://a' })).toHaveProperty('header');
});

test('for random frames, the output does not depend on how they are cut, and only one acknowledgement is removed', async () => {
  const byte = fc.oneof(fc.constantFrom(0, 1, 2, 3, 0x2f, 0x41, 0x7f, 0x82, 0xff), fc.nat(255));
  const frame = fc
    .tuple(fc.constantFrom(0, 1, 1, 4), fc.constantFrom(0, 1, 4, 0x2c), fc.array(byte))
    .map(([type, flags, payload]) => [0, 0, payload.length, type, flags, 0, 0, 0, 1, ...payload]);
  const filter = (input: Buffer, size: number) => {
    const [frames, output] = [new FrameFilter(), []];
    for (let at = 0; at < input.length; at += size) output.push(frames.push(input.subarray(at, at + size)));
    return { ...frames, output: Buffer.concat(output) };
  };
  let repaired = 0;
  const property = fc.property(fc.array(frame), fc.integer({ min: 1, max: 30 }), (frames, size) => {
    const input = Buffer.from([...Array(24).fill(0), ...frames.flat()]);
    const whole = filter(input, input.length);
    expect(filter(input, size)).toEqual(whole);
    expect(whole.output.length).toBe(input.length - (whole.hasRemovedAck ? 9 : 0));
    if (whole.verdict === 'invalid') repaired++;
  });
  // A failure prints the seed and the path that replay it.
  await fc.assert(property, { seed: 1, numRuns: 500 });
  expect(repaired).toBeGreaterThan(0);
});
