/** Elections and the peer exchange among nodes of the latest release and current ones, in virtual time. */

import { ManualClock } from '@dsys/core/driver';
import { logProtocol, type Protocol } from '@dsys/scenario-kit/membership';
import { memoryNetwork } from '@dsys/transport';
import { describe, expect, test } from 'vitest';
import { addWithoutC, Cluster } from '../../cluster/test/missed-members.ts';
import { apis, type Version } from './apis.ts';

/** Starts the voters a, b and c. */
function mixedCluster(className: string, versions: Readonly<Record<string, Version>>): Promise<Cluster> {
  const [clock, network] = [new ManualClock(), memoryNetwork()];
  const protocol: Protocol = (how, options) => logProtocol(apis[versions[options.id]!][className])(how, options);

  return new Cluster(protocol, {
    clock,
    addressOf: (id) => id,
    async openTransport(id, peers) {
      const transport = network.join(id);
      transport.setPeers(peers);
      return transport;
    },
    pause() {
      clock.advance(50);
      return clock.settle();
    },
  }).bootstrap('abc');
}

describe.each([
  ['RaftNode', 'current', 'released'],
  ['RaftNode', 'released', 'current'],
  ['MultiPaxosNode', 'current', 'released'],
  ['MultiPaxosNode', 'released', 'current'],
] as const)('a %s that is %s, among nodes that are %s', (className, own, other) => {
  const start = () => mixedCluster(className, { a: other, b: other, c: own, d: other });

  test('wins an election after the leader has failed, and keeps its last write', async () => {
    const cluster = await start();
    await cluster.lead('a');
    for (const link of ['ab', 'ba']) cluster.lossyLinks.add(link);
    await cluster.write('without b');

    // a is cut off, so it cannot hand over its leadership. Multi-Paxos may elect b, which is then muted until it steps down.
    const isLeader = (id: string) => cluster.node(id).status().role === 'leader';
    for (const link of ['ac', 'ca']) cluster.lossyLinks.add(link);
    await cluster.until('c to win', () => {
      if (isLeader('b')) cluster.lossyLinks.add('bc');
      else cluster.lossyLinks.delete('bc');
      return isLeader('c');
    });

    cluster.lossyLinks.clear();
    for (const id of 'abc') expect(await cluster.read(id), id).toBe('without b');
  });

  test('finds a leader that it does not list through the peer exchange', async () => {
    const cluster = await start();
    await addWithoutC(cluster);

    await cluster.start('c', 'restart', 'abc');
    expect(await cluster.read('c')).toBe('missed');
    expect(cluster.node('c').status().leader).toBe('d');
    expect(cluster.exchangeFrames).toEqual(expect.arrayContaining(['ca', 'ac']));
  });
});
