/**
 * SHA-256 digests of snapshots. The storage's XXH64 checksum detects accidental corruption, but an attacker can forge
 * it. With Byzantine senders (PBFT §4.3), a snapshot is identified by a digest that a quorum has certified:
 *
 *     taken ─► startDigesting, continueDigest: the node hashes its snapshot ─► nodes agree on `digest` ─► others fetch it
 *     receiveChunk(…, { digest: sha256 }) ─► hashes every chunk ─► compares at the end
 *
 * The digest covers the concatenated bytes, so `sha256sum` prints the same value.
 */
import { builtinModule } from '@dsys/codec';
import { sha256 as sha256OfNoble } from '@noble/hashes/sha2.js';
import type { SnapshotHead, SnapshotOutputs } from './snapshot-head.ts';

/** An immutable incremental hash. `update` returns a new value, so a core that holds one can be cloned. */
export interface Digest {
  /** Returns the digest with these bytes appended. */
  update(bytes: Uint8Array): Digest;
  /** Returns the digest in hexadecimal, as in {@link SnapshotHead.digest}. */
  hex(): string;
}

/**
 * Starts a SHA-256 digest.
 *
 * @example
 * ```ts
 * import { sha256 } from '@dsys/core/snapshots';
 *
 * const hex = sha256().update(Uint8Array.of(1, 2)).update(Uint8Array.of(3)).hex();
 * ```
 */
export const sha256 = (): Digest =>
  crypto === undefined ? digestOf(sha256OfNoble.create()) : nativeDigestOf(crypto.createHash('sha256'));

/** Returns the SHA-256 of some bytes in hexadecimal. For short inputs, it is several times as fast as a {@link Digest}. */
export const sha256Hex = (bytes: Uint8Array): string => crypto?.hash?.('sha256', bytes) ?? sha256().update(bytes).hex();

const digestOf = (hash: ReturnType<typeof sha256OfNoble.create>): Digest => ({
  update: (bytes) => digestOf(hash.clone().update(bytes)),
  hex: () => hash.clone().digest().toHex(),
});

interface NativeHash {
  update(bytes: Uint8Array): NativeHash;
  copy(): NativeHash;
  digest(encoding: 'hex'): string;
}

interface NativeCrypto {
  createHash(algorithm: 'sha256'): NativeHash;
  hash?(algorithm: 'sha256', bytes: Uint8Array): string;
}

/** Node's native implementation is equally deterministic, and ten times as fast. */
const crypto = /* @__PURE__ */ builtinModule<NativeCrypto>('node:crypto');

const nativeDigestOf = (hash: NativeHash): Digest => ({
  update: (bytes) => nativeDigestOf(hash.copy().update(bytes)),
  hex: () => hash.copy().digest('hex'),
});

/** The state that a core needs in order to hash its own snapshot. */
export interface Digester<S extends SnapshotHead = SnapshotHead> {
  /** The hash in progress. It is replaced, never mutated. In a fingerprint, use `digest.hex()`. */
  digesting: { readonly point: S; readonly offset: number; readonly digest: Digest } | null;
}

/** Starts hashing a snapshot that this node has taken. Call it before announcing the snapshot to peers. */
export function startDigesting<S extends SnapshotHead>(
  digester: Digester<S>,
  point: S,
  digest: () => Digest,
  chunkBytes: number,
  out: SnapshotOutputs,
): void {
  digester.digesting = { point, offset: 0, digest: digest() };
  out.push({ type: 'readSnapshot', name: point.name, offset: 0, maxBytes: chunkBytes });
}

/**
 * Handles a `snapshotRead` input. After the last chunk, it returns the snapshot with its digest. If it returns null and
 * `digesting` is null, the snapshot is unreadable and the protocol must take another.
 */
export function continueDigest<S extends SnapshotHead>(
  digester: Digester<S>,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  chunkBytes: number,
  out: SnapshotOutputs,
): S | null {
  const { digesting } = digester;
  const { name, bytes, isLast } = read;
  if (digesting === null || digesting.point.name !== name || digesting.offset !== read.offset) return null;

  const { point } = digesting;
  digester.digesting = null;
  if (bytes === null || (bytes.length === 0 && !isLast)) return null;

  const offset = digesting.offset + bytes.length;
  const digest = digesting.digest.update(bytes);
  if (isLast) return offset === point.bytes ? { ...point, digest: digest.hex() } : null;

  digester.digesting = { point, offset, digest };
  out.push({ type: 'readSnapshot', name, offset, maxBytes: chunkBytes });
  return null;
}
