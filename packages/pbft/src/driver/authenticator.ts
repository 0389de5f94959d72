/**
 * Signs and verifies frames between the network and the core, which holds no keys:
 *
 *     core ──► frame with 64 zeros in place of each own signature ──► seal ──► signed ──► transport
 *     core ◄── the same frame, if all its signatures are valid ◄── open ◄── transport
 */
import type { FrameAuthenticator } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import { EMPTY_DIGEST } from '../authentication/digest.ts';
import { sha256Text } from '../authentication/sha256.ts';
import { signaturesIn, signFrame } from '../authentication/signing.ts';
import type { Cluster } from '../cluster.ts';
import { decodeMessage, encodeMessage } from '../codec/messages.ts';
import type { SigningKey } from '../keys/index.ts';
import type { LateVotes } from './late-votes.ts';
import { Recent } from './recent.ts';
import type { SignatureCache } from './signature-cache.ts';

interface Parts {
  readonly cluster: Cluster;
  readonly id: NodeId;
  readonly key: SigningKey;
  readonly signatureCache: SignatureCache;
  /** Returns the sequence number of the stable checkpoint. */
  readonly lowWatermark: () => number;
  /** Without it, all votes are verified. */
  readonly lateVotes?: LateVotes;
}

/** Signs and verifies the frames of one replica. */
export class PbftAuthenticator implements FrameAuthenticator {
  private readonly cluster: Cluster;
  private readonly id: NodeId;
  private readonly key: SigningKey;
  private readonly signatureCache: SignatureCache;
  private readonly lateVotes: LateVotes | undefined;
  /** Replaces a late vote, because the driver would report a dropped frame as a fault. No replica has a slot 0. */
  private readonly noOp: Uint8Array;
  /** Caches signed frames, so that a broadcast is signed once. */
  private readonly sealed = new WeakMap<Uint8Array, Uint8Array>();
  /** Caches signatures, because a statement is sent again in retransmissions and certificates. */
  private readonly signed: Recent<Uint8Array>;

  constructor({ cluster, id, key, signatureCache, lowWatermark, lateVotes }: Parts) {
    this.cluster = cluster;
    this.id = id;
    this.key = key;
    this.signatureCache = signatureCache;
    this.lateVotes = lateVotes;
    this.signed = new Recent(lowWatermark);
    this.noOp = encodeMessage(cluster, { type: 'fetchBatch', sequence: 0, digest: EMPTY_DIGEST }).slice();
  }

  /**
   * Returns the frame, a no-op in place of a late vote, or null if any signature is invalid. Throws `DecodeError` if it
   * is not a message of this cluster.
   */
  open(_from: NodeId, frame: Uint8Array): Uint8Array | null | Promise<Uint8Array | null> {
    const message = decodeMessage(this.cluster, frame);
    if (this.lateVotes === undefined || (message.type !== 'prepare' && message.type !== 'commit')) {
      return this.verify(frame);
    }
    if ((message.epoch ?? 0) !== this.cluster.epoch) return this.verify(frame);
    return this.lateVotes.open(message.type, message.vote, () => this.verify(frame), this.noOp);
  }

  private verify(frame: Uint8Array): Uint8Array | null | Promise<Uint8Array | null> {
    const verdict = this.signatureCache.areValid(signaturesIn(this.cluster, frame));
    if (typeof verdict === 'boolean') return verdict ? frame : null;
    return verdict.then((isValid) => (isValid ? frame : null));
  }

  seal(_to: NodeId, bytes: Uint8Array): Uint8Array {
    let frame = this.sealed.get(bytes);
    if (frame === undefined) {
      frame = signFrame(this.cluster, bytes, (text, replica) => (replica === this.id ? this.sign(text) : null));
      this.sealed.set(bytes, frame);
    }
    return frame;
  }

  private sign(text: Uint8Array): Uint8Array {
    const name = sha256Text(text);
    let signature = this.signed.get(name, text);
    if (signature === undefined) {
      signature = this.key.sign(text);
      this.signed.set(name, text, signature);
    }
    return signature;
  }
}
