/**
 * Signatures without mathematics: a checksum of signer and text. Nobody can forge one, since nothing but `guardOf` makes any, and only
 * with the keys that it is given.
 */
import { isDecodeError } from '@dsys/codec';
import type { WorldGuard } from '@dsys/sim';
import { messageIn } from '../src/codec/messages.js';
import {
  type Cluster,
  encodeRequest,
  type Request,
  requestText,
  type SignedPayload,
  signaturesIn,
  signFrame,
} from '../src/index.js';
import { Lately, placeOf } from '../src/object-cache.js';

/** Two words that depend on each byte of signer and text. The text is taken four bytes at a time: each message is signed and checked. */
function wordsOf(signer: string, text: Uint8Array): readonly [number, number] {
  let a = 0x811c9dc5;
  let b = text.length;
  for (let i = 0; i < signer.length; i++) a = Math.imul(a ^ signer.charCodeAt(i), 0x01000193);
  for (let i = 0; i < text.length; i += 4) {
    let word = text[i]!;
    // A place behind the end would be read as 0 too, and takes much longer.
    if (i + 3 < text.length) word |= (text[i + 1]! << 8) | (text[i + 2]! << 16) | (text[i + 3]! << 24);
    else for (let k = 1; i + k < text.length; k++) word |= text[i + k]! << (8 * k);
    a = Math.imul(a ^ word, 0x01000193);
    a ^= a >>> 15;
    b = Math.imul(b + word, 0x9e3779b1) ^ (b >>> 15);
  }
  return [a, b];
}

/** The signature of this signer under this text. */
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

/** Whether the claim is true. */
export function isTrue({ signer, text, signature }: SignedPayload): boolean {
  const [a, b] = wordsOf(signer.type === 'client' ? clientKey(signer.client) : signer.id, text);
  if (wordAt(signature, 0) !== a >>> 0 || wordAt(signature, 4) !== b >>> 0 || signature[8] !== 1) return false;
  for (let i = 9; i < 64; i++) if (signature[i] !== 0) return false;
  return true;
}

const wordAt = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;

const clientKey = (client: string): string => `client ${client}`;

/** A request that its client has signed. */
export function signRequest(cluster: Cluster, request: Omit<Request, 'signature'>): Request {
  const { client, timestamp, operation } = request;
  return { client, timestamp, operation, signature: symbolic(clientKey(client), requestText(cluster, request)) };
}

/** The same as a node is asked it. */
export const askedAs = (cluster: Cluster, request: Omit<Request, 'signature'>): Uint8Array =>
  encodeRequest(signRequest(cluster, request));

interface Sealed {
  readonly bytes: Uint8Array;
  readonly sealed: Uint8Array;
  readonly keys: readonly string[];
}

/** Receivers of one broadcast share its bytes, and so do forks: each frame is sealed once, and looked at once. */
let latest: Sealed | null = null;
/** View changes and new views are said again and again, in the same bytes. */
const LARGE = /* @__PURE__ */ new WeakMap<Uint8Array, Sealed>();
const OPENED = /* @__PURE__ */ new Lately<Uint8Array, boolean>();

const LARGE_BYTES = 1_000;

/** A liar may name replicas that don't exist: nobody can sign for them, and it is sent as it is. */
function sign(cluster: Cluster, bytes: Uint8Array, keys: readonly string[]): Uint8Array {
  let made = 0;
  try {
    const sealed = signFrame(cluster, bytes, (text, replica) => {
      if (!keys.includes(replica)) return null;
      made++;
      return symbolic(replica, text);
    });
    // A PREPARE or COMMIT has one signature alone: where it was made here, nobody need look whether it is valid.
    const { type } = messageIn(cluster, sealed);
    if (made === 1 && (type === 'prepare' || type === 'commit')) OPENED.set(placeOf(sealed), sealed, true);
    return sealed;
  } catch (error) {
    if (isDecodeError(error)) return bytes;
    throw error;
  }
}

/** The guard of a node that has these replicas' keys: its own, and where it lies those of all liars. */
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
