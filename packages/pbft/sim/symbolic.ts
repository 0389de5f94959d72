/**
 * Symbolic signatures: a checksum of signer and payload replaces cryptography. They cannot be forged in a simulation,
 * because only `guardOf` signs for replicas, and only with the keys that it is given.
 */
import { isDecodeError } from '@dsys/codec';
import type { WorldGuard } from '@dsys/sim';
import { ObjectCache, placeOf } from '../src/authentication/object-cache.ts';
import { type Bundled, decodeRequests, encodeBundle } from '../src/codec/bundles.ts';
import { messageIn } from '../src/codec/messages.ts';
import {
  type Cluster,
  encodeRequest,
  type Request,
  requestText,
  type SignedPayload,
  signaturesIn,
  signFrame,
} from '../src/index.ts';

/**
 * Hashes signer and payload to two 32-bit words. It reads four bytes at a time, because every message is signed and
 * verified.
 */
function wordsOf(signer: string, text: Uint8Array): readonly [number, number] {
  let a = 0x811c9dc5;
  let b = text.length;
  for (let i = 0; i < signer.length; i++) a = Math.imul(a ^ signer.charCodeAt(i), 0x01000193);
  for (let i = 0; i < text.length; i += 4) {
    let word = text[i]!;
    // An out-of-bounds read would also yield 0, but is much slower.
    if (i + 3 < text.length) word |= (text[i + 1]! << 8) | (text[i + 2]! << 16) | (text[i + 3]! << 24);
    else for (let k = 1; i + k < text.length; k++) word |= text[i + k]! << (8 * k);
    a = Math.imul(a ^ word, 0x01000193);
    a ^= a >>> 15;
    b = Math.imul(b + word, 0x9e3779b1) ^ (b >>> 15);
  }
  return [a, b];
}

/** Returns the symbolic signature of a payload. */
export function symbolic(signer: string, text: Uint8Array): Uint8Array {
  const [a, b] = wordsOf(signer, text);
  const signature = new Uint8Array(64);
  for (let i = 0; i < 4; i++) {
    signature[i] = a >>> (8 * i);
    signature[4 + i] = b >>> (8 * i);
  }
  signature[8] = 1; // Never 64 zeros.
  return signature;
}

/** Verifies a symbolic signature. */
export function isTrue({ signer, text, signature }: SignedPayload): boolean {
  const [a, b] = wordsOf(signer.type === 'client' ? clientKey(signer.client) : signer.id, text);
  if (wordAt(signature, 0) !== a >>> 0 || wordAt(signature, 4) !== b >>> 0 || signature[8] !== 1) return false;
  for (let i = 9; i < 64; i++) if (signature[i] !== 0) return false;
  return true;
}

const wordAt = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;

const clientKey = (client: string): string => `client ${client}`;

/** Returns a client's signature of a payload. */
export const signAs = (client: string, text: Uint8Array): Uint8Array => symbolic(clientKey(client), text);

/** A request that its client has signed. */
export function signRequest(cluster: Cluster, request: Omit<Request, 'signature'>): Request {
  const { client, timestamp, operation } = request;
  return { client, timestamp, operation, signature: signAs(client, requestText(cluster, request)) };
}

/** Returns a signed and encoded request. */
export const askedAs = (cluster: Cluster, request: Omit<Request, 'signature'>): Uint8Array =>
  encodeRequest(signRequest(cluster, request));

/** Returns a signed and encoded bundle. */
export const bundledAs = (cluster: Cluster, client: string, requests: readonly Bundled[]): Uint8Array =>
  encodeBundle(cluster, client, requests, (text) => signAs(client, text));

/** Returns requests that their client has signed together. */
export const signBundle = (cluster: Cluster, client: string, requests: readonly Bundled[]): readonly Request[] =>
  decodeRequests(cluster, bundledAs(cluster, client, requests));

interface Sealed {
  readonly bytes: Uint8Array;
  readonly sealed: Uint8Array;
  readonly keys: readonly string[];
}

/** Receivers of a broadcast and forks share the same bytes, so each frame is signed and verified only once. */
let latest: Sealed | null = null;
/** VIEW-CHANGE and NEW-VIEW messages are retransmitted with the same bytes. */
const LARGE = /* @__PURE__ */ new WeakMap<Uint8Array, Sealed>();
const OPENED = /* @__PURE__ */ new ObjectCache<Uint8Array, boolean>();

const LARGE_BYTES = 1_000;

/** Signs a frame. If a Byzantine replica names a nonexistent replica, the frame is sent unchanged. */
function sign(cluster: Cluster, bytes: Uint8Array, keys: readonly string[]): Uint8Array {
  let made = 0;
  try {
    const sealed = signFrame(cluster, bytes, (text, replica) => {
      if (!keys.includes(replica)) return null;
      made++;
      return symbolic(replica, text);
    });
    // A PREPARE or COMMIT has a single signature. If it was made here, it needs no verification.
    const { type } = messageIn(cluster, sealed);
    if (made === 1 && (type === 'prepare' || type === 'commit')) OPENED.set(placeOf(sealed), sealed, true);
    return sealed;
  } catch (error) {
    if (isDecodeError(error)) return bytes;
    throw error;
  }
}

/**
 * Returns the authenticator of a node that holds these replicas' keys. A Byzantine node holds the keys of all Byzantine
 * replicas.
 */
export const guardOf = (cluster: Cluster, keys: readonly string[]): WorldGuard => ({
  seal(_to, bytes) {
    if (latest?.bytes === bytes && latest.keys === keys) return latest.sealed;
    const isLarge = bytes.length > LARGE_BYTES;
    const known = isLarge ? LARGE.get(bytes) : undefined;
    latest = known?.keys === keys ? known : { bytes, sealed: sign(cluster, bytes, keys), keys };
    if (isLarge) LARGE.set(bytes, latest);
    return latest.sealed;
  },
  open(_from, frame) {
    const place = placeOf(frame);
    let isOpened = OPENED.get(place, frame);
    if (isOpened === undefined) {
      isOpened = signaturesIn(cluster, frame).every(isTrue);
      OPENED.set(place, frame, isOpened);
    }
    return isOpened ? frame : null;
  },
});
