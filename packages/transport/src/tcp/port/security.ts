import { SecretTls } from '../secret-tls.ts';
import { type Credentials, type TlsPolicy, TlsSide } from '../tls.ts';

/** How the connections of a port are authenticated and encrypted. `null` is plaintext. */
export type Security =
  | {
      /** The secrets of this side. It dials with the first. */
      readonly secrets: readonly string[];
      /** Secrets that are accepted for requests, but not for the peer transport. */
      readonly clientSecrets: readonly string[];
    }
  | { readonly certificates: Credentials }
  /** Pinned certificates. A port uses `requestPolicy` for requests and streams. */
  | { readonly policy: TlsPolicy; readonly requestPolicy?: TlsPolicy }
  | null;

/** @param self - The name that the certificate must have, or null for a client. */
export function policyOf(security: Security, self: string | null): TlsPolicy | null {
  if (security === null) return null;
  if ('policy' in security) return security.policy;
  if ('secrets' in security) return new SecretTls(security.secrets);
  return new TlsSide(self, { ...security.certificates, mutual: true });
}

/** Returns the policy for a port's requests, if it differs from that for its peers. */
export function requestPolicyOf(security: Security): TlsPolicy | undefined {
  if (security === null || 'certificates' in security) return undefined;
  return 'policy' in security
    ? security.requestPolicy
    : new SecretTls([...security.secrets, ...security.clientSecrets]);
}
