/**
 * Checks that run before every verifier, because libraries disagree about these signatures. With a key of prime order,
 * the neutral point is the only R of small order that can satisfy the verification equation. Its signer has used the
 * nonce 0. Verifiers differ on that (Node.js 20 accepts it, and 26 rejects it), and replicas must agree in any runtime.
 */

/** Size of an Ed25519 signature, in bytes. */
export const SIGNATURE_BYTES = 64;

/** The order L of the base point, and the field prime 2^255 − 19, both big-endian. */
const ORDER = /* @__PURE__ */ Uint8Array.fromHex('1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed');
const PRIME = /* @__PURE__ */ ORDER.map((_, i) => (i === 0 ? 0x7f : i === 31 ? 0xed : 0xff));
const TWO = /* @__PURE__ */ ORDER.map((_, i) => (i === 31 ? 2 : 0));

/** Whether S is below L, and R's y-coordinate is canonical and is neither 0 nor 1, which have small order. */
export function isWellFormed(signature: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES) return false;
  // The top bit of R is the sign of its x-coordinate.
  return (
    isBelow(signature, 63, 0xff, ORDER) && isBelow(signature, 31, 0x7f, PRIME) && !isBelow(signature, 31, 0x7f, TWO)
  );
}

/** Compares the little-endian number whose highest byte is `bytes[top] & mask` with `bound`. */
function isBelow(bytes: Uint8Array, top: number, mask: number, bound: Uint8Array): boolean {
  for (let i = 0; i < bound.length; i++) {
    const byte = i === 0 ? bytes[top]! & mask : bytes[top - i]!;
    if (byte !== bound[i]) return byte < bound[i]!;
  }
  return false;
}
