/**
 * How a client shows at a replica's door that it is the one it says it is. The token is bound to cluster, replica and client, so a
 * replica that is shown one can't use it at another. Requests are signed one by one all the same.
 */
import { ByteWriter, writeFixedBytes, writeString, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { type Cluster, checkCluster, type PbftCluster } from '../cluster.js';
import { type PublicKey, SIGNATURE_BYTES, SigningKey } from '../keys/index.js';

/** A client's name and its proof, as `openWebSocket` takes them. */
export interface ClientCredentials {
  /** The client's name. */
  readonly self: string;
  /** Proves to this replica that the client has its key. */
  readonly token: (replica: NodeId) => string;
}

/**
 * Introduces a client to the replicas: `openWebSocket({ ...clientCredentials(cluster, key), peers })`. `name` is what they know it by; default:
 * its public key.
 */
export function clientCredentials(
  of: PbftCluster,
  key: SigningKey,
  name: string = key?.publicKey?.toString(),
): ClientCredentials {
  const cluster = checkCluster(of);
  if (!(key instanceof SigningKey)) throw wrongType('key', 'a SigningKey', key);
  if (typeof name !== 'string') throw wrongType('name', 'a string', name);
  return { self: name, token: (replica) => bytesToHex(key.sign(textOf(cluster, replica, name))) };
}

/** Whether the client at the door of this replica has that key. */
export function isIntroduced(cluster: Cluster, replica: NodeId, name: string, key: PublicKey, token: string): boolean {
  if (token.length !== 2 * SIGNATURE_BYTES || !/^[\da-f]+$/.test(token)) return false;
  return key.verify(textOf(cluster, replica, name), hexToBytes(token));
}

/** No text of `statement.ts` begins with these words. */
function textOf(cluster: Cluster, replica: NodeId, name: string): Uint8Array {
  const writer = new ByteWriter();
  writeString(writer, 'dsys-pbft client at the door');
  writeFixedBytes(writer, cluster.mark, cluster.mark.length);
  writeString(writer, replica);
  writeString(writer, name);
  return writer.finish();
}
