/**
 * Ed25519 (RFC 8032) with the same set of valid signatures in every runtime. Libraries differ in which crafted
 * signatures they accept, so some replicas could otherwise accept a certificate that others reject. Here, a signature
 * `(R, S)` is valid if
 *
 *     S < L,  R is not the neutral point,  and  R encodes  [S]B − [k]A,  where  k = SHA-512(R, A, message) mod L
 *
 * This is the cofactorless check that OpenSSL and BoringSSL use. The `verify` of `@noble/curves` multiplies both sides
 * by the cofactor and accepts more signatures, so only its point arithmetic is used. `checkPoint` ensures that keys
 * have prime order, because for other keys even this equation is ambiguous.
 *
 * `docs/decisions/0057-keys-and-clients-of-pbft.md` has the reasons.
 */
import { ed25519 } from '@noble/curves/ed25519.js';
import { sha512 } from '@noble/hashes/sha2.js';
import type { Ed25519 } from './algorithm.ts';
import { isWellFormed } from './signature.ts';

const { Point } = ed25519;
const { Fn } = Point;

/** A pure JavaScript implementation for runtimes without `node:crypto`. It is about ten times slower. */
export const portableEd25519: Ed25519 = {
  signer: (seed) => (message) => ed25519.sign(message, seed),
  verifier(publicKey) {
    const minusA = Point.fromBytes(publicKey).negate();
    return (message, signature) => {
      if (!isWellFormed(signature)) return false;
      const [encodedR, s] = [signature.subarray(0, 32), numberOf(signature.subarray(32))];
      const hash = sha512.create().update(encodedR).update(publicKey).update(message).digest();
      const k = numberOf(hash) % Fn.ORDER;
      const r = Point.BASE.multiplyUnsafe(s).add(minusA.multiplyUnsafe(k)).toBytes();
      return r.every((byte, i) => byte === encodedR[i]);
    };
  },
};

export const publicKeyOf = (seed: Uint8Array): Uint8Array => ed25519.getPublicKey(seed);

/**
 * Validates an encoded public key, and returns the problem or null. The point must be on the curve and have prime
 * order, because a small-order key has signatures that are valid for many messages.
 */
export function checkPoint(encoded: Uint8Array): string | null {
  let point: InstanceType<typeof Point>;
  try {
    point = Point.fromBytes(encoded);
  } catch {
    return 'is not a point on the curve';
  }
  if (point.isSmallOrder()) return 'is a point of small order';
  return point.isTorsionFree() ? null : 'is a point outside the prime-order subgroup';
}

/** Decodes a little-endian integer. */
function numberOf(bytes: Uint8Array): bigint {
  let number = 0n;
  for (let i = bytes.length - 1; i >= 0; i--) number = (number << 8n) | BigInt(bytes[i]!);
  return number;
}
