/** Services on a real NATS broker that they share by mistake, or whose `max_payload` falls. */
import { describeWith } from '@dsys/machine-kit';
import { NATS_SERVER, NatsServer } from '@dsys/machine-kit/nats';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { openNats } from '@dsys/transport/nats';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { connect } from '@nats-io/transport-node';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { cleanups, IDS, NATS } from './networks.ts';

const PATIENT = { timeout: 120_000 };
const COMMON = { name: 'shop', members: IDS, timeoutMs: PATIENT.timeout, log() {} };
const LARGE = 'x'.repeat(900_000);
const counter = raft.defineService({
  state: { length: 0 },
  commands: { add: (state, text: string) => (state.length += text.length) },
});

describeWith([NATS], 'services on one NATS broker', () => {
  let broker: NatsServer;
  beforeEach(async () => {
    broker = await NatsServer.start(NATS_SERVER!);
  });
  afterEach(async () => {
    await Promise.allSettled(cleanups.splice(0).map((cleanup) => cleanup()));
    await broker.stop();
  });

  async function setMaxPayload(bytes: number): Promise<void> {
    await broker.stop();
    const port = Number(broker.address.split(':')[1]);
    broker = await NatsServer.start(NATS_SERVER!, { port, config: `max_payload: ${bytes}` });
  }

  const connection = () => connect({ servers: broker.address, maxReconnectAttempts: -1, reconnectTimeWait: 50 });
  const open = (self: string, clusterId = 'default') =>
    openNats({ self, clusterId, connection, peers: new Map(IDS.map((id) => [id, ''])) });

  async function start(id: string, options: object = {}, clusterId = 'default', replicate = raft.replicate) {
    const transport = await open(id, clusterId);
    const member = await replicate({ ...counter, ...COMMON, id, transport, storage: openMemory(), ...options });
    cleanups.push(() => member.close());
    return member;
  }

  test('a second service with the same IDs and clusterId is refused, and starts with another clusterId', async () => {
    const [n1] = await Promise.all(IDS.map((id) => start(id)));
    const errors = await Promise.all(IDS.map((id) => start(id, { name: 'billing' }).catch((error) => error)));
    for (const error of errors)
      expect(error).toMatchObject({ code: 'duplicate-id', message: expect.stringContaining('a different clusterId') });
    const [other] = await Promise.all(IDS.map((id) => start(id, { name: 'billing' }, 'billing')));
    expect([await n1!.call.add('a'), await other!.call.add('ab')]).toEqual([1, 2]);
  });

  test('a clientTransport with the clusterId of transport is refused', async () => {
    const [transport, clientTransport] = [await open('n1'), await open('n1')];
    const starting = raft.replicate({
      ...counter,
      ...COMMON,
      id: 'n1',
      transport,
      clientTransport,
      storage: openMemory(),
    });
    await expect(starting).rejects.toThrow(/in use on clientTransport.*a different clusterId/);
  });

  test.each([
    ['Raft', raft.replicate],
    ['Multi-Paxos', paxos.replicate as never],
  ])(
    '%s refuses new calls above a lowered max_payload, and reports an entry that no longer fits',
    async (_, replicate) => {
      const disks = new Map(IDS.map((id) => [id, new MemoryDisk()]));
      async function restart(id: string, signal?: AbortSignal) {
        const clientTransport = await openNats({ self: id, clusterId: 'clients', connection });
        return start(id, { storage: openMemory(disks.get(id)), clientTransport, signal }, 'default', replicate);
      }
      const [n1, n2, n3] = await Promise.all([restart('n1'), restart('n2'), restart('n3')]);
      const client = await raft.connect<typeof counter>({ ...COMMON, transport: await open('client', 'clients') });
      cleanups.push(() => client.close());
      await n3.close();
      await n1.call.add(LARGE);

      await setMaxPayload(600_000);
      for (const caller of [n1, n2, client]) {
        await caller.call.add('a');
        await expect(caller.call.add(LARGE)).rejects.toMatchObject({
          code: 'too-large',
          message: expect.stringContaining('max_payload of 600000'),
        });
      }

      // n3 adopts the lower limit, and lacks the large entry.
      const stopping = new AbortController();
      const starting = restart('n3', stopping.signal).then(
        (member) => member.close(),
        () => undefined,
      );
      const warning = () =>
        [n1, n2].flatMap((each) => each.health().warnings).find(({ code }) => code === 'frame-too-large');
      await expect.poll(() => warning()?.detail, PATIENT).toMatch(/to n3.*max_payload/);

      stopping.abort();
      await starting;
      await setMaxPayload(2 ** 20);
      expect(await (await restart('n3')).call.add('a')).toBe(LARGE.length + 4);
    },
  );
});
