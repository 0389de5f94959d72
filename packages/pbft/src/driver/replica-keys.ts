/** Checks that a replica was given its own private key. */
import { BrandedError, outOfRange } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { Cluster } from '../cluster.ts';
import { isMember } from '../reconfiguration/epoch-change.ts';
import type { PbftState } from '../state.ts';

/** The private key does not match this replica's public key in the cluster configuration. */
export class WrongKey extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft WrongKey';
  override readonly name: string = 'WrongKey';
  /** The key belongs to another replica, or to none. Pass this replica's own private key. */
  readonly code = 'wrong-key';

  constructor(id: NodeId, { replicas }: Cluster, publicKey: string) {
    const owner = replicas.find((replica) => replica.publicKey === publicKey)?.id;
    const ownerText = owner === undefined ? 'no replica in the cluster' : `replica ${owner}`;
    super(
      `The key passed to replica ${id} belongs to ${ownerText} (public key ${publicKey}). Pass the private key of ${id}.`,
    );
  }
}

/**
 * Throws unless one of the keys is or was this replica's member key. A replica with a retired key may start, because it
 * does not vote, and other replicas may still need its transitions.
 */
export function checkKeys(initial: Cluster, { id, cluster, transitions, publicKeys }: Readonly<PbftState>): void {
  const wasAdded = transitions.some(
    ({ change: { replaceReplica: by } }) => by?.newId === id && publicKeys!.includes(by.publicKey),
  );
  if (!wasAdded && !isMember(initial, id, publicKeys)) throw new WrongKey(id, cluster, publicKeys![0]!);
}

/**
 * Throws unless a reconfiguration has made one of the keys a member key, and that key is not known to have voted. A key
 * has voted if it is one of the initial keys, or has signed a transition.
 */
export function checkJoin(
  initial: Cluster,
  { id, replica, cluster, transitions, publicKeys }: Readonly<PbftState>,
): void {
  if (!isMember(cluster, id, publicKeys) || isMember(initial, id, publicKeys)) {
    throw outOfRange(
      'history',
      `a history that has given ${id} a new key, which it still has`,
      `epoch ${cluster.epoch}`,
    );
  }

  const addedIn = transitions.findLastIndex(({ change }) => change.replaceReplica?.newId === id);
  const signed = transitions
    .slice(addedIn + 1)
    .find(({ signatures }) => signatures.some((each) => each.replica === replica));
  if (signed !== undefined) {
    throw outOfRange(
      'key',
      `a key that has never voted: restart ${id} on its storage, or replace its key if the storage is lost`,
      `a key that has voted in epoch ${signed.epoch}`,
    );
  }
}
