/**
 * SHA-256 beside the disk's XXH64, which finds accidents: other bytes with the same XXH64 are easily made on purpose.
 * Where the sender may lie (PBFT §4.3), a snapshot is known by a digest that enough nodes have vouched for:
 *
 *     taken ─► startDigesting, continueDigest: the node reads its own snapshot ─► `digest` is agreed on ─► others fetch it by that
 *     receiveChunk(…, { digest: sha256 }) ─► every chunk is counted in ─► compared at the end
 *
 * The digest is that of all the bytes in one: `sha256sum` gives the same.
 */
import { sha256 as sha256OfNoble } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { SnapshotHead, SnapshotOutputs } from './snapshot-head.js';

/**
 * The digest of all bytes so far. It never changes: `update` gives another, so that a state that holds it can be
 * cloned.
 */
export interface Digest {
  /** The digest with these bytes added at the end. */
  update(bytes: Uint8Array): Digest;
  /** In hexadecimal, as `SnapshotHead.digest`. */
  hex(): string;
}

/** The digest of no bytes. */
export const sha256 = (): Digest =>
  crypto === undefined ? digestOf(sha256OfNoble.create()) : nativeDigestOf(crypto.createHash('sha256'));

const digestOf = (hash: ReturnType<typeof sha256OfNoble.create>): Digest => ({
  update: (bytes) => digestOf(hash.clone().update(bytes)),
  hex: () => bytesToHex(hash.clone().digest()),
});

interface NativeHash {
  update(bytes: Uint8Array): NativeHash;
  copy(): NativeHash;
  digest(encoding: 'hex'): string;
}

interface MaybeNode {
  readonly process?: {
    getBuiltinModule?(id: 'node:crypto'): { createHash(algorithm: 'sha256'): NativeHash } | undefined;
  };
}

/** Node's own is pure as well, and takes a tenth of the time. */
const crypto = /* @__PURE__ */ (() => (globalThis as MaybeNode).process?.getBuiltinModule?.('node:crypto'))();

const nativeDigestOf = (hash: NativeHash): Digest => ({
  update: (bytes) => nativeDigestOf(hash.copy().update(bytes)),
  hex: () => hash.copy().digest('hex'),
});

/** The protocol's state while it reads a snapshot of its own. */
export interface Digester<S extends SnapshotHead = SnapshotHead> {
  /** Plain data, replaced and never changed; `digest` belongs into a fingerprint as `hex()`. */
  digesting: { readonly point: S; readonly offset: number; readonly digest: Digest } | null;
}

/** Begins to read a snapshot that this node has taken, before any peer is told of it. */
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
 * A chunk was read. Gives the snapshot with its digest once the chunk was the last one. Where `digesting` is null and nothing is given, the
 * snapshot can't be read to its end, and another must be taken.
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
