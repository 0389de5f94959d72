/** The cluster file: PBFT's initial configuration, with the members' addresses and the initial clients. */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkAddress } from '@dsys/core/service-tcp/internal';
import { checkNodeId } from '@dsys/transport';
import { type Cluster, checkCluster, type PbftCluster, type PbftReplica } from '../../cluster.ts';
import { PublicKey } from '../../keys/index.ts';
import { implicitCheckpointSlots } from '../checkpoint-interval.ts';

/** The contents of `cluster.json`. It holds no secret. All members and clients need the same, except for the addresses. */
export interface ClusterFile extends PbftCluster {
  /** The initial members, as `dsys pbft init` prints them. A replacement uses the `address` of the entry that it replaces. */
  readonly replicas: readonly (PbftReplica & Readonly<Record<'address', string>>)[];
  /** The initial clients, as `dsys pbft init` prints them. A reconfiguration can add and remove clients. */
  readonly clients: readonly Readonly<Record<'name' | 'publicKey', string>>[];
  /**
   * Number of slots between checkpoints. Each checkpoint encodes and decodes the whole state, but a longer interval
   * slows down failovers and backups. Set it to 512 in a new file for four members, as `dsys pbft init` does. It
   * cannot change later.
   *
   * @defaultValue 1,024 for four members, 512 for five, 256 for up to eight, and so on
   */
  readonly checkpointSlots?: number;
}

/** @internal */
export interface CheckedClusterFile {
  readonly cluster: Cluster;
  /** In the order of the members, which a replacement keeps. */
  readonly addresses: readonly string[];
  /** Public keys by name. */
  readonly clients: ReadonlyMap<string, string>;
  /** The transports' cluster ID. It contains the configuration's hash, so that a differing file fails the handshake. */
  readonly clusterId: string;
}

/**
 * Validates a cluster file, and fills in its defaults. The `dsys` command shares it.
 *
 * @internal
 */
export function checkClusterFile(file: ClusterFile): CheckedClusterFile {
  if (!Array.isArray(file?.replicas)) throw wrongType('cluster', 'the path or the contents of cluster.json', file);

  const { clients, ...initial } = file;
  const cluster = checkCluster({ checkpointSlots: implicitCheckpointSlots(file.replicas.length), ...initial });
  const addresses = file.replicas.map(({ address }) => address);
  for (const [i, address] of addresses.entries()) {
    checkAddress(`replicas[${i}].address`, address, null, { insecure: true });
    if (addresses.indexOf(address) < i) {
      throw outOfRange(`replicas[${i}].address`, 'unique within the cluster', address);
    }
  }

  const clusterId = `${cluster.name}/${cluster.mark.subarray(0, 8).toHex()}`;
  return { cluster, addresses, clients: clientsOf(clients, cluster), clusterId };
}

function clientsOf(given: ClusterFile['clients'], { replicas }: Cluster): Map<string, string> {
  if (!Array.isArray(given)) throw wrongType('clients', 'an array of { name, publicKey }', given);

  const clients = new Map<string, string>();
  const names = new Set(replicas.map(({ id }) => id));
  const keys = new Set(replicas.map(({ publicKey }) => publicKey));
  for (const [i, client] of given.entries()) {
    const field = `clients[${i}]`;
    resolveOptions(field, client, { name: true, publicKey: true });
    checkNodeId(`${field}.name`, client.name);
    const publicKey = `${PublicKey.from(client.publicKey)}`;
    if (names.has(client.name)) throw outOfRange(`${field}.name`, 'unique among members and clients', client.name);
    if (keys.has(publicKey)) throw outOfRange(`${field}.publicKey`, 'unique among members and clients', publicKey);
    names.add(client.name);
    keys.add(publicKey);
    clients.set(client.name, publicKey);
  }

  return clients;
}

/** Returns the ID of the member that has this key in this configuration. */
export const memberWithKey = ({ replicas }: Cluster, publicKey: string): string | undefined =>
  replicas.find((each) => each.publicKey === publicKey)?.id;

/** Returns the name of the client that has this key. Reconfigurations override the file. */
export function clientWithKey(file: CheckedClusterFile, current: Cluster, publicKey: string): string | undefined {
  for (const [name, key] of current.clients) if (key === publicKey) return name;
  for (const [name, key] of file.clients) if (key === publicKey && !current.clients.has(name)) return name;
  return undefined;
}
