/** Signs and checks the approvals that authorize a configuration change. */
import { outOfRange, wrongType } from '@dsys/codec';
import { hexToBytes } from '@noble/hashes/utils.js';
import { approvalText } from '../authentication/statement.ts';
import { type Cluster, mustBeCluster } from '../cluster.ts';
import type { Request } from '../message.ts';
import { checkChange, isSameChange, problemWith } from '../reconfiguration/change.ts';
import { reconfigurationRequest } from '../reconfiguration/request.ts';
import type { Approval, ConfigurationChange, ReconfigureResult, Transition } from '../reconfiguration/types.ts';
import { isSignedBy } from './history.ts';
import { PublicKey, SigningKey } from './keys.ts';

/**
 * Signs a member's approval of a change. It needs no running replica. An approval cannot be withdrawn, but it expires
 * with the next change of the configuration.
 *
 * @param configuration - The current configuration, from {@link verifyHistory} or `configuration()`.
 * @param key - The private key of a current member.
 * @throws RangeError if the key is not a member's, or the change is invalid.
 * @throws `BadKey` if the change contains an invalid public key.
 * @example
 * ```ts
 * import type { Cluster } from '@dsys/pbft';
 * import { approveChange, type SigningKey } from '@dsys/pbft/keys';
 *
 * declare const configuration: Cluster;
 * declare const key: SigningKey;
 * console.log(JSON.stringify(approveChange(configuration, { removeClients: ['alice'] }, key)));
 * ```
 */
export function approveChange(configuration: Cluster, change: ConfigurationChange, key: SigningKey): Approval {
  mustBeCluster(configuration);
  if (!(key instanceof SigningKey)) throw wrongType('key', 'a SigningKey', key);

  const { epoch, replicas } = configuration;
  const checked = checkChange(change);
  const problem = problemWith(configuration, checked);
  if (problem !== null) throw outOfRange('change', `valid in epoch ${epoch}`, problem);

  for (const each of [checked.replaceReplica, ...checked.addClients]) if (each !== null) PublicKey.from(each.publicKey);
  const replica = replicas.findIndex(({ publicKey }) => publicKey === `${key.publicKey}`);
  if (replica === -1) throw outOfRange('key', `the key of a member of epoch ${epoch}`, `${key.publicKey}`);

  const signature = key.sign(approvalText(configuration, checked, replica)).toHex();
  return { epoch, change: checked, replica: replicas[replica]!.id, signature };
}

/** Checks the form of approvals, and returns copies. Throws a `RangeError` or `TypeError` that names the field. */
export function checkApprovals(approvals: readonly Approval[]): readonly Approval[] {
  if (!Array.isArray(approvals)) throw wrongType('approvals', 'an array of approvals', approvals);
  if (approvals.length === 0) throw outOfRange('approvals', 'the approvals of a quorum', 0);
  return approvals.map((approval: Approval, i) => {
    const { epoch, change, replica, signature } = Object(approval) as Approval;
    const isSignature = typeof signature === 'string' && /^[\da-f]{128}$/.test(signature);
    if (!Number.isSafeInteger(epoch) || epoch < 0 || typeof replica !== 'string' || !isSignature) {
      throw wrongType(`approvals[${i}]`, 'a result of approveChange', approval);
    }
    return { epoch, change: checkChange(change), replica, signature };
  });
}

const rejected = (reason: string): ReconfigureResult => ({ outcome: 'rejected', reason });

/** Returns the outcome of a change whose epoch has ended, or null if it has not. */
export function outcomeIn(history: readonly Transition[], { epoch, change }: Approval): ReconfigureResult | null {
  const transition = history[epoch];
  if (transition === undefined) return null;
  return isSameChange(transition.change, change)
    ? { outcome: 'reconfigured', epoch: epoch + 1 }
    : rejected(`the approvals are for epoch ${epoch}, which another change has ended; collect new approvals`);
}

/** Verifies checked approvals. Returns the request that orders their change, or the reason why there is none. */
export function requestFor(cluster: Cluster, approvals: readonly Approval[]): Request | ReconfigureResult {
  const { change } = approvals[0]!;
  const signatures = new Map<number, string>();
  for (const { epoch, replica: id, signature, ...approval } of approvals) {
    const replica = cluster.ids.indexOf(id);
    if (epoch !== cluster.epoch) {
      return rejected(`the approval of ${id} is for epoch ${epoch}, but the current epoch is ${cluster.epoch}`);
    }
    if (!isSameChange(approval.change, change)) return rejected(`the approval of ${id} is for a different change`);
    if (replica === -1) return rejected(`${id} is not a member`);
    if (!isSignedBy(cluster, replica, approvalText(cluster, change, replica), hexToBytes(signature))) {
      return rejected(`the approval of ${id} has an invalid signature`);
    }
    signatures.set(replica, signature);
  }

  if (signatures.size < cluster.quorum) {
    return rejected(`${cluster.quorum} members must approve the change, but only ${signatures.size} did`);
  }

  const problem = problemWith(cluster, change);
  if (problem !== null) return rejected(problem);

  const sorted = Array.from(signatures, ([replica, signature]) => ({ replica, signature }));
  const request = reconfigurationRequest(cluster.epoch, {
    change,
    signatures: sorted.sort((a, b) => a.replica - b.replica),
  });
  const { length } = request.operation;
  return length <= cluster.requestBytes
    ? request
    : rejected(`the change and its approvals have ${length} bytes, but requestBytes is ${cluster.requestBytes}`);
}
