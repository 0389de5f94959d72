/** Keeps signing and verification in step with the core's epoch. */
import type { FrameAuthenticator } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { Cluster } from '../cluster.ts';
import { decodeMessage } from '../codec/messages.ts';
import type { SigningKey } from '../keys/index.ts';
import type { PbftMessage } from '../message.ts';
import { lowWatermark, type PbftState } from '../state.ts';
import { PbftAuthenticator } from './authenticator.ts';
import type { ClientKeys } from './client-keys.ts';
import { LateVotes } from './late-votes.ts';
import { SignatureCache } from './signature-cache.ts';
import type { Verifiers } from './verifiers.ts';

interface Parts {
  readonly id: NodeId;
  readonly keys: readonly SigningKey[];
  readonly clients: ClientKeys;
  readonly verifiers: Verifiers;
  /** Returns the core's current state. */
  readonly state: () => Readonly<PbftState>;
  /** Called for each incoming frame. Unlike an observer, it does not cause the frame to be decoded. */
  readonly onFrame?: (from: NodeId) => void;
}

type Observer = (from: NodeId, message: PbftMessage) => void;

/** The keys and caches of one epoch. */
interface Epoch {
  readonly cluster: Cluster;
  /** This replica's member key. If it is not a member, another of its keys, which the core never asks for. */
  readonly key: SigningKey;
  readonly signatureCache: SignatureCache;
  readonly authenticator: PbftAuthenticator;
}

/** An authenticator that starts each epoch with that epoch's keys, and forgets the signatures that it has verified. */
export class EpochAuthenticator implements FrameAuthenticator {
  private readonly parts: Parts;
  private readonly observers = new Set<Observer>();
  private epoch: Epoch | null = null;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Throws `BadKey` if a replica's public key is invalid. */
  current(): Epoch {
    const { id, keys, clients, verifiers, state } = this.parts;
    const { cluster } = state();
    if (this.epoch?.cluster === cluster) return this.epoch;
    const publicKey = cluster.replicas.find((each) => each.id === id)?.publicKey;
    const key = keys.find((each) => `${each.publicKey}` === publicKey) ?? keys[0]!;
    const watermark = (): number => lowWatermark(state());
    const signatureCache = new SignatureCache(cluster, clients, verifiers, watermark);
    const lateVotes = new LateVotes({ state, nextTurn: () => verifiers.nextTurn() });
    const authenticator = new PbftAuthenticator({
      cluster,
      id,
      key,
      signatureCache,
      lowWatermark: watermark,
      lateVotes,
    });
    this.epoch = { cluster, key, signatureCache, authenticator };
    return this.epoch;
  }

  /** Reports each incoming message before its signatures are verified, until the returned function is called. */
  observe(observer: Observer): () => void {
    this.observers.add(observer);
    return () => void this.observers.delete(observer);
  }

  open(from: NodeId, frame: Uint8Array): ReturnType<FrameAuthenticator['open']> {
    const { cluster, authenticator } = this.current();
    this.parts.onFrame?.(from);
    for (const observer of this.observers) observer(from, decodeMessage(cluster, frame));
    return authenticator.open(from, frame);
  }

  seal(to: NodeId, bytes: Uint8Array): Uint8Array {
    return this.current().authenticator.seal(to, bytes);
  }
}
