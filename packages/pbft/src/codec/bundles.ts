/**
 * Wire format of a bundle, as a client sends it. The receiver computes the digests that the signature covers.
 *
 *     version 3 │ client │ count │ timestamp, operation of each request │ signature
 */
import {
  ByteReader,
  readList,
  readString,
  readVarint,
  writeBytes,
  writeList,
  writerPool,
  writeString,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { requestDigest } from '../authentication/digest.ts';
import { sha256Text } from '../authentication/sha256.ts';
import { bundleText, requestText } from '../authentication/statement.ts';
import type { Cluster } from '../cluster.ts';
import type { Request } from '../message.ts';
import { checkBundleClient, readOperation, SIGNATURE } from './fields.ts';
import { BUNDLE_VERSION, MAX_BUNDLE_REQUESTS, MAX_CLIENT_BYTES, MAX_REQUEST_BYTES } from './limits.ts';
import { decodeRequest } from './messages.ts';

/** A request of a bundle before it is signed. */
export type Bundled = Pick<Request, 'timestamp' | 'operation'>;

const writerFor = /* @__PURE__ */ writerPool();

/** Signs and encodes 2 to 64 requests, which must be in ascending timestamp order. */
export function encodeBundle(
  cluster: Cluster,
  client: string,
  requests: readonly Bundled[],
  sign: (text: Uint8Array) => Uint8Array,
): Uint8Array {
  const digests = requests.map(({ timestamp, operation }) =>
    sha256Text(requestText(cluster, { client, timestamp, operation })),
  );
  const signature = sign(bundleText(cluster, client, digests));
  const writer = writerFor(requests.reduce((sum, { operation }) => sum + operation.length + 12, 200));
  f.writeFormatVersion(writer, BUNDLE_VERSION);
  writeString(writer, client, MAX_CLIENT_BYTES);
  writeList(writer, requests, (each, { timestamp, operation }) => {
    writeVarint(each, timestamp);
    writeBytes(each, operation, MAX_REQUEST_BYTES);
  });
  SIGNATURE.write(writer, signature);
  return writer.finish();
}

/** Caches decoded bundles: the client endpoint, the node and the core all need them. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, { readonly mark: Uint8Array; readonly requests: Request[] }>();

/** Decodes a single request, or the requests of a bundle. Throws `DecodeError`. */
export function decodeRequests(cluster: Cluster, bytes: Uint8Array): readonly Request[] {
  if (bytes?.[0] !== BUNDLE_VERSION) return [decodeRequest(bytes)];

  const read = READ.get(bytes);
  if (read?.mark === cluster.mark) return read.requests;

  const reader = new ByteReader(bytes);
  f.readFormatVersion(reader, BUNDLE_VERSION);
  const client = readString(reader, 'client', MAX_CLIENT_BYTES);
  checkBundleClient(reader, client);

  let last = -1;
  const unsigned = readList(reader, 'requests', { maxCount: MAX_BUNDLE_REQUESTS, minItemBytes: 2 }, (each) => {
    const timestamp = readVarint(each, 'timestamp');
    if (timestamp <= last) throw each.invalid('timestamp', `above ${last}`, timestamp);
    last = timestamp;
    return { timestamp, operation: readOperation(each) };
  });
  if (unsigned.length < 2) throw reader.invalid('requests', 'at least 2', unsigned.length);

  const signature = SIGNATURE.read(reader, 'signature');
  reader.end();
  const bundle: string[] = [];
  const requests = unsigned.map(({ timestamp, operation }) => ({ client, timestamp, operation, signature, bundle }));
  for (const request of requests) bundle.push(requestDigest(cluster, request));
  READ.set(bytes, { mark: cluster.mark, requests });
  return requests;
}
