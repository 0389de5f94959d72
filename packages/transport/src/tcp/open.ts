import { wrongType } from '@dsys/codec';
import { thisMachine } from '../driver/this-machine.ts';
import type { Machine } from '../piped/machine.ts';
import { parseAddress, requireLoopback } from './address.ts';
import { TcpTransportImpl } from './context.ts';
import { settingsOf, type TcpOptions } from './settings.ts';
import type { TcpTransport } from './tcp-transport.ts';
import { TlsSide } from './tls.ts';

/**
 * Opens a TCP transport. It listens, dials its peers, and reconnects with exponential backoff. The promise resolves
 * when the node is listening; peers may connect later. If listening fails, it rejects with the system error, such as
 * `EADDRINUSE`.
 *
 * @throws RangeError or TypeError with `code: 'bad-option'` if an option is invalid, or an address other than loopback
 * has neither `tls` nor `insecure`.
 * @example
 * ```ts
 * import { openTcp } from '@dsys/transport/tcp';
 *
 * const transport = await openTcp({
 *   self: 'n1',
 *   clusterId: 'shop',
 *   listen: '127.0.0.1:7001',
 *   peers: new Map([['n2', '127.0.0.1:7002']]),
 *   incarnation: 1,
 *   boot: 1, // Increase this on every start.
 *   protocol: { min: 1, max: 1 },
 * });
 * transport.on('up', ({ peer }) => transport.send(peer, Uint8Array.of(1)));
 * ```
 */
export function openTcp(options: TcpOptions): Promise<TcpTransport> {
  return openTcpOn(thisMachine, options);
}

/**
 * Like `openTcp`, with an injected clock and randomness for tests.
 *
 * @internal
 */
export async function openTcpOn(machine: Machine, options: TcpOptions): Promise<TcpTransport> {
  const settings = settingsOf(options);
  const { listen, tls, peers } = options;
  if (tls === null) throw wrongType('tls', 'an object with cert, key, ca', tls);

  const address = listen === null ? null : parseAddress('listen', listen, { lowestPort: 0 });
  const policy = tls === undefined ? null : new TlsSide(settings.self, tls);
  if (address !== null && !policy?.isMutual && !settings.insecure) requireLoopback('listen', address, 'mutual tls');

  const transport = new TcpTransportImpl(settings, machine, { tls: policy, listens: address !== null });
  try {
    await transport.begin(address, peers);
  } catch (error) {
    await transport.close().catch(() => undefined);
    throw error;
  }

  return transport;
}
