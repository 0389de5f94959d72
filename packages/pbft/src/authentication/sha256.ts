/**
 * One-shot SHA-256. Uses `node:crypto`, which is pure and ten times faster, and falls back to `@noble/hashes` in other
 * runtimes.
 */
import { builtinModule } from '@dsys/codec';
import { sha256 as sha256OfNoble } from '@noble/hashes/sha2.js';

interface Crypto {
  hash?(algorithm: 'sha256', bytes: Uint8Array, encoding: 'hex'): string;
  hash?(algorithm: 'sha256', bytes: Uint8Array, encoding: 'buffer'): Uint8Array;
}

const crypto = /* @__PURE__ */ builtinModule<Crypto>('node:crypto');

/** Returns the 32-byte digest. */
export const sha256Bytes = (bytes: Uint8Array): Uint8Array =>
  crypto?.hash?.('sha256', bytes, 'buffer') ?? sha256OfNoble(bytes);

/** Returns the digest in hexadecimal. */
export const sha256Text = (bytes: Uint8Array): string =>
  crypto?.hash?.('sha256', bytes, 'hex') ?? sha256OfNoble(bytes).toHex();
