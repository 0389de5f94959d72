import { describe, expect, test } from 'vitest';
import { AdmissionControl } from '../../src/tcp/admission.ts';
import { AuthorizationLimit } from '../../src/websocket/authorization-limit.ts';
import type { WebSocketOptions } from '../../src/websocket/index.ts';
import { VirtualNetwork, VirtualSocket } from '../virtual-network.ts';

/** Opens the pages at once, and counts the connected pages and the calls of `authorize`. */
async function storm(
  network: VirtualNetwork,
  pages: number,
  check: () => Promise<unknown>,
  options: Partial<WebSocketOptions>,
) {
  const counts = { connected: 0, checks: 0 };
  const authorize = async (): Promise<boolean> => {
    counts.checks++;
    await check();
    return true;
  };
  const server = network.openServer({ authorize, ...options });
  server.on('up', () => counts.connected++);
  server.on('down', () => counts.connected--);
  for (let i = 0; i < pages; i++) network.openPage(`page-${i}`, server);
  await network.pass(60_000, () => counts.connected === pages);
  return counts;
}

test.each([10, 200])(
  'at a latency of %i ms, each page is authorized once, and at most maxWaiting at a time',
  async (ms) => {
    const network = new VirtualNetwork();
    network.latencyMs = ms;
    let [running, peak] = [0, 0];
    const check = async (): Promise<void> => {
      peak = Math.max(peak, ++running);
      await network.sleep(1000);
      running--;
    };
    expect(await storm(network, 60, check, { maxWaiting: 8 })).toEqual({ connected: 60, checks: 60 });
    expect(peak).toBe(8);
    expect(network.now()).toBeLessThan(15_000);
  },
);

test('all pages connect if maxWaiting checks would queue for longer than the handshake timeout', async () => {
  const network = new VirtualNetwork();
  let queue = Promise.resolve();
  const check = () => (queue = queue.then(() => network.sleep(20)));
  const { connected, checks } = await storm(network, 200, check, { maxWaiting: 50, handshakeTimeoutMs: 500 });
  expect(connected).toBe(200);
  expect(checks).toBeLessThan(300);
});

test('timely checks do not lower the limit', async () => {
  const limit = new AuthorizationLimit(new VirtualNetwork(), 40, 1000);
  for (let round = 0; round < 2; round++) {
    const results = await Promise.all(Array.from({ length: 41 }, () => limit.run(async () => true)));
    expect(results.indexOf('too-many')).toBe(40);
  }
});

test.each([30_000, 32_000, 34_000, 36_000, 38_000])(
  'after %i ms in which checks fail slowly, all pages connect within 6 s',
  { tags: 'extended' },
  async (outageMs) => {
    const network = new VirtualNetwork();
    const fail = () => network.sleep(10_000).then(() => Promise.reject(new Error('the database is down')));
    await storm(network, 200, () => (network.now() < outageMs ? fail() : network.sleep(400)), {});
    expect(network.now() - outageMs).toBeLessThanOrEqual(6_000);
  },
);

describe('a limit that late results have lowered', () => {
  async function lowered() {
    const network = new VirtualNetwork();
    const limit = new AuthorizationLimit(network, 100, 1000);
    /** Runs as many checks as the limit allows, and returns their number. */
    async function round(ms: number, verdict = true): Promise<number> {
      let count = 0;
      while (limit.run(() => network.sleep(ms).then(() => verdict)) !== 'too-many') count++;
      await network.pass(ms + 10);
      return count;
    }
    expect(await round(1000)).toBe(100);
    return { network, limit, round };
  }

  test.each([
    ['quick approvals', [16, 48, 100], 240, true],
    ['slow approvals', [16, 17, 18], 250, true],
    ['quick refusals', [16, 17, 18], 10, false],
  ])('after rounds of %s, is %j', async (_, expected, ms, verdict) => {
    const { round } = await lowered();
    for (const count of expected) expect(await round(ms, verdict)).toBe(count);
  });

  test('admits one probe per tenth of the timeout while hung checks hold its slots', async () => {
    const { network, limit } = await lowered();
    const admits = () => limit.run(() => new Promise(() => {})) !== 'too-many';
    for (let i = 0; i < 16; i++) admits();
    await network.pass(90);
    expect(admits()).toBe(false);
    await network.pass(10);
    expect([admits(), admits()]).toEqual([true, false]);
  });

  test.each([
    [3_980, 16],
    [3_990, 100],
  ])('after %i ms without clients, is %i', async (idleMs, expected) => {
    const { network, round } = await lowered();
    await network.pass(idleMs);
    expect(await round(10)).toBe(expected);
  });
});

test('if a server awaits before accept, both sides name that cause', async () => {
  const network = new VirtualNetwork();
  const server = network.openServer();
  const rejections: string[] = [];
  server.on('rejected', ({ detail }) => rejections.push(detail));
  const accept = (socket: VirtualSocket) => network.after(300, () => server.accept(socket));
  const page = network.openPage('page', { accept } as never);
  await network.pass(6_000);
  for (const detail of [rejections[0], page.warnings()[0]?.detail]) expect(detail).toContain('before accept(socket)');
});

test('if authorize hangs, the server names it and not accept', async () => {
  const network = new VirtualNetwork();
  const server = network.openServer({ authorize: () => new Promise(() => {}), handshakeTimeoutMs: 1_000 });
  const page = network.openPage('page', server);
  await network.pass(6_000);
  expect(page.warnings()[0]?.detail).toMatch(/after 1000 ms, because authorize has not returned$/);
});

test('checks that never end give up their slots', async () => {
  const network = new VirtualNetwork();
  const check = () => (network.now() < 1000 ? new Promise(() => undefined) : Promise.resolve());
  expect(await storm(network, 3, check, { maxWaiting: 2 })).toEqual({ connected: 3, checks: 5 });
});

test('idle sockets neither lock a page out nor evict it during its authorization', async () => {
  const network = new VirtualNetwork();
  const server = network.openServer({ maxWaiting: 8, authorize: () => network.sleep(400).then(() => true) });
  for (let step = 0; step < 60; step++) {
    server.accept(new VirtualSocket(network));
    if (step === 10) network.openPage('page', server);
    await network.pass(10);
  }
  expect(server.send('page', Uint8Array.of(1))).toBe('queued');
});

test.each([1, 1000])('TCP handshakes from %i addresses finish while connections arrive too fast', async (addresses) => {
  const network = new VirtualNetwork();
  const admission = new AdmissionControl({ maxConnections: 1000, maxConnectionsPerAddress: 1000, maxWaiting: 16 });
  let established = 0;
  for (let n = 0; n < 210; n++) {
    const admitted = admission.enter(`10.0.0.${n % addresses}`, () => cancel());
    const cancel = network.after(400, () => {
      if (typeof admitted !== 'string') admission.markEstablished(admitted);
      established++;
    });
    await network.pass(10);
  }
  expect(established).toBeGreaterThanOrEqual(35);
});
