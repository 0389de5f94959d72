/**
 * Mutual TLS 1.3 without a certificate authority: each side pins the other's public key to an ID.
 *
 * Guarantee: a connection has an ID only if the other side holds the private key that is pinned to that ID. The
 * handshake proves possession of the certificate's key, and the pin alone selects the ID. Names and issuers are ignored,
 * because the holder chooses them. For the same reason, a pinned certificate is never listed as `ca`: its holder could
 * then issue a certificate for any other ID.
 */
import { X509Certificate } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import { outOfRange } from '@dsys/codec';
import { checkCredentials } from '../credentials.ts';
import { secureContextOf } from '../driver/certificates/secure-context.ts';
import { type Validity, validityOf } from '../driver/certificates/validity.ts';
import type { NodeId } from '../transport.ts';
import { clientOptionsOf, type PeerCertificate, serverOptionsOf, type TlsPolicy } from './tls.ts';

/** Returns the ID to which an Ed25519 public key, in hexadecimal, is pinned. */
export type Pins = (publicKey: string) => NodeId | undefined;

interface Pair {
  readonly cert: string | Uint8Array;
  readonly key: string | Uint8Array;
}

interface Loaded {
  readonly pem: { readonly cert: string; readonly key: string };
  readonly context: SecureContext;
  readonly publicKey: string | null;
  readonly validity: Validity;
}

/** This side's certificate. It can be renewed, but its key stays the same. */
export class PinnedCertificate {
  #loaded: Loaded;

  constructor(pair: Pair) {
    this.#loaded = load(pair);
  }

  /** Replaces the certificate in all policies, or throws and changes nothing. */
  replace(pair: Pair): void {
    const loaded = load(pair);
    if (loaded.publicKey !== this.#loaded.publicKey) {
      throw outOfRange('tls.cert', `a certificate for the pinned key ${this.#loaded.publicKey}`, loaded.publicKey);
    }
    this.#loaded = loaded;
  }

  /** Returns a policy that presents this certificate, and accepts these pins. */
  policy(pins: Pins): TlsPolicy {
    const current = (): Loaded => this.#loaded;
    return {
      usesCertificates: true,
      isMutual: true,
      get chain() {
        return [current().validity];
      },
      replace: (pair) => this.replace(pair),
      serverOptions: () => serverOptionsOf(current().pem, true),
      clientOptions: () => ({ ...clientOptionsOf(current().context), rejectUnauthorized: false }),
      identify: (certificate) => identify(certificate, pins),
    };
  }
}

function identify(certificate: X509Certificate, pins: Pins): PeerCertificate {
  const publicKey = publicKeyOf(certificate);
  const validity = validityOf(certificate);
  return {
    validity,
    // A getter, because a key can be retired between the TLS handshake and the hello.
    get names() {
      const id = publicKey !== null && Date.now() <= validity.to ? pins(publicKey) : undefined;
      return id === undefined ? [] : [id];
    },
  };
}

function publicKeyOf({ publicKey }: X509Certificate): string | null {
  if (publicKey.asymmetricKeyType !== 'ed25519') return null;
  return Buffer.from(publicKey.export({ format: 'jwk' }).x!, 'base64url').toString('hex');
}

function load(pair: Pair): Loaded {
  const { cert, key } = checkCredentials(pair, ['cert']);
  const pem = { cert: cert!, key: key! };
  const context = secureContextOf({ ...pem, minVersion: 'TLSv1.3' });
  const certificate = new X509Certificate(pem.cert);
  const publicKey = publicKeyOf(certificate);
  if (publicKey === null) {
    throw outOfRange('tls.cert', 'a certificate for an Ed25519 key', certificate.publicKey.asymmetricKeyType);
  }

  const validity = validityOf(certificate);
  if (validity.to < Date.now()) {
    throw outOfRange('tls.cert', 'a certificate that has not expired (renew it)', `expired ${certificate.validTo}`);
  }
  return { pem, context, publicKey, validity };
}
