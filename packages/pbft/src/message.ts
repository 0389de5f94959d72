/**
 * The messages between replicas, and the statements in them. All are immutable.
 *
 * A replica is identified by its index in the cluster. The core holds no keys, so it writes 64 zeros in place of its
 * own signatures, and the authenticator fills them in when a message is sent.
 */
import { SIGNATURE_BYTES } from './codec/limits.ts';
import type { CheckedChange, Transition } from './reconfiguration/types.ts';

/** A client's operation, signed by the client. */
export interface Request {
  /** The client's name: its public key in hexadecimal, or a name that the replicas map to its key. */
  readonly client: string;
  /**
   * Identifies the request among those of its client, and increases with each request. At most one request is executed
   * per client and timestamp.
   */
  readonly timestamp: number;
  /** The bytes that are passed to the state machine. */
  readonly operation: Uint8Array;
  /** The client's signature of {@link requestText}, or of {@link bundleText} if the request has a `bundle`. */
  readonly signature: Uint8Array;
  /** The digests of the requests that the client has signed together, including this one. Format version 3. */
  readonly bundle?: readonly string[];
}

/** A replica's vote for a batch in one view and slot: a PRE-PREPARE, PREPARE or COMMIT (PBFT §4.2). */
export interface Vote {
  /** The view of the vote. */
  readonly view: number;
  /** The slot's sequence number. */
  readonly sequence: number;
  /** SHA-256 digest of the batch, in hexadecimal. */
  readonly digest: string;
  /** The voter's index in the cluster. */
  readonly replica: number;
  /** The voter's signature. */
  readonly signature: Uint8Array;
}

/** One replica's signature in a certificate. */
export interface Signature {
  /** The signer's index in the cluster. */
  readonly replica: number;
  /** The Ed25519 signature. */
  readonly signature: Uint8Array;
}

/**
 * A quorum of votes for one batch. A *prepared* certificate holds the primary's PRE-PREPARE and the backups' PREPAREs.
 * A *commit* certificate holds COMMITs.
 */
export interface Certificate {
  /** The view of the votes. */
  readonly view: number;
  /** The slot's sequence number. */
  readonly sequence: number;
  /** SHA-256 digest of the batch, in hexadecimal. */
  readonly digest: string;
  /** The signatures, in ascending replica order. */
  readonly signatures: readonly Signature[];
}

/** A replica's signed description of its snapshot after executing all slots up to `sequence` (PBFT §4.3). */
export interface Checkpoint {
  /** The last slot that the snapshot includes. */
  readonly sequence: number;
  /** Size of the snapshot, in bytes. */
  readonly bytes: number;
  /** SHA-256 digest of the snapshot, in hexadecimal. */
  readonly digest: string;
  /** The signer's index in the cluster. */
  readonly replica: number;
  /** The replica's signature. */
  readonly signature: Uint8Array;
}

/** A checkpoint that a quorum has signed. Slots up to `sequence` can be discarded. */
export interface StableCheckpoint {
  /** The last slot that the snapshot includes. */
  readonly sequence: number;
  /** Size of the snapshot, in bytes. */
  readonly bytes: number;
  /** SHA-256 digest of the snapshot, in hexadecimal. */
  readonly digest: string;
  /** The signatures, in ascending replica order. */
  readonly signatures: readonly Signature[];
}

/**
 * A VIEW-CHANGE: a replica leaves all views before `view` and reports the slots that it prepared in them (PBFT §4.4).
 */
export interface ViewChange {
  /** The requested view. */
  readonly view: number;
  /** The sender's index in the cluster. */
  readonly replica: number;
  /** The sender's last stable checkpoint, or null before the first one. */
  readonly stable: StableCheckpoint | null;
  /** For each prepared slot after the checkpoint, the certificate of the highest view, in slot order. */
  readonly prepared: readonly Certificate[];
  /** The sender's signature. */
  readonly signature: Uint8Array;
}

/** A PRE-PREPARE inside a NEW-VIEW. */
export interface Proposal {
  /** The slot's sequence number. */
  readonly sequence: number;
  /** SHA-256 digest of the batch, in hexadecimal. */
  readonly digest: string;
  /** The new primary's signature. */
  readonly signature: Uint8Array;
}

/** A NEW-VIEW: the primary starts `view` with a quorum of VIEW-CHANGEs and the proposals derived from them. */
export interface NewView {
  /** The new view. */
  readonly view: number;
  /** The VIEW-CHANGEs, in ascending replica order. */
  readonly viewChanges: readonly ViewChange[];
  /** The first proposals of the view, in slot order. */
  readonly proposals: readonly Proposal[];
  /** The new primary's signature. */
  readonly signature: Uint8Array;
}

/** A replica's statement that it has verified a request's signature and authorizes its client. */
export interface Vouch {
  /** SHA-256 digest of the request, in hexadecimal. */
  readonly digest: string;
  /** The signer's index in the cluster. */
  readonly replica: number;
  /** The replica's signature. */
  readonly signature: Uint8Array;
}

