import { outOfRange } from '@dsys/codec';
import type { PemCredentials } from '../../credentials.ts';
import { builtin } from '../node-modules.ts';

/**
 * Loads the result of `checkCredentials`.
 *
 * @throws RangeError if a PEM block is corrupted, the key belongs to another certificate, or the passphrase is wrong.
 */
export function secureContextOf(credentials: PemCredentials & { minVersion?: 'TLSv1.3' }): { context: unknown } {
  const { createSecureContext } = builtin('node:tls');
  try {
    return createSecureContext(credentials);
  } catch (cause) {
    const { reason, message } = cause as { readonly reason?: string; readonly message: string };
    if (credentials.cert?.includes('CERTIFICATE-----') === false) {
      throw outOfRange('tls.cert', 'a certificate', 'a key or a signing request');
    }
    const expected = 'a certificate with its own key, and the passphrase if the key is encrypted';
    throw Object.assign(outOfRange('tls', expected, reason ?? message), { cause });
  }
}
