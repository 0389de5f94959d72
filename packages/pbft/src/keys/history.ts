/** Verifies the chain of configurations, starting from the initial one, which the caller trusts. */
import { BrandedError, wrongType } from '@dsys/codec';
import { hexToBytes } from '@noble/hashes/utils.js';
import { finalCheckpointText } from '../authentication/statement.ts';
import { type Cluster, checkCluster, type PbftCluster } from '../cluster.ts';
import { decodeAs, encodeAs, TRANSITION } from '../codec/reconfiguration.ts';
import { endsEpoch, nextCluster } from '../reconfiguration/change.ts';
import type { Transition } from '../reconfiguration/types.ts';
import { PublicKey } from './keys.ts';

/** A history is malformed or forged, or belongs to another cluster. */
export class InvalidHistory extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft InvalidHistory';
  override readonly name: string = 'InvalidHistory';
  /**
   * An entry of the history is not signed by a quorum of its epoch. Pass the cluster's initial configuration, or get
   * the history from another replica.
   */
  readonly code = 'pbft-invalid-history';

  constructor({ name, epoch }: Cluster) {
    super(
      `Entry ${epoch} of the history is not signed by a quorum of epoch ${epoch} of cluster ${JSON.stringify(name)}. Check that the cluster is the initial configuration, or get the history from another replica.`,
    );
  }
}

/** Whether `signature` was made by the replica with this index. */
export const isSignedBy = ({ replicas }: Cluster, replica: number, text: Uint8Array, signature: Uint8Array): boolean =>
  PublicKey.from(replicas[replica]!.publicKey).verify(text, signature);

/** Whether a well-formed transition ends this epoch, and all its signatures are valid. */
export function isValidTransition(cluster: Cluster, transition: Transition): boolean {
  const { change, checkpoint, signatures } = transition;
  return (
    endsEpoch(cluster, transition) &&
    signatures.every(
      ({ replica, signature }) =>
        replica < cluster.ids.length &&
        isSignedBy(cluster, replica, finalCheckpointText(cluster, checkpoint, change, replica), hexToBytes(signature)),
    )
  );
}

/** Verifies a history. Returns a copy of it, and the configuration that it leads to. */
export function checkHistory(
  initial: Cluster,
  given: readonly Transition[],
): { readonly current: Cluster; readonly history: readonly Transition[] } {
  if (!Array.isArray(given)) throw wrongType('history', 'an array of transitions', given);
  let current = initial;
  const history = given.map((each) => {
    const transition = copyOf(each);
    if (transition === null || !isValidTransition(current, transition)) throw new InvalidHistory(current);
    current = nextCluster(current, transition);
    return transition;
  });
  return { current, history };
}

/** Returns null if the value, which may come from a JSON file, is not a transition. */
function copyOf(transition: Transition): Transition | null {
  try {
    return decodeAs(TRANSITION, encodeAs(TRANSITION, transition));
  } catch {
    return null;
  }
}

/**
 * Verifies a cluster's history, and returns the configuration that it leads to. The history may come from any source,
 * but that source can omit the latest changes.
 *
 * @param cluster - The initial configuration.
 * @param history - The result of `history()` on a replica or client.
 * @throws {@link InvalidHistory} if a transition is not signed by a quorum of the configuration before it.
 * @example
 * ```ts
 * import type { PbftCluster, Transition } from '@dsys/pbft';
 * import { verifyHistory } from '@dsys/pbft/keys';
 *
 * declare const cluster: PbftCluster;
 * declare const history: Transition[];
 * const { epoch, replicas } = verifyHistory(cluster, history);
 * console.log(epoch, replicas);
 * ```
 */
export function verifyHistory(cluster: PbftCluster, history: readonly Transition[]): Cluster {
  return checkHistory(checkCluster(cluster), history).current;
}
