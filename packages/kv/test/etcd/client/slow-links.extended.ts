/** The client behind a proxy of limited bandwidth. Its clock advances only with the bytes that the proxy carries. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '@dsys/core/driver';
import { portOf } from '@dsys/machine-kit/ports';
import { mbits } from '@dsys/scenario-kit/narrow-links';
import { expect, onTestFinished, test } from 'vitest';
import { Caller } from '../../../src/etcd/client/caller.ts';
import { EtcdClient } from '../../../src/etcd/client/etcd-client.ts';
import { clientSettingsOf } from '../../../src/etcd/client/options.ts';
import { startTestEtcd } from '../../../src/etcd-server.ts';
import { scriptedEtcd } from '../scripted-etcd.ts';

const PACKET_BYTES = 4_096;
/** The limit also covers the key. */
const LARGEST = 'x'.repeat(1.5 * 2 ** 20 - 64);

async function connectThrough(url: string, rate: number, timeoutMs?: number) {
  const clock = new ManualClock();
  const proxy = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: Number(url.split(':').at(-1)), noDelay: true });
    async function carry(from: typeof near, to: typeof near) {
      for await (const chunk of from)
        for (let at = 0; at < chunk.length; at += PACKET_BYTES) {
          const packet = chunk.subarray(at, at + PACKET_BYTES);
          clock.advance(packet.length / mbits(rate));
          to.write(packet);
          await setImmediate();
        }
    }
    const close = () => [near.destroy(), far.destroy()];
    Promise.race([carry(near, far), carry(far, near)]).then(close, close);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const settings = clientSettingsOf({ endpoints: [`127.0.0.1:${portOf(proxy)}`], timeoutMs, log: () => undefined });
  const kv = new EtcdClient(new Caller(settings, clock));
  onTestFinished(async () => {
    await kv.close();
    await clock.settle();
    proxy.close();
  });
  return kv;
}

async function store(rate: number, timeoutMs?: number) {
  const server = await startTestEtcd();
  onTestFinished(() => server.close());
  return connectThrough(server.url, rate, timeoutMs);
}

test.each([
  [100, undefined],
  [10, undefined],
  [1, 30_000],
])('a value of the maximum size is written and read at %i Mbit/s with the timeout %s', async (rate, timeoutMs) => {
  const kv = await store(rate, timeoutMs);
  await kv.put('key', LARGEST);
  expect((await kv.get('key'))?.value.length).toBe(LARGEST.length);
});

test('small calls work after a value of the maximum size has timed out at 1 Mbit/s', async () => {
  const kv = await store(1);
  await expect(kv.put('large', LARGEST)).rejects.toMatchObject({ name: 'OutcomeUnknown', code: 'timeout' });
  await kv.put('small', 'value');
  expect((await kv.get('small'))?.value.length).toBe('value'.length);
});

test('writes that the link cannot carry in time are not sent, and the others succeed', async () => {
  const server = await scriptedEtcd({ Put: (call) => call.reply({ header: { revision: 2n } }) }, { maxStreams: 1_000 });
  const kv = await connectThrough(server.url, 2);
  const put = () =>
    kv.put('key', 'x'.repeat(20_000)).then(
      () => 'ok',
      ({ name }) => name,
    );
  const outcomes = await Promise.all(Array.from({ length: 300 }, put));
  expect(new Set(outcomes)).toEqual(new Set(['ok', 'NotApplied']));
  expect(server.received.length).toBeGreaterThan(90);
});
