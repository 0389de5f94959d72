/** The outgoing TCP connections of a client. */
import { type PortError, PortRequester } from '@dsys/transport/port';
import type { Credentials } from '@dsys/transport/tcp';
import { CredentialMonitor } from '../clients/credential-monitor.ts';
import type { Log } from '../driver/telemetry/hooks.ts';
import { type Requester, RequestFailed } from './cluster/network.ts';
import { checkAddress, type SecurityOptions, securityOf } from './tcp-options.ts';

export interface Dialer {
  readonly network: Requester;
  readonly credentials: CredentialMonitor;
  /** Whether the security options allow an address that a member has reported. */
  mayDial(address: string): boolean;
}

export const requesterOf = (requester: PortRequester): Requester => ({
  request: (to, body, signal, onProgress) =>
    requester.request(to, body, signal, onProgress).catch(({ code, message }: PortError) => {
      throw new RequestFailed(code === 'lost' || code === 'unauthorized' ? code : 'unreachable', message);
    }),
  fork: () => requesterOf(requester.fork()),
  close: async () => requester.close(),
});

/** Validates the security options. It opens nothing before the first request. */
export function dialerOf(options: SecurityOptions, log: Log): Dialer {
  const security = securityOf(options);
  const requester = new PortRequester(security, null);
  const apply = (credentials: object): void => requester.setCredentials(credentials as Credentials);
  return {
    network: requesterOf(requester),
    credentials: new CredentialMonitor({ owner: 'this client', role: 'client', tls: options.tls, log, apply }),
    mayDial(address) {
      try {
        checkAddress('members', address, security, options);
        return true;
      } catch {
        return false;
      }
    },
  };
}
