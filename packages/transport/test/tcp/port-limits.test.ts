/** A port whose limit on clients is reached. One admitted client stands for all of them. */
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AdmissionControl } from '../../src/tcp/admission.ts';
import { Port } from '../../src/tcp/port/port.ts';
import { PortRequester } from '../../src/tcp/port/requester.ts';

async function open(self: string) {
  const address = `127.0.0.1:${await freePort()}`;
  const warn = vi.fn();
  const probe = () => ({ live: true, ready: true });
  const port = await Port.open({ self, listen: address, security: null, onRequest: async (body) => body, probe, warn });
  onTestFinished(() => port.close());
  return { port, address, warn };
}

async function fullPort() {
  const { port, address, warn } = await open('n1');
  const clients = new AdmissionControl({ maxConnections: 9, maxConnectionsPerAddress: 1, maxWaiting: Infinity });
  Object.assign(port, { clients });

  function connect() {
    const requester = new PortRequester(null, null);
    onTestFinished(() => requester.close());
    const reply = requester.request({ id: 'n1', address }, Uint8Array.of(1), new AbortController().signal);
    return { requester, outcome: reply.then(() => 'served').catch(({ code }) => code) };
  }

  const first = connect();
  expect(await first.outcome).toBe('served');
  return { port, address, warn, clients, first, connect };
}

test('a full port still answers probes and accepts peers', async () => {
  const { port, address } = await fullPort();
  expect((await fetch(`http://${address}/live`)).status).toBe(200);

  const other = await open('n2');
  const common = { clusterId: 'c', incarnation: 1, boot: 1, protocol: { min: 1, max: 1 } };
  const n1 = await port.openTransport({ ...common, peers: new Map([['n2', other.address]]) });
  const n2 = await other.port.openTransport({ ...common, peers: new Map([['n1', address]]) });
  const frames: string[] = [];
  n1.receive((from) => frames.push(from));
  await vi.waitUntil(() => n2.send('n1', Uint8Array.of(1)) && frames.length > 0, { timeout: 60_000, interval: 5 });
  expect(frames[0]).toBe('n2');
});

test('a refused client may retry, and is served once another has left', async () => {
  const { clients, first, connect } = await fullPort();
  expect(await connect().outcome).toBe('unreachable');
  first.requester.close();
  await vi.waitUntil(() => clients.connections === 0, { timeout: 60_000, interval: 5 });
  expect(await connect().outcome).toBe('served');
});

test('refusals are logged once per 10 s, with the number of the others', async () => {
  const { warn, connect } = await fullPort();
  const now = vi.spyOn(performance, 'now');
  onTestFinished(() => now.mockRestore());
  for (const nowMs of [0, 1, 9_999, 10_000]) {
    now.mockReturnValue(nowMs);
    await connect().outcome;
  }

  const message = expect.stringContaining('the limit of 2048 clients per address');
  expect(warn.mock.calls).toEqual([0, 2].map((suppressed) => [message, { address: '127.0.0.1', suppressed }]));
});
