/** Nodes that miss membership changes, on the memory network and in virtual time. */
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { describe, expect, test } from 'vitest';
import { addWithoutC, Cluster, checkRemovedMember, PROTOCOLS, WITH_LEADER } from './missed-members.ts';

async function start(protocol, addressOf = (id: string) => id) {
  const [clock, network] = [new ManualClock(), memoryNetwork()];

  const cluster = new Cluster(protocol, {
    clock,
    addressOf: (id) => id,
    async openTransport(id, peers) {
      const transport = network.join(id);
      transport.setPeers(new Map([...peers.keys()].map((peer) => [peer, addressOf(peer)])));
      return transport;
    },
    pause() {
      clock.advance(50);
      return clock.settle();
    },
  });
  return { cluster: await cluster.bootstrap('abc'), clock };
}

/** Replaces all members but c, which is down. By the end, even their first successor d has gone. */
async function replaceAllWithoutC(cluster: Cluster): Promise<void> {
  await cluster.stop('c');
  let voters = 'abc';
  for (const [old, added] of ['ad', 'be', 'df']) {
    await cluster.start(added, 'join', voters);
    voters = voters.replace(old, added);
    await cluster.change(voters);
    await cluster.stop(old);
    await cluster.write(voters);
  }
}

describe.each(WITH_LEADER)('%s', (_name, protocol) => {
  test('raft R49, paxos P27: a voter that missed an addition catches up within 5 s', async () => {
    const { cluster, clock } = await start(protocol);
    await addWithoutC(cluster);

    const restartedAtMs = clock.now();
    await cluster.start('c', 'restart', 'abc');
    expect(await cluster.read('c')).toBe('missed');
    expect(clock.now() - restartedAtMs).toBeLessThan(5_000);
    expect(cluster.node('c').status().leader).toBe('d');
    expect(cluster.peersOf('c')).toBe('abd');
  });

  test('a healthy cluster and a normal failover send no frames of the peer exchange', async () => {
    const { cluster } = await start(protocol);
    const { exchangeFrames } = cluster;
    await cluster.start('d', 'join', 'abc');
    await cluster.change('abcd');
    await cluster.lead('a');
    await cluster.wait(2_000);

    await cluster.stop('a');
    await cluster.write('after the failover');
    await cluster.wait(2_000);
    expect(exchangeFrames).toEqual([]);

    await cluster.stop('b');
    await cluster.wait(3_000);
    expect(exchangeFrames).toContain('cd');
  });

  test('a removed member is never admitted again, and causes no election', async () => {
    expect(await checkRemovedMember((await start(protocol)).cluster)).toEqual([]);
  });
});

test.each([
  ...PROTOCOLS.map(([name, protocol]) => [name, protocol, undefined] as const),
  ['Raft on a transport without addresses', PROTOCOLS[0][1], () => ''] as const,
])(
  'raft R50, paxos P28: if all known members have gone, health names a remedy that works: %s',
  async (_name, protocol, addressOf) => {
    const { cluster } = await start(protocol, addressOf);
    await replaceAllWithoutC(cluster);

    await cluster.start('c', 'restart', 'abc');
    expect(cluster.warningsOf('c')).toEqual([]);
    await cluster.until('the warning', async () => !(await cluster.tryRead('c')) && cluster.warningsOf('c').length > 0);
    const remedy = /restart it with the current members and their addresses as the peers of its transport$/;
    expect(cluster.node('c').health().warnings).toEqual([
      { code: 'stale-peers', detail: expect.stringMatching(remedy) },
    ]);

    await cluster.stop('c');
    await cluster.start('c', 'restart', 'cef');
    expect(await cluster.read('c')).toBe('fec');
    expect(cluster.warningsOf('c')).toEqual([]);
  },
);

// Services never report `stale-peers`, so the twin table cannot trigger it.
describe.each(PROTOCOLS)('after an outage of %s', (name, protocol) => {
  test.each(['idle', 'loaded'])('stale-peers and the peer exchange end without a restart: %s', async (load) => {
    const { cluster } = await start(protocol);
    for (const link of ['ac', 'bc', 'ca', 'cb']) cluster.lossyLinks.add(link);
    await cluster.until('the warning', async () => !(await cluster.tryRead('c')) && cluster.warningsOf('c').length > 0);
    expect(cluster.warningsOf('c')).toEqual(['stale-peers']);

    cluster.lossyLinks.clear();
    if (load === 'loaded') await cluster.read('c');
    // An idle CASPaxos cluster sends nothing, so the warning has to expire.
    else await cluster.wait(name === 'CASPaxos' ? 30_000 : 2_000);
    expect([...'abc'].flatMap((id) => cluster.warningsOf(id))).toEqual([]);

    cluster.exchangeFrames.length = 0;
    await cluster.wait(3_000);
    expect(cluster.exchangeFrames).toEqual([]);
  });
});