/** A replica's proposal to leave a view and all earlier ones. Unlike after a VIEW-CHANGE, the replica keeps voting. */
export interface Suspicion {
  /** The view whose primary is suspected. */
  readonly view: number;
  /** The signer's index in the cluster. */
  readonly replica: number;
  /** The replica's signature. */
  readonly signature: Uint8Array;
}

/** The epoch of a message or record. */
export interface InEpoch {
  /** The epoch. It is omitted in epoch 0. */
  readonly epoch?: number;
}

/** A message between replicas. */
export type PbftMessage = InEpoch &
  /** The last checkpoint of an epoch, and the change that ends the epoch. Format version 2. */
  (
    | { readonly type: 'finalCheckpoint'; readonly checkpoint: Checkpoint; readonly change: CheckedChange }
    /** A quorum of FINAL-CHECKPOINTs, which starts the next epoch. Format version 2. */
    | { readonly type: 'transition'; readonly transition: Transition }
    /** Asks the primary to fill the slots up to the first checkpoint that includes `sequence`. Format version 2. */
    | { readonly type: 'requestCheckpoint'; readonly sequence: number }
    /** A round trip, by which a backup recognizes a peer's later messages. Format version 2. */
    | { readonly type: 'versionQuery' }
    | { readonly type: 'versionReply' }
    /** Asks whether the receiver accepts bundles, and confirms it. Format version 3. */
    | { readonly type: 'bundleQuery' }
    | { readonly type: 'bundleReply' }
    /** Forwards pending requests: to the primary for ordering, or to the backups so that they vouch for them. */
    | { readonly type: 'requests'; readonly requests: readonly Request[] }
    | { readonly type: 'prePrepare'; readonly vote: Vote; readonly batch: readonly Request[] }
    | { readonly type: 'prepare' | 'commit'; readonly vote: Vote }
    | { readonly type: 'checkpoint'; readonly checkpoint: Checkpoint }
    | { readonly type: 'viewChange'; readonly viewChange: ViewChange }
    | { readonly type: 'newView'; readonly newView: NewView }
    /** The sender's progress. The receivers retransmit what it is missing. */
    | {
        readonly type: 'status';
        readonly view: number;
        /** False while the sender waits for the NEW-VIEW of `view`. */
        readonly isActive: boolean;
        readonly executed: number;
        readonly stable: number;
      }
    /** A decided slot, for a replica that missed it. */
    | { readonly type: 'decided'; readonly certificate: Certificate; readonly batch: readonly Request[] }
    /** Requests the batch with this digest for this slot. */
    | { readonly type: 'fetchBatch'; readonly sequence: number; readonly digest: string }
    | { readonly type: 'batch'; readonly sequence: number; readonly batch: readonly Request[] }
    /** A stable checkpoint. A receiver that is behind it needs a state transfer. */
    | { readonly type: 'stable'; readonly stable: StableCheckpoint }
    /** Requests a chunk of a checkpoint's snapshot. */
    | { readonly type: 'fetchState'; readonly sequence: number; readonly offset: number }
    | {
        readonly type: 'state';
        readonly sequence: number;
        /**
         * XXH64 of the whole snapshot, as computed by the storage. It detects corruption; the checkpoint's digest detects
         * forgery.
         */
        readonly checksum: string;
        readonly offset: number;
        readonly bytes: Uint8Array;
      }
    /** The sender's suspicion, or those that made it leave its view. Format version 2. */
    | { readonly type: 'suspect'; readonly suspicions: readonly Suspicion[] }
    /** Vouches, optionally with their requests. A request with f + 1 vouches needs no valid signature. Format version 2. */
    | { readonly type: 'vouch'; readonly vouches: readonly Vouch[]; readonly requests: readonly Request[] }
    /**
     * A PRE-PREPARE with vouches for its requests. A backup that cannot verify a request, for example because it lacks
     * the client's key, accepts f + 1 vouches in place of the signature. Format version 2.
     */
    | {
        readonly type: 'vouchedPrePrepare';
        readonly vote: Vote;
        readonly batch: readonly Request[];
        readonly vouches: readonly Vouch[];
      }
  );

/** The placeholder for a signature that the authenticator has yet to add: 64 zero bytes. */
export const UNSIGNED: Uint8Array = /* @__PURE__ */ new Uint8Array(SIGNATURE_BYTES);

/** Whether a signature is present. It may still be invalid. */
export function isSigned(signature: Uint8Array): boolean {
  if (signature === UNSIGNED) return false;
  for (let i = 0; i < signature.length; i++) if (signature[i] !== 0) return true;
  return false;
}

/** Whether a request is a reconfiguration, which has approvals in its operation instead of a client and a signature. */
export const isReconfiguration = ({ client, signature }: Request): boolean => client === '' && !isSigned(signature);
