/**
 * TLS 1.3 with pre-shared keys (RFC 8446 §2.2), which authenticates both sides without certificates. Every holder of a
 * secret is equally trusted. See https://nodejs.org/api/tls.html#pre-shared-keys.
 *
 * The dialing side offers its first secret, and the listening side accepts any of its secrets. A secret can therefore
 * be rotated with three rolling restarts: `[old, new]`, `[new, old]`, `[new]`.
 */
import { constants, hkdfSync } from 'node:crypto';
import { type ConnectionOptions, createSecureContext, type TlsOptions as NodeTls, type TLSSocket } from 'node:tls';
import type { TlsPolicy } from './tls.ts';

/** OpenSSL ties a key from `pskCallback` to SHA-256. */
const SUITE = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const;

const derive = (secret: string, purpose: string, bytes: number): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, '', `dsys tls-psk 1 ${purpose}`, bytes));

/** The identity travels in plaintext, so it is derived from the secret and does not reveal it. */
const keyOf = (secret: string): { readonly identity: string; readonly psk: Buffer } => ({
  identity: derive(secret, 'identity', 16).toString('hex'),
  psk: derive(secret, 'key', 32),
});

export class SecretTls implements TlsPolicy {
  readonly usesCertificates = false;
  readonly isMutual = false;
  readonly chain: readonly never[] = [];
  readonly #keys: readonly ReturnType<typeof keyOf>[];
  private readonly context = createSecureContext(SUITE);
  private readonly used = new WeakMap<TLSSocket, number>();

  constructor(secrets: readonly string[]) {
    this.#keys = secrets.map(keyOf);
  }

  /** Returns the position of the secret with which an incoming connection completed its handshake. */
  secretOf(socket: TLSSocket): number | undefined {
    return this.used.get(socket);
  }

  replace(): void {
    throw new TypeError('cannot set credentials: the transport uses a shared secret');
  }

  /** The server has no certificate, so a handshake without a known key fails. */
  serverOptions(): NodeTls {
    const pskCallback = (socket: TLSSocket, identity: string): Buffer | null => {
      const index = this.#keys.findIndex((key) => key.identity === identity);
      if (index >= 0) this.used.set(socket, index);
      return this.#keys[index]?.psk ?? null;
    };
    return { ...SUITE, pskCallback, secureOptions: constants.SSL_OP_NO_TICKET };
  }

  clientOptions(): ConnectionOptions {
    return {
      secureContext: this.context,
      pskCallback: () => this.#keys[0]!,
      rejectUnauthorized: true,
      // Node.js skips this check after a handshake with the key. It runs only for a server that ignored the key and sent
      // a certificate, which must be rejected even if a public CA signed it.
      checkServerIdentity: () => new Error('the remote side does not have the shared secret'),
      servername: '',
    };
  }
}
