/**
 * Ed25519 from `node:crypto`, which Deno and Bun also provide. These functions are pure, so they do not break
 * determinism.
 */
import { builtinModule, joinBytes } from '@dsys/codec';
import type { Ed25519 } from './algorithm.ts';
import { isWellFormed } from './signature.ts';

interface DerKey {
  readonly key: Uint8Array;
  readonly format: 'der';
  readonly type: 'spki' | 'pkcs8';
}

/** The part of `node:crypto` that is used here. */
interface Crypto {
  createPublicKey(key: DerKey): object;
  createPrivateKey(key: DerKey): object;
  sign(algorithm: null, message: Uint8Array, key: object): Uint8Array;
  verify(algorithm: null, message: Uint8Array, key: object, signature: Uint8Array): boolean;
}

/** DER prefixes of a public and of a private key (RFC 8410). The 32 key bytes follow. */
const SPKI_HEAD = /* @__PURE__ */ Uint8Array.fromHex('302a300506032b6570032100');
const PKCS8_HEAD = /* @__PURE__ */ Uint8Array.fromHex('302e020100300506032b657004220420');

/** Returns null if the runtime has no `node:crypto`, or if it was built without Ed25519. */
export function nativeEd25519(): Ed25519 | null {
  const crypto = builtinModule<Crypto>('node:crypto');
  if (crypto?.createPublicKey === undefined) return null;

  const native: Ed25519 = {
    signer(seed) {
      const key = crypto.createPrivateKey({ key: joinBytes([PKCS8_HEAD, seed]), format: 'der', type: 'pkcs8' });
      return (message) => new Uint8Array(crypto.sign(null, message, key));
    },
    verifier(publicKey) {
      const key = crypto.createPublicKey({ key: joinBytes([SPKI_HEAD, publicKey]), format: 'der', type: 'spki' });
      return (message, signature) => isWellFormed(signature) && crypto.verify(null, message, key, signature);
    },
  };

  try {
    native.signer(new Uint8Array(32))(new Uint8Array(0));
    return native;
  } catch {
    return null;
  }
}
