/** The peer exchange over TCP on loopback, with a shared secret and with certificates. */
import { systemClock } from '@dsys/core/driver';
import { OPENSSL, testWith } from '@dsys/machine-kit';
import { Authority } from '@dsys/machine-kit/certificates';
import { freePort } from '@dsys/machine-kit/ports';
import type { Protocol } from '@dsys/scenario-kit/membership';
import { Port, type Security } from '@dsys/transport/port';
import type { TcpTransport } from '@dsys/transport/tcp';
import { describe, expect, onTestFinished } from 'vitest';
import { sleep } from '../src/waiting.ts';
import { addWithoutC, Cluster, checkRemovedMember, WITH_LEADER } from './missed-members.ts';

/** Returns the cluster's credentials for a node, or those of another cluster. */
type Issuer = (id: string, isTrusted: boolean) => Security;

const secrets = (): Issuer => (_id, isTrusted) => ({
  secrets: [`the secret of ${isTrusted ? 'this' : 'another'} test cluster`],
  clientSecrets: [],
});

function certificates(): Issuer {
  const [own, other] = [new Authority(), new Authority()];
  onTestFinished(() => {
    own.dispose();
    other.dispose();
  });
  // An untrusted node still accepts the others, so only their checks keep it out.
  return (id, isTrusted) => ({
    certificates: {
      ...(isTrusted ? own : other).issue({ names: [`DNS:${id}`] }),
      ca: [own.ca, ...(isTrusted ? [] : [other.ca])],
    },
  });
}

async function start(protocol: Protocol, issue: Issuer) {
  const addresses = new Map<string, string>();
  for (const id of 'abcde') addresses.set(id, `127.0.0.1:${await freePort()}`);
  const untrusted = new Set<string>();
  const transports = new Map<string, TcpTransport>();
  let boot = 0;

  const cluster = new Cluster(protocol, {
    clock: systemClock(),
    addressOf: (id) => addresses.get(id)!,
    // `openTcp` takes only certificates. A port has the same transport, and also takes a secret.
    async openTransport(self, peers) {
      const security = issue(self, !untrusted.has(self));
      const unused = { onRequest: async () => new Uint8Array(0), probe: (() => null) as never };
      const port = await Port.open({ self, listen: addresses.get(self)!, security, ...unused });
      const options = { clusterId: 'test', incarnation: 1, boot: ++boot, protocol: { min: 1, max: 1 }, peers };
      const transport = await port.openTransport(options);
      transports.set(self, transport);

      const close = transport.close.bind(transport);
      transport.close = () => {
        transport.close = close;
        return port.close();
      };
      return transport;
    },
    pause: () => sleep(20),
  });

  /** Returns the peers to which a node's current process connects from now on. */
  const connectionsOf = (id: string): Set<string> => {
    const peers = new Set<string>();
    transports.get(id)!.on('up', ({ peer }) => peers.add(peer));
    return peers;
  };
  return { cluster: await cluster.bootstrap('abc'), untrusted, connectionsOf };
}

describe.each([
  ['a secret', secrets, []],
  ['certificates', certificates, [OPENSSL]],
] as const)('with %s', (_kind, issuer, programs) => {
  describe.each(WITH_LEADER)('%s', (_name, protocol) => {
    testWith(programs, 'a voter that missed an addition catches up', async () => {
      const { cluster } = await start(protocol, issuer());
      await addWithoutC(cluster);

      await cluster.start('c', 'restart', 'abc');
      expect(await cluster.read('c')).toBe('missed');
      await cluster.stop('a');
      await cluster.write('with the vote of c');
      expect(cluster.peersOf('c')).toBe('abd');
    });

    testWith(programs, 'an admitted peer with the wrong credentials never connects', async () => {
      const { cluster, untrusted, connectionsOf } = await start(protocol, issuer());
      await addWithoutC(cluster);
      await cluster.stop('a');
      await cluster.stop('d');
      untrusted.add('d');
      await cluster.start('d', 'restart', 'abcd');
      // Without d there is no quorum, so c keeps asking b.
      await cluster.start('c', 'restart', 'abc');
      const connections = connectionsOf('c');

      await cluster.until('c to try d', () =>
        cluster
          .node('c')
          .status()
          .warnings.some(({ kind, peer }) => kind === 'unreachable' && peer === 'd'),
      );
      expect([...connections]).not.toContain('d');
      expect(cluster.node('d').status().counts.framesReceived).toBe(0);

      await cluster.stop('d');
      untrusted.clear();
      await cluster.start('d', 'restart', 'abcd');
      expect(await cluster.read('c')).toBe('missed');
    });

    testWith(programs, 'a removed member never connects, so it can cause no election', async () => {
      // A busy machine causes elections too, so only the test in virtual time counts them.
      await checkRemovedMember((await start(protocol, issuer())).cluster);
    });
  });
});
