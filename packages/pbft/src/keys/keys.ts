/**
 * Keys of replicas and clients. A key is validated once, when it is loaded.
 *
 *     openssl genpkey -algorithm ed25519 ─► PEM ─► SigningKey.from ─► sign(message) ─► 64 bytes
 *                                                      └► publicKey ─► configuration ─► PublicKey.from ─► verify
 */
import { isUint8Array, wrongType } from '@dsys/codec';
import type { Ed25519 } from './algorithm.ts';
import { checkPoint, portableEd25519, publicKeyOf } from './ed25519.ts';
import { BadKey, parseKey } from './key-file.ts';
import { nativeEd25519 } from './native.ts';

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
   * @param key - 32 bytes, 64 hexadecimal digits, or PEM as written by `openssl pkey -pubout`. Text may be
   * passed as a string or as the bytes of a file.
   * @throws {@link BadKey} if the key is malformed or its point does not have prime order.
   */
  static from(key: Uint8Array | string): PublicKey {
    const bytes = parseKey(key, 'public');
    const fault = checkPoint(bytes);
    if (fault !== null) throw new BadKey(`The public key ${bytes.toHex()} ${fault}.`);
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
    return this.bytes.toHex();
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
   * -algorithm ed25519`. Text may be passed as a string or as the bytes of a file.
   * @throws {@link BadKey} if the key is malformed. The message never contains the key.
   */
  static from(key: Uint8Array | string): SigningKey {
    return new SigningKey(parseKey(key, 'private'));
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
  if (!isUint8Array(value)) throw wrongType(option, 'a Uint8Array', value);
}

let chosen: Ed25519 | null = null;

function algorithm(): Ed25519 {
  chosen ??= nativeEd25519() ?? portableEd25519;
  return chosen;
}
