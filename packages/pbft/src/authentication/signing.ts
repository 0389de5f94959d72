/**
 * Finds and fills in the signatures in a frame. Used by the authenticator, which holds the keys and sits between the
 * core and the network.
 *
 *     core ─► encode ─► signFrame: replace this replica's placeholder signatures ─► network
 *     network ─► signaturesIn: all signatures in the frame ─► all valid? ─► decode ─► core
 *
 * A core stores its own statements unsigned. They are signed whenever they are sent, including inside certificates.
 * Ed25519 is deterministic, so the signature is the same each time.
 */
import { DecodeError, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { hexToBytes } from '@noble/hashes/utils.js';
import { continuesBundle } from '../bundles/bundle.ts';
import { type Cluster, mustBeCluster, primaryOf } from '../cluster.ts';
import { decodeMessage, encodeMessage, messageIn } from '../codec/messages.ts';
import {
  type Certificate,
  type Checkpoint,
  isReconfiguration,
  isSigned,
  type NewView,
  type PbftMessage,
  type Request,
  type Signature,
  type StableCheckpoint,
  UNSIGNED,
  type ViewChange,
  type Vote,
  type Vouch,
} from '../message.ts';
import { consentsIn, isUpgrade, versionIn } from '../reconfiguration/format-upgrade.ts';
import { approvedChangeIn } from '../reconfiguration/request.ts';
import type { Transition } from '../reconfiguration/types.ts';
import { vouchedIn } from './certificates.ts';
import { requestDigest } from './digest.ts';
import {
  approvalText,
  bundleText,
  checkpointText,
  consentText,
  finalCheckpointText,
  newViewText,
  requestText,
  suspicionText,
  viewChangeText,
  voteText,
  vouchText,
} from './statement.ts';

/** A signature to verify, with its claimed signer and payload. */
export interface SignedPayload {
  /**
   * The claimed signer. A replica's public key comes from the cluster configuration; the caller must look up a client's
   * key.
   */
  readonly signer:
    | { readonly type: 'replica'; readonly id: NodeId; readonly publicKey: string }
    | { readonly type: 'client'; readonly client: string };
  /** The signed bytes. */
  readonly text: Uint8Array;
  /** The Ed25519 signature. */
  readonly signature: Uint8Array;
}

/** Signs a payload as the given replica. Returns null if that replica's key is not available. */
export type Sign = (text: Uint8Array, replica: NodeId) => Uint8Array | null;

/**
 * Returns all signatures in a frame. Deliver the frame to the core only if every one of them is valid.
 *
 * @param cluster - The core's current configuration. A frame of an earlier epoch needs no verification, because the
 * core takes nothing from it.
 * @throws `DecodeError` if the frame is malformed, belongs to a later epoch, or names a replica that is not in the cluster.
 */
export function signaturesIn(cluster: Cluster, frame: Uint8Array): readonly SignedPayload[] {
  mustBeCluster(cluster);
  const payloads: SignedPayload[] = [];
  const message = decodeMessage(cluster, frame);
  const { epoch = 0 } = message;
  if (epoch > cluster.epoch) throw invalid('epoch', `at most ${cluster.epoch}`, `${epoch}`);
  withSignatures(cluster, message, collectInto(payloads));
  return payloads;
}

/** Returns the clients' signatures, or the approvals of a reconfiguration. Throws `DecodeError` if these are too few. */
export function signaturesOfRequests(cluster: Cluster, requests: readonly Request[]): readonly SignedPayload[] {
  const payloads: SignedPayload[] = [];
  new Visitor(cluster, collectInto(payloads)).message({ type: 'requests', requests });
  return payloads;
}

const collectInto =
  (payloads: SignedPayload[]): Visit =>
  (signer, text, signature) => {
    payloads.push({ signer, text: text(), signature });
    return signature;
  };

/**
 * Returns the frame with its placeholder signatures filled in, as far as `sign` has the keys. The input is not
 * modified.
 */
export function signFrame(cluster: Cluster, frame: Uint8Array, sign: Sign): Uint8Array {
  mustBeCluster(cluster);
  if (typeof sign !== 'function') throw wrongType('sign', 'a function', sign);
  let signedCount = 0;
  const message = withSignatures(cluster, messageIn(cluster, frame), (signer, text, signature) => {
    if (signer.type === 'client' || isSigned(signature)) return signature;
    const own = sign(text(), signer.id);
    if (own !== null) signedCount++;
    return own ?? signature;
  });
  return signedCount === 0 ? frame : encodeMessage(cluster, message);
}

/** Returns the signature that replaces the visited one. */
type Visit = (signer: SignedPayload['signer'], text: () => Uint8Array, signature: Uint8Array) => Uint8Array;

/**
 * Maps the signatures of a message. It must visit every signature that the core relies on, because any other is never
 * verified.
 */
function withSignatures(cluster: Cluster, message: PbftMessage, visit: Visit): PbftMessage {
  if ((message.epoch ?? 0) !== cluster.epoch) return message;
  if (message.type === 'prepare' || message.type === 'commit') {
    const { type, vote: it } = message;
    const signature = visit(signerOf(cluster, it.replica), () => voteText(cluster, type, it, it.replica), it.signature);
    return signature === it.signature ? message : { ...message, vote: { ...it, signature } };
  }
  return new Visitor(cluster, visit).message(message);
}

/** Visits the signatures in each part of a message. */
class Visitor {
  private readonly cluster: Cluster;
  private readonly visit: Visit;

  constructor(cluster: Cluster, visit: Visit) {
    this.cluster = cluster;
    this.visit = visit;
  }

  message(message: PbftMessage): PbftMessage {
    switch (message.type) {
      case 'requests':
        this.requests(message.requests);
        return message;
      case 'prePrepare': {
        this.requests(message.batch);
        const vote = this.proposal(message.vote);
        return vote === message.vote ? message : { ...message, vote };
      }
      case 'vouchedPrePrepare':
        return { ...message, vote: this.proposal(message.vote), vouches: this.vouched(message.batch, message.vouches) };
      case 'vouch':
        return { ...message, vouches: this.vouched(message.requests, message.vouches) };
      case 'suspect':
        return { ...message, suspicions: message.suspicions.map((it) => this.statement(it, suspicionText)) };
      case 'checkpoint': {
        const { checkpoint: it } = message;
        const signature = this.as(it.replica, () => checkpointText(this.cluster, it, it.replica), it.signature);
        return signature === it.signature ? message : { ...message, checkpoint: { ...it, signature } };
      }
      case 'finalCheckpoint': {
        const text = (cluster: Cluster, it: Checkpoint) => finalCheckpointText(cluster, it, message.change, it.replica);
        return { ...message, checkpoint: this.statement(message.checkpoint, text) };
      }
      case 'transition': {
        const { checkpoint, change, signatures } = message.transition;
        this.verifyOnly(signatures, (replica) => finalCheckpointText(this.cluster, checkpoint, change, replica));
        return message;
      }
      case 'viewChange':
        return { ...message, viewChange: this.viewChange(message.viewChange) };
      case 'newView':
        return { ...message, newView: this.newView(message.newView) };
      case 'decided':
        // The certificate covers the batch's digest, and its honest signers have verified the clients' signatures.
        return { ...message, certificate: this.committed(message.certificate) };
      case 'stable':
        return { ...message, stable: this.stable(message.stable) };
      default: // Status and fetch messages are unsigned. Fetched data is accepted only if it matches a signed digest.
        return message;
    }
  }

  private as(replica: number, text: () => Uint8Array, signature: Uint8Array): Uint8Array {
    return this.visit(signerOf(this.cluster, replica), text, signature);
  }

  /** Visits client signatures. They are only verified, never replaced. */
  private requests(batch: readonly Request[]): void {
    const { cluster } = this;
    let previous: Request | undefined;
    for (const request of batch) {
      const { client, bundle, signature } = request;
      const text = () => (bundle === undefined ? requestText(cluster, request) : bundleText(cluster, client, bundle));
      if (isUpgrade(request)) {
        this.consents(request);
      } else if (isReconfiguration(request)) {
        this.approvals(request);
      }
      // A request outside its bundle counts as unsigned. Throwing would stop a primary that proposes it for its vouches.
      else if (bundle?.includes(requestDigest(cluster, request)) === false) {
        this.visit({ type: 'client', client }, text, UNSIGNED);
      } else if (!continuesBundle(previous, request)) {
        this.visit({ type: 'client', client }, text, signature);
      }
      previous = request;
    }
  }

  private approvals(request: Request): void {
    const approved = approvedChangeIn(this.cluster, request);
    if (approved === null) throw invalid('reconfiguration', 'a change that a quorum of this epoch approves', 'another');
    this.verifyOnly(approved.signatures, (replica) => approvalText(this.cluster, approved.change, replica));
  }

  private consents(request: Request): void {
    const consents = consentsIn(this.cluster, request);
    if (consents === null) throw invalid('upgrade', 'the consent of every replica of this epoch', 'another');
    for (const [replica, signature] of consents.entries()) {
      this.as(replica, () => consentText(this.cluster, versionIn(request.operation), replica), signature);
    }
  }

  private verifyOnly(signatures: Transition['signatures'], text: (replica: number) => Uint8Array): void {
    for (const { replica, signature } of signatures) this.as(replica, () => text(replica), hexToBytes(signature));
  }

  private proposal(it: Vote): Vote {
    return this.statement(it, (cluster) => voteText(cluster, 'prePrepare', it, it.replica));
  }

  /** Visits the vouches, and the client signatures that they do not replace. */
  private vouched(requests: readonly Request[], vouches: readonly Vouch[]): readonly Vouch[] {
    const vouched = vouchedIn(this.cluster, vouches);
    this.requests(requests.filter((request) => !vouched.has(requestDigest(this.cluster, request))));
    return vouches.map((it) => this.statement(it, vouchText));
  }

  private statement<T extends Signature>(it: T, text: (cluster: Cluster, it: T) => Uint8Array): T {
    const signature = this.as(it.replica, () => text(this.cluster, it), it.signature);
    return signature === it.signature ? it : { ...it, signature };
  }

  private signed(signatures: readonly Signature[], text: (replica: number) => Uint8Array): readonly Signature[] {
    return signatures.map(({ replica, signature }) => {
      return { replica, signature: this.as(replica, () => text(replica), signature) };
    });
  }

  private stable(it: StableCheckpoint): StableCheckpoint {
    return { ...it, signatures: this.signed(it.signatures, (replica) => checkpointText(this.cluster, it, replica)) };
  }

  private prepared(it: Certificate): Certificate {
    const primary = primaryOf(this.cluster, it.view);
    const text = (replica: number) =>
      voteText(this.cluster, replica === primary ? 'prePrepare' : 'prepare', it, replica);
    return { ...it, signatures: this.signed(it.signatures, text) };
  }

  private committed(it: Certificate): Certificate {
    return {
      ...it,
      signatures: this.signed(it.signatures, (replica) => voteText(this.cluster, 'commit', it, replica)),
    };
  }

  private viewChange(it: ViewChange): ViewChange {
    return {
      ...it,
      stable: it.stable && this.stable(it.stable),
      prepared: it.prepared.map((each) => this.prepared(each)),
      signature: this.as(it.replica, () => viewChangeText(this.cluster, it), it.signature),
    };
  }

  private newView(it: NewView): NewView {
    const { cluster } = this;
    const { view } = it;
    const primary = primaryOf(cluster, view);
    return {
      view,
      viewChanges: it.viewChanges.map((each) => this.viewChange(each)),
      proposals: it.proposals.map(({ sequence, digest, signature }) => {
        const text = () => voteText(cluster, 'prePrepare', { view, sequence, digest }, primary);
        return { sequence, digest, signature: this.as(primary, text, signature) };
      }),
      signature: this.as(primary, () => newViewText(cluster, it, primary), it.signature),
    };
  }
}

function signerOf(cluster: Cluster, replica: number): SignedPayload['signer'] {
  const signer = cluster.replicas[replica];
  if (signer === undefined) throw invalid('replica', `below ${cluster.ids.length}`, `${replica}`);
  return { type: 'replica', id: signer.id, publicKey: signer.publicKey };
}

const invalid = (field: string, expected: string, found: string): DecodeError =>
  new DecodeError('decode-invalid-value', { offset: 0, field, expected, found });
