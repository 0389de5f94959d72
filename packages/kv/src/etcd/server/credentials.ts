/** The server's rules for its certificates, in addition to those of the shared monitor. */
import { outOfRange } from '@dsys/codec';
import type { Log } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import type { PemCredentials } from '@dsys/transport';
import { secureContextOf } from '@dsys/transport/port';
import { tlsOf } from './options.ts';

/** Returns the credentials for a port that does not authenticate its clients. */
export const withoutClientAuth = ({ ca: _ca, crl: _crl, ...own }: PemCredentials): PemCredentials => own;

export function monitorOf(
  tls: PemCredentials | undefined,
  log: Log,
  use: (credentials: PemCredentials) => void,
): shared.CredentialMonitor {
  if (tls !== undefined) secureContextOf(tls);
  return new shared.CredentialMonitor({
    owner: 'the etcd endpoint',
    role: 'server',
    tls,
    required: ['cert'],
    log,
    apply(_, given) {
      const next = tlsOf(given);
      // A port keeps requesting client certificates or not, as it started. Without `ca`, it would trust the public CAs.
      const [before, after] = [tls!, next].map(({ ca }) => (ca === undefined ? 'omitted' : 'set'));
      if (before !== after) throw outOfRange('tls.ca', `${before}, as it was when the server started`, after);
      use(next);
    },
  });
}
