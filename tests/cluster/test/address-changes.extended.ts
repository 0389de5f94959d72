/** Address changes over TCP on loopback, while the voter c is down. */
import { systemClock } from '@dsys/core/driver';
import { freePort } from '@dsys/machine-kit/ports';
import type { Protocol } from '@dsys/scenario-kit/membership';
import { openTcp, type TcpTransport } from '@dsys/transport/tcp';
import { describe, expect, test } from 'vitest';
import { sleep } from '../src/waiting.ts';
import { Cluster, PROTOCOLS } from './missed-members.ts';

/** Starts a, b and c. It then stops c, and records a new address for it. */
async function startWithoutC(protocol: Protocol) {
  const addresses = new Map<string, string>();
  const assignAddresses = async (ids: string) => {
    for (const id of ids) addresses.set(id, `127.0.0.1:${await freePort()}`);
  };
  await assignAddresses('abc');
  const transports = new Map<string, TcpTransport>();
  let boot = 0;

  const cluster = new Cluster(protocol, {
    clock: systemClock(),
    addressOf: (id) => addresses.get(id)!,
    async openTransport(self, peers) {
      const identity = { self, clusterId: 'test', incarnation: 1, boot: ++boot, protocol: { min: 1, max: 1 } };
      transports.set(self, await openTcp({ ...identity, listen: addresses.get(self)!, peers }));
      return transports.get(self)!;
    },
    pause: () => sleep(20),
  });
  await cluster.bootstrap('abc');
  await cluster.stop('c');

  /** Records new addresses for these voters, on which they do not listen yet. */
  async function move(ids: string) {
    await assignAddresses(ids);
    await cluster.change('abc');
    const dials = (from: string, to: string) => transports.get(from)!.peerAddresses().get(to) === addresses.get(to);
    await cluster.until('the new addresses', () => dials('a', 'b') && dials('b', 'a'));
  }

  /** Closes the connections between a and b, as a network fault would. */
  function disconnect() {
    const transport = transports.get('a')!;
    const peers = transport.peerAddresses();
    transport.setPeers(new Map());
    transport.setPeers(peers);
  }

  async function restart(id: string) {
    await cluster.stop(id);
    await cluster.start(id, 'restart', 'abc');
  }

  async function expectWrite(value: string, readers = 'ab') {
    await cluster.write(value);
    for (const id of readers) expect(await cluster.read(id)).toBe(value);
  }

  await move('c');
  return { cluster, move, disconnect, restart, expectWrite };
}

describe.each(PROTOCOLS)('%s', (_name, protocol) => {
  test('writes continue while each voter moves in turn, even if its connections break first', async () => {
    const { cluster, move, disconnect, restart, expectWrite } = await startWithoutC(protocol);
    for (const id of 'ab') {
      await move(id);
      await expectWrite(`${id} has a new address`);
      disconnect();
      await expectWrite(`${id} has reconnected`);
      await restart(id);
      await expectWrite(`${id} has moved`);
    }

    await cluster.start('c', 'restart', 'abc');
    await expectWrite('c has moved', 'abc');
  });

  test('if both running voters have unused addresses and disconnect, health names them, and a restart helps', async () => {
    const { cluster, move, disconnect, restart, expectWrite } = await startWithoutC(protocol);
    await move('ab');
    await expectWrite('still connected');

    disconnect();
    const namesB = ({ code, detail }) => code === 'unreachable' && detail.startsWith('b is unreachable at 127.0.0.1:');
    await cluster.until('the warning', () => cluster.node('a').health().warnings.some(namesB));
    await restart('b');
    await expectWrite('b has moved');
  });
});
