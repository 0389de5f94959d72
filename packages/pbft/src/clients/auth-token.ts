/**
 * Authenticates a client's connection to a replica. The token is bound to the cluster, the replica and the client, so a
 * replica cannot replay it to another replica. Each request also has its own signature.
 */
import { ByteWriter, writeFixedBytes, writeString, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { hexToBytes } from '@noble/hashes/utils.js';
import { type Cluster, checkCluster, type PbftCluster } from '../cluster.ts';
import { type PublicKey, SIGNATURE_BYTES, SigningKey } from '../keys/index.ts';

/** A client's name and authentication token, in the form that `openWebSocket` accepts. */
export interface ClientCredentials {
  /** The client's name. */
  readonly self: string;
  /** Returns a token that proves to the given replica that the client holds its private key. */
  readonly token: (replica: NodeId) => string;
}

/**
 * Creates the credentials with which a client connects to the replicas. Spread them into the options of
 * `openWebSocket`.
 *
 * @param of - The cluster configuration.
 * @param key - The client's private key.
 * @param name - The name under which the replicas know the client. Defaults to its public key in hexadecimal.
 * @example
 * ```ts
 * import type { PbftCluster } from '@dsys/pbft';
 * import { clientCredentials, PbftClient } from '@dsys/pbft/clients';
 * import type { SigningKey } from '@dsys/pbft/keys';
 * import { openWebSocket } from '@dsys/transport/websocket';
 *
 * declare const cluster: PbftCluster;
 * declare const key: SigningKey;
 * const peers = new Map(cluster.replicas.map(({ id }) => [id, `wss://${id}.example`]));
 * const transport = openWebSocket({ ...clientCredentials(cluster, key), peers });
 * const client = PbftClient.open({ cluster, key, transport });
 * await client.close();
 * ```
 */
export function clientCredentials(
  of: PbftCluster,
  key: SigningKey,
  name: string = key?.publicKey?.toString(),
): ClientCredentials {
  const cluster = checkCluster(of);
  if (!(key instanceof SigningKey)) throw wrongType('key', 'a SigningKey', key);
  if (typeof name !== 'string') throw wrongType('name', 'a string', name);
  return { self: name, token: (replica) => key.sign(textOf(cluster, replica, name)).toHex() };
}

/** Whether `token` was signed with `key` for this cluster, replica and client name. */
export function isValidToken(cluster: Cluster, replica: NodeId, name: string, key: PublicKey, token: string): boolean {
  if (token.length !== 2 * SIGNATURE_BYTES || !/^[\da-f]+$/.test(token)) return false;
  return key.verify(textOf(cluster, replica, name), hexToBytes(token));
}

/**
 * Returns the signed payload. Its prefix differs from that of all protocol statements (domain separation) and must not
 * change.
 */
function textOf(cluster: Cluster, replica: NodeId, name: string): Uint8Array {
  const writer = new ByteWriter();
  writeString(writer, 'dsys-pbft client at the door');
  writeFixedBytes(writer, cluster.mark, cluster.mark.length);
  writeString(writer, replica);
  writeString(writer, name);
  return writer.finish();
}
