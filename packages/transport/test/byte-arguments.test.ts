/** What untyped code passes in place of a `Uint8Array` arrives intact, or is refused. */
import { runInNewContext } from 'node:vm';
import { expect, test, vi } from 'vitest';
import { memoryNetwork, requestReply, streams } from '../src/index.ts';

const { signal } = new AbortController();
const NOT_BYTES = [['text'], [Uint16Array.of(256)], [new ArrayBuffer(2)], [[0.5]], [{ length: 2 }]] as unknown as [
  Uint8Array,
][];

test('send delivers arrays of bytes as Uint8Arrays', () => {
  const network = memoryNetwork({ delivery: 'manual' });
  const [a, b] = [network.join('a'), network.join('b')];
  const got: string[] = [];
  b.receive((_, frame) => got.push(`${frame[Symbol.toStringTag]} ${frame}`));
  for (const frame of [[1, 255], Int8Array.of(1, -1), runInNewContext('Uint8Array.of(1, 255)')]) a.send('b', frame);
  network.deliver();
  expect(got).toEqual(Array(3).fill('Uint8Array 1,255'));
});

test('the first refused frame is reported on the console, with the remedy', async () => {
  vi.resetModules();
  const { sendOtherType } = await import('../src/frame-type.ts');
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  for (const text of ['one', 'two']) sendOtherType(memoryNetwork().join('a'), 'b', text);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('TextEncoder')]]);
  warn.mockRestore();
});

test.each(NOT_BYTES)('RPC refuses %o as a request and as a reply', async (value) => {
  const network = memoryNetwork();
  requestReply(network.join('b'), { boot: 1, onRequest: () => value });
  const client = requestReply(network.join('a'), { boot: 1 });
  await expect(client.request('b', value, { signal })).rejects.toThrow('body must be a Uint8Array');
  await expect(client.request('b', Uint8Array.of(1), { signal })).rejects.toThrow('onRequest must be a Uint8Array');
});

function streamPair() {
  const network = memoryNetwork();
  const got: number[] = [];
  streams(network.join('b'), {
    boot: 1,
    async onStream(chunks) {
      for await (const chunk of chunks) got.push(...chunk);
    },
  });
  return { got, sender: streams(network.join('a'), { boot: 1 }) };
}

test.each(NOT_BYTES)('a stream refuses %o as its source, as a chunk and as its head', async (value) => {
  const { got, sender } = streamPair();
  await expect(sender.openStream('b', value, { signal })).rejects.toThrow('source must be');
  await expect(sender.openStream('b', [value], { signal })).rejects.toThrow('each chunk of source must be');
  await expect(sender.openStream('b', [], { signal, head: value })).rejects.toThrow('head must be');
  expect(got).toEqual([]);
});

test('a stream sends a single buffer whole', async () => {
  const { got, sender } = streamPair();
  expect(await sender.openStream('b', Buffer.of(1, 2, 3), { signal })).toEqual({ bytes: 3 });
  expect(got).toEqual([1, 2, 3]);
});
