import { X509Certificate } from 'node:crypto';
import type { PemCredentials } from '@dsys/transport';

/**
 * Returns the name of the CA that signed the certificate. When it changes, the client moves its calls to new
 * connections. The servers will cut the old ones once they drop the old CA, and a write on them would have an unknown
 * outcome.
 */
export const issuerOf = ({ cert }: PemCredentials): string | undefined => cert && new X509Certificate(cert).issuer;
