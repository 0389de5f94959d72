import { expect, test } from 'vitest';
import { memoryNetwork, multiplex, streams, type Transport } from '../../src/index.ts';
import { turns } from '../tcp/network.ts';

const { signal } = new AbortController();
const BYTE = Uint8Array.of(1);

async function* unfinished(): AsyncGenerator<Uint8Array> {
  yield BYTE;
  await new Promise(() => undefined);
}

const withoutEvents = (transport: Transport): Transport => Object.assign(transport, { on: undefined });

/** Returns a receiver with one slot, which a sender has taken. */
async function occupied(
  wrap: (transport: Transport) => Transport,
  source: AsyncIterable<Uint8Array> | Uint8Array = unfinished(),
  beforeReading?: Promise<void>,
) {
  const network = memoryNetwork();
  const got: number[] = [];
  const archive = network.join('archive');
  streams(wrap(archive), {
    boot: 1,
    maxIncoming: 1,
    async onStream(chunks) {
      await beforeReading;
      for await (const chunk of chunks) got.push(...chunk);
    },
  });
  const sender = network.join('sender');
  streams(wrap(sender), { boot: 1 })
    .openStream('archive', source, { signal })
    .catch(() => undefined);
  const next = streams(wrap(network.join('next')), { boot: 1 });
  async function upload(): Promise<string> {
    await turns(1);
    return next.openStream('archive', BYTE, { signal }).then(
      () => 'accepted',
      ({ code }) => code,
    );
  }
  await turns(1);
  return { network, archive, sender, upload, got };
}

test.each<[string, (transport: Transport) => Transport]>([
  ['a transport', (transport) => transport],
  ['a nested channel', (transport) => multiplex(multiplex(transport).channel('a')).channel('b')],
])('on %s, a sender keeps its slot until it disconnects', async (_, wrap) => {
  const { sender, upload } = await occupied(wrap);
  expect([await upload(), await upload()]).toEqual(['busy', 'busy']);
  await sender.close();
  expect(await upload()).toBe('accepted');
});

test.each(['restarted', 'removed'])('without events, a refusal frees the slot of a sender that was %s', async (how) => {
  const { network, archive, sender, upload } = await occupied(withoutEvents);
  await sender.close();
  if (how === 'restarted') streams(network.join('sender'), { boot: 2 });
  else archive.setPeers!(new Map([['next', '']]));
  expect([await upload(), await upload()]).toEqual(['busy', 'accepted']);
});

test('a stream that has arrived whole can be read after its sender has left', async () => {
  let read = (): void => undefined;
  const { sender, got } = await occupied((transport) => transport, BYTE, new Promise((resolve) => (read = resolve)));
  await sender.close();
  await turns(1);
  read();
  await turns(1);
  expect(got).toEqual([1]);
});
