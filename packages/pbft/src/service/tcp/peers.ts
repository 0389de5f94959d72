import type { NodeId, Transport } from '@dsys/transport';
import type { Cluster } from '../../cluster.ts';
import { memberWithKey } from './cluster-file.ts';

/**
 * Returns a function that makes a transport follow the configuration. It first removes each member whose key has
 * changed. That closes the connections of the retired key, and resets the boot count that the transport expects.
 */
export function peerUpdater(
  transport: Required<Pick<Transport, 'setPeers'>>,
  addressOf: (id: NodeId, position: number) => string,
): (configuration: Cluster) => void {
  let previous: Cluster | undefined;
  return (next) => {
    const before = previous ?? next;
    const peers = next.ids.map((id, i) => [id, addressOf(id, i)] as const);
    transport.setPeers(new Map(peers.filter(([id], i) => memberWithKey(before, next.replicas[i]!.publicKey) === id)));
    transport.setPeers(new Map(peers));
    previous = next;
  };
}
