/**
 * Caches valid signatures, so that each is verified once. A request arrives from its client and again in the primary's
 * batch. A vote arrives alone and again in the certificates of a view change.
 */
import type { NodeId } from '@dsys/transport';
import type { SignedPayload } from '../authentication/signing.ts';
import type { Cluster } from '../cluster.ts';
import { PublicKey } from '../keys/index.ts';
import { isSigned } from '../message.ts';
import type { ClientKeys } from './client-keys.ts';
import { keyOf, Recent } from './recent.ts';
import type { Signed, Verifiers } from './verifiers.ts';

/** A signature that is not in the cache. */
interface UncachedSignature {
  /** The signature as a cache key. */
  readonly name: string;
  readonly payload: SignedPayload;
}

/** Verifies signatures and caches the valid ones. */
export class SignatureCache {
  private readonly cluster: Cluster;
  private readonly replicas: ReadonlyMap<NodeId, PublicKey>;
  private readonly clients: ClientKeys;
  private readonly verifiers: Pick<Verifiers, 'verify'>;
  private readonly known: Recent<true>;
  /** Signatures that are being verified for another frame. */
  private readonly inFlight = new Map<string, Promise<boolean>>();

  /** Throws `BadKey` if a replica's public key is invalid. */
  constructor(cluster: Cluster, clients: ClientKeys, verifiers: Pick<Verifiers, 'verify'>, lowWatermark: () => number) {
    this.cluster = cluster;
    this.replicas = new Map(cluster.replicas.map(({ id, publicKey }) => [id, PublicKey.from(publicKey)]));
    this.clients = clients;
    this.verifiers = verifiers;
    this.known = new Recent(lowWatermark);
  }

  /** Whether all signatures are valid. The result is synchronous if all are cached. */
  areValid(payloads: readonly SignedPayload[]): boolean | Promise<boolean> {
    const uncached: UncachedSignature[] = [];
    for (const payload of payloads) {
      if (!isSigned(payload.signature)) return false;
      const name = keyOf(payload.signature);
      // The payload includes its signer, so a cached signature cannot be attributed to another signer.
      if (!this.known.get(name, payload.text)) uncached.push({ name, payload });
    }
    return uncached.length === 0 || this.check(uncached);
  }

  private async check(uncached: readonly UncachedSignature[]): Promise<boolean> {
    const fresh = uncached.filter(({ name }) => !this.inFlight.has(name));
    const others = new Set(uncached.map(({ name }) => this.inFlight.get(name)).filter((each) => each !== undefined));
    if (fresh.length > 0) {
      const verdict = this.verify(fresh);
      const forOthers = verdict.catch(() => false);
      for (const { name } of fresh) this.inFlight.set(name, forOthers);
      await forOthers;
      for (const { name } of fresh) this.inFlight.delete(name);
      if (!(await verdict)) return false;
    }

    if (others.size === 0) return true;

    await Promise.all(others);

    // The other frame may have been rejected because of a signature that is not in this one.
    const left = uncached.filter(({ name, payload }) => !this.known.get(name, payload.text));
    return left.length === 0 || this.check(left);
  }

  private async verify(uncached: readonly UncachedSignature[]): Promise<boolean> {
    const signed: Signed[] = [];
    for (const { payload } of uncached) {
      const { signer, text: message, signature } = payload;
      const found =
        signer.type === 'replica' ? this.replicas.get(signer.id) : this.clients.keyOf(signer.client, this.cluster);
      const key = found instanceof Promise ? await found : found;
      if (!key) return false;
      signed.push({ key, message, signature });
    }

    if (!(await this.verifiers.verify(signed))) return false;

    for (const { name, payload } of uncached) this.known.set(name, payload.text, true);
    return true;
  }
}
