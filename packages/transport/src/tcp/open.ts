import { wrongType } from '@dsys/codec';
import { thisMachine } from '../driver/this-machine.js';
import { warnIfUnknown } from '../options.js';
import type { Machine } from '../piped/machine.js';
import { parseAddress } from './address.js';
import { Carrier } from './context.js';
import { settingsOf, type TcpOptions } from './settings.js';
import type { TcpTransport } from './tcp-transport.js';
import { TLS_OPTION_NAMES } from './tls.js';

/**
 * Opens a transport over TCP: listens, dials its peers, and dials again whenever a connection is missing. Resolves when
 * it listens; peers may come up later. Throws a `RangeError` or `TypeError` with `code: 'bad-option'` for options that
 * make no sense, and the system's error when it can't listen (`EADDRINUSE` …).
 */
export function openTcp(options: TcpOptions): Promise<TcpTransport> {
  return openTcpOn(thisMachine, options);
}

/**
 * The same with another clock and other randomness, for tests.
 *
 * @internal
 */
export async function openTcpOn(machine: Machine, options: TcpOptions): Promise<TcpTransport> {
  const settings = settingsOf(options);
  const { listen, tls, peers } = options;
  if (tls === null) throw wrongType('tls', 'an object with cert, key, ca', tls);
  if (tls !== undefined) warnIfUnknown('openTcp (tls)', tls, TLS_OPTION_NAMES, { requestCert: 'mutual' });
  const address = listen === null ? null : parseAddress('listen', listen, { lowestPort: 0 });
  const transport = new Carrier(settings, machine, { tls, listens: address !== null });
  try {
    await transport.begin(address, peers);
  } catch (error) {
    await transport.close().catch(() => undefined);
    throw error;
  }
  return transport;
}
