/**
 * Keys of replicas and clients. A key is validated once, when it is loaded.
 *
 *     openssl genpkey -algorithm ed25519 ─► PEM ─► SigningKey.from ─► sign(message) ─► 64 bytes
 *                                                      └► publicKey ─► configuration ─► PublicKey.from ─► verify
 */
import { wrongType } from '@dsys/codec';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import type { Ed25519 } from './algorithm.js';
import { checkPoint, portableEd25519, publicKeyOf } from './ed25519.js';
import { nativeEd25519, PKCS8_HEAD, SPKI_HEAD } from './native.js';

/** Size of a public or private key, in bytes. */
const KEY_BYTES = 32;
/** Size of an Ed25519 signature, in bytes. */
export const SIGNATURE_BYTES = 64;

/** A key is malformed or is not a valid Ed25519 key. */
export class BadKey extends Error {
  override readonly name: string = 'BadKey';
  readonly code = 'bad-key';
}

/**
 * A validated Ed25519 public key.
 *
 * @example
 * ```ts
 * import { PublicKey } from '@dsys/pbft/keys';
 *
 * declare const hex: string;
 * declare const message: Uint8Array;
 * declare const signature: Uint8Array;
 * console.log(PublicKey.from(hex).verify(message, signature));
 * ```
 */
export class PublicKey {
  /** The 32 bytes of the key. Do not modify them. */
  readonly bytes: Uint8Array;
  private check: ReturnType<Ed25519['verifier']> | null = null;

  /**
   * Parses and validates a public key, which takes about a millisecond.
   *
   * @param key - 32 bytes, 64 hexadecimal digits, or PEM as written by `openssl pkey -pubout`.
   * @throws {@link BadKey} if the key is malformed or its point does not have prime order.
   */
  static from(key: Uint8Array | string): PublicKey {
    const bytes = bytesOf(key, { what: 'public key', label: 'PUBLIC KEY', head: SPKI_HEAD });
    const fault = checkPoint(bytes);
    if (fault !== null) throw new BadKey(`The public key ${bytesToHex(bytes)} ${fault}.`);
    return new PublicKey(bytes);
  }

  private constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  /** Returns whether `signature` is a valid signature of `message` under this key. */
  verify(message: Uint8Array, signature: Uint8Array): boolean {
    mustBeBytes('message', message);
    mustBeBytes('signature', signature);
    this.check ??= algorithm().verifier(this.bytes);
    return this.check(message, signature);
  }

  /** Returns the key as 64 hexadecimal digits. */
  toString(): string {
    return bytesToHex(this.bytes);
  }

  /** Returns the key as 64 hexadecimal digits, for JSON configuration files. */
  toJSON(): string {
    return this.toString();
  }
}

/**
 * An Ed25519 private key. The secret is never printed and cannot be read from the object.
 *
 * @example
 * ```ts
 * import { SigningKey } from '@dsys/pbft/keys';
 *
 * const key = SigningKey.from(crypto.getRandomValues(new Uint8Array(32)));
 * const message = new TextEncoder().encode('hello');
 * console.log(key.publicKey.verify(message, key.sign(message))); // → true
 * ```
 */
export class SigningKey {
  /** The matching public key. */
  readonly publicKey: PublicKey;
  readonly #sign: ReturnType<Ed25519['signer']>;

  /**
   * Parses a private key.
   *
   * @param key - The 32-byte seed, 64 hexadecimal digits, or PEM as written by `dsys pbft keys` and `openssl genpkey
   * -algorithm ed25519`.
   * @throws {@link BadKey} if the key is malformed. The message never contains the key.
   */
  static from(key: Uint8Array | string): SigningKey {
    return new SigningKey(bytesOf(key, { what: 'private key', label: 'PRIVATE KEY', head: PKCS8_HEAD }));
  }

  private constructor(seed: Uint8Array) {
    this.publicKey = PublicKey.from(publicKeyOf(seed));
    this.#sign = algorithm().signer(seed);
  }

  /** Returns the 64-byte signature of `message`. Signing is deterministic. */
  sign(message: Uint8Array): Uint8Array {
    mustBeBytes('message', message);
    return this.#sign(message);
  }
}

function mustBeBytes(option: string, value: Uint8Array): void {
  if (!(value instanceof Uint8Array)) throw wrongType(option, 'a Uint8Array', value);
}

let chosen: Ed25519 | null = null;

function algorithm(): Ed25519 {
  chosen ??= nativeEd25519() ?? portableEd25519;
  return chosen;
}

interface Form {
  readonly what: string;
  /** The PEM label, as in `-----BEGIN label-----`. */
  readonly label: string;
  /** The bytes before the key in its DER encoding. */
  readonly head: Uint8Array;
}

function bytesOf(key: Uint8Array | string, form: Form): Uint8Array {
  const { what, head } = form;
  if (key instanceof Uint8Array) {
    if (key.length === KEY_BYTES) return key.slice();
    throw new BadKey(`A ${what} must have ${KEY_BYTES} bytes, got ${key.length}.`);
  }
  if (typeof key !== 'string') throw wrongType('key', 'a Uint8Array or a string', key);
  if (/^[\da-f]{64}$/i.test(key.trim())) return hexToBytes(key.trim());
  const der = derOf(key, form.label);
  if (der?.length === head.length + KEY_BYTES && head.every((byte, i) => byte === der[i]))
    return der.slice(head.length);
  throw new BadKey(`The ${what} must be 64 hexadecimal digits or an Ed25519 ${what} in PEM format.`);
}

/** Returns the DER bytes in a PEM file, or null if it is malformed. */
function derOf(text: string, label: string): Uint8Array | null {
  const [, base64] =
    new RegExp(`^\\s*-----BEGIN ${label}-----([\\w+/=\\s]{1,200})-----END ${label}-----\\s*$`).exec(text) ?? [];
  if (base64 === undefined) return null;
  try {
    return Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
  } catch {
    return null;
  }
}
