/** Runs against a real `nats-server`. Skipped if it is not installed, unless `DSYS_DEMAND=1` is set. */

import { describeWith } from '@dsys/machine-kit';
import { NATS_SERVER, NatsServer } from '@dsys/machine-kit/nats';
import { connect } from '@nats-io/transport-node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openNats } from '../../src/nats/index.ts';
import { transportCases } from '../../src/testing/index.ts';
import { until } from '../tcp/network.ts';
import { NATS, natsHarness } from './harness.ts';
import { guardedBy, ServedBroker } from './server.ts';

describeWith([{ name: 'nats-server', aptPackage: 'nats-server', path: NATS_SERVER }], 'nats-server', () => {
  let open: NatsServer;
  let guarded: NatsServer;

  beforeAll(async () => {
    open = await NatsServer.start(NATS_SERVER!);
    guarded = await NatsServer.start(NATS_SERVER!, { config: guardedBy(['a', 'b', 'c', 'mallory']) });
  });
  afterAll(async () => {
    await open?.stop();
    await guarded?.stop();
  });

  const openHarness = (): ReturnType<typeof natsHarness> => natsHarness(() => new ServedBroker(open));
  const guardedHarness = (): ReturnType<typeof natsHarness> =>
    natsHarness(() => new ServedBroker(guarded, true), { isGuarded: true });
  const able = { stall() {}, cut() {}, heal() {}, addresses: () => new Map(), openImpostor: null as never };
  for (const { name, skipped, run } of transportCases({ capabilities: NATS, makeHarness: openHarness, able }))
    if (skipped === null) test(name, run);

  // Sender authentication is tested with broker permissions.
  const guardedNats = { ...NATS, authenticatedSender: true };
  const cases = transportCases({ capabilities: guardedNats, makeHarness: guardedHarness, able });
  const before = transportCases({ capabilities: NATS, makeHarness: guardedHarness, able });
  for (const [i, { name, skipped, run }] of cases.entries())
    if (skipped === null && before[i]!.skipped !== null) test(`with a user for each node: ${name}`, run);

  test.each([false, true])(
    'the transport fails over from a frozen server; servers are shuffled: %s',
    async (shuffles) => {
      const [first, second] = [await NatsServer.start(NATS_SERVER!), await NatsServer.start(NATS_SERVER!)];
      const servers = [first.address, second.address];
      const connection = await connect({ servers, noRandomize: !shuffles, maxReconnectAttempts: -1 });
      const node = await openNats({ self: 'a', connection, idleTimeoutMs: 100 });
      try {
        const before = connection.getServer();
        (before === first.address ? first : second).freeze();
        await until(() => connection.getServer() !== before && connection.info !== undefined, 'the other server');
      } finally {
        await node.close();
        await connection.close();
        await first.stop();
        await second.stop();
      }
    },
  );

  test('a node names a denied subscription and recovers, at start-up and later', { tags: 'extended' }, async () => {
    const right = guardedBy(['a', 'b']);
    const wrong = right.replace('dsys.default.a.*', 'other');
    const server = await NatsServer.start(NATS_SERVER!, { config: wrong });
    const broker = new ServedBroker(server, true);
    const openNode = (self: string, peer: string) =>
      openNats({ self, peers: new Map([[peer, '']]), handshakeTimeoutMs: 500, connection: () => broker.connect(self) });
    const [a, b] = await Promise.all([openNode('a', 'b'), openNode('b', 'a')]);
    const got = new Set<number>();
    a.receive((_from, frame) => got.add(frame[0]!));
    try {
      for (const round of [1, 2]) {
        if (round === 2) server.reload(wrong);
        await until(() => a.warnings!().some(({ detail }) => detail.includes('Permissions Violation')), 'the denial');
        server.reload(right);
        await until(() => b.send('a', Uint8Array.of(round)) === 'queued' && got.has(round), 'a frame');
        expect(a.warnings!()).toEqual([]);
      }
    } finally {
      await Promise.all([a.close(), b.close()]);
      await broker.close();
      await server.stop();
    }
  });

  test('a node names a refused password, and recovers', { tags: 'extended' }, async () => {
    const right = guardedBy(['a']);
    const server = await NatsServer.start(NATS_SERVER!, { config: right });
    const broker = new ServedBroker(server, true);
    const connection = () => broker.connect('a');
    const a = await openNats({ self: 'a', peers: new Map([['b', '']]), handshakeTimeoutMs: 100, connection });
    const detail = () => a.warnings!()[0]?.detail ?? '';
    try {
      server.reload(right.replace('of a', 'changed'));
      await until(() => /no connection to the broker.*Authorization Violation/.test(detail()), 'the refusal');
      expect(detail()).not.toContain('of a');
      server.reload(right);
      await until(() => detail().includes('the handshake timed out'), 'a dial through the broker');
    } finally {
      await a.close();
      await broker.close();
      await server.stop();
    }
  });

  test('nodes reconnect after a server restart, and frames sent in between are not delivered', async () => {
    const first = await NatsServer.start(NATS_SERVER!);
    const port = Number(first.address.split(':')[1]);
    const broker = new ServedBroker(first);
    const peers = new Map([
      ['a', ''],
      ['b', ''],
    ]);
    const [a, b] = await Promise.all(
      ['a', 'b'].map((self) => openNats({ self, peers, connection: () => broker.connect(self) })),
    );
    const got: string[] = [];
    b!.receive((_from, frame) => got.push(frame.join()));
    let downs = 0;
    a!.on('down', () => downs++);
    await until(() => a!.send('b', Uint8Array.of(1)) === 'queued' && got.length > 0);
    await first.stop();
    await until(() => downs > 0);
    for (let n = 0; n < 10; n++) a!.send('b', Uint8Array.of(2));
    expect(a!.counters().framesDropped).toBeGreaterThanOrEqual(10);
    const second = await NatsServer.start(NATS_SERVER!, { port });
    try {
      await until(() => a!.send('b', Uint8Array.of(3)) === 'queued' && got.at(-1) === '3');
      expect(got).not.toContain('2');
    } finally {
      await Promise.all([a!.close(), b!.close()]);
      await broker.close();
      await second.stop();
    }
  });
});
