/**
 * The signed payloads. Statements are signed individually instead of whole frames, so that certificates can embed them.
 *
 *     "dsys-pbft" │ version 1 │ kind │ configuration hash, 32 bytes │ signer │ fields
 *
 *     1 request      timestamp │ operation                    signed by a client
 *     2 pre-prepare  view │ sequence │ digest                  by the primary
 *     3 prepare      view │ sequence │ digest                  by a backup
 *     4 commit       view │ sequence │ digest
 *     5 checkpoint   sequence │ bytes │ digest
 *     6 view change  view │ checkpoint │ its digest │ count, view │ sequence │ digest of each prepared slot
 *     7 new view     view │ digest of the view changes and the proposals
 *     8 suspicion    view
 *     9 vouch        digest of the request
 *    10 approval     change
 *    11 final checkpoint   sequence │ bytes │ digest │ change
 *    12 reconfiguration    epoch │ operation                   only hashed, never signed
 *    13 bundle       count │ digest of each request           signed by a client
 *    14 consent      format version
 *
 * Each payload includes its kind, cluster, signer and all fields, and has only one possible parse. A PREPARE therefore
 * cannot pass for a COMMIT, and no statement can be replayed in another view, slot, epoch or cluster.
 *
 * `docs/decisions/0059-signed-statements-of-pbft.md` has the reasons.
 */
import {
  type ByteWriter,
  isUint8Array,
  writeBytes,
  writeFixedBytes,
  writerPool,
  writeString,
  writeU8,
  writeVarint,
  wrongType,
} from '@dsys/codec';
import { type Cluster, mustBeCluster } from '../cluster.ts';
import { writeDigest } from '../codec/fields.ts';
import { DIGEST_BYTES, VERSION } from '../codec/limits.ts';
import { CHANGE, CHECKPOINT_ID } from '../codec/reconfiguration.ts';
import type { Checkpoint, NewView, Request, Suspicion, ViewChange, Vote, Vouch } from '../message.ts';
import type { CheckedChange, CheckpointId } from '../reconfiguration/types.ts';
import { sha256Bytes } from './sha256.ts';

const DOMAIN = 'dsys-pbft';

const KINDS = [
  'request',
  'prePrepare',
  'prepare',
  'commit',
  'checkpoint',
  'viewChange',
  'newView',
  'suspicion',
  'vouch',
  'approval',
  'finalCheckpoint',
  'reconfiguration',
  'bundle',
  'consent',
] as const;

/** The kinds of signed payload. */
export type StatementKind = (typeof KINDS)[number];

const writerFor = /* @__PURE__ */ writerPool();

function startStatement(cluster: Cluster, kind: StatementKind, signer: string): ByteWriter {
  const writer = writerFor();
  writeString(writer, DOMAIN);
  writeU8(writer, VERSION);
  writeU8(writer, KINDS.indexOf(kind) + 1);
  const mark = kind === 'request' || kind === 'reconfiguration' || kind === 'bundle' ? cluster.mark : cluster.epochMark;
  writeFixedBytes(writer, mark, mark.length);
  writeString(writer, signer);
  return writer;
}

/** Caches payload prefixes by kind and replica. The prefix is constant and makes up half of a vote's payload. */
const PREFIXES = /* @__PURE__ */ new WeakMap<Cluster, Map<StatementKind, Uint8Array[]>>();

function startReplicaStatement(cluster: Cluster, kind: StatementKind, replica: number, byteCount = 0): ByteWriter {
  let kinds = PREFIXES.get(cluster);
  if (kinds === undefined) {
    kinds = new Map(
      KINDS.map((each) => [each, cluster.ids.map((id) => startStatement(cluster, each, id).finish())] as const),
    );
    PREFIXES.set(cluster, kinds);
  }

  const prefix = kinds.get(kind)![replica]!;
  const writer = writerFor(byteCount + 256);
  writeFixedBytes(writer, prefix, prefix.length);
  return writer;
}

/**
 * Caches the payload prefixes of recent clients. Encoding a hexadecimal public key takes longer than encoding a small
 * operation.
 */
const CLIENT_PREFIXES = /* @__PURE__ */ new WeakMap<Cluster, Map<string, Uint8Array>>();
const MAX_CACHED_CLIENTS = 1_000;

function startClientStatement(cluster: Cluster, client: string, byteCount: number): ByteWriter {
  let clients = CLIENT_PREFIXES.get(cluster);
  if (clients === undefined) CLIENT_PREFIXES.set(cluster, (clients = new Map()));
  let prefix = clients.get(client);
  if (prefix === undefined) {
    prefix = startStatement(cluster, 'request', client).finish().slice();
    if (clients.size >= MAX_CACHED_CLIENTS) clients.clear();
    clients.set(client, prefix);
  }

  const writer = writerFor(byteCount + 256);
  writeFixedBytes(writer, prefix, prefix.length);
  return writer;
}

/** Returns the bytes that a client signs for a request. Needed only to implement a custom client. */
export function requestText(cluster: Cluster, request: Omit<Request, 'signature'>): Uint8Array {
  mustBeCluster(cluster);
  if (!isUint8Array(request?.operation)) throw wrongType('request', 'a Request', request);
  const { client, timestamp, operation } = request;
  const writer = startClientStatement(cluster, client, operation.length);
  writeVarint(writer, timestamp);
  writeBytes(writer, operation);
  return writer.finish();
}

/**
 * Returns the bytes that a client signs for a bundle of requests. Needed only to verify a request that has a `bundle`.
 *
 * @param digests - The SHA-256 digest of each request's {@link requestText}, in hexadecimal.
 */
export function bundleText(cluster: Cluster, client: string, digests: readonly string[]): Uint8Array {
  mustBeCluster(cluster);
  if (!Array.isArray(digests)) throw wrongType('digests', 'an array of digests', digests);
  const writer = startStatement(cluster, 'bundle', client);
  writeVarint(writer, digests.length);
  for (const digest of digests) writeDigest(writer, digest);
  return writer.finish();
}

/** Returns the signed payload of a replica's PRE-PREPARE, PREPARE or COMMIT. */
export function voteText(
  cluster: Cluster,
  kind: 'prePrepare' | 'prepare' | 'commit',
  { view, sequence, digest }: Pick<Vote, 'view' | 'sequence' | 'digest'>,
  replica: number,
): Uint8Array {
  const writer = startReplicaStatement(cluster, kind, replica);
  writeVarint(writer, view);
  writeVarint(writer, sequence);
  writeDigest(writer, digest);
  return writer.finish();
}

export function checkpointText(
  cluster: Cluster,
  { sequence, bytes, digest }: Pick<Checkpoint, 'sequence' | 'bytes' | 'digest'>,
  replica: number,
): Uint8Array {
  const writer = startReplicaStatement(cluster, 'checkpoint', replica);
  writeVarint(writer, sequence);
  writeVarint(writer, bytes);
  writeDigest(writer, digest);
  return writer.finish();
}

/**
 * Returns the signed payload of a VIEW-CHANGE. Its certificates have their own signatures, so the payload only
 * identifies them.
 */
export function viewChangeText(cluster: Cluster, { view, replica, stable, prepared }: ViewChange): Uint8Array {
  const writer = startReplicaStatement(cluster, 'viewChange', replica, prepared.length * 48);
  writeVarint(writer, view);
  writeVarint(writer, stable?.sequence ?? 0);
  if (stable !== null) writeDigest(writer, stable.digest);
  writeVarint(writer, prepared.length);

  for (const { view: preparedIn, sequence, digest } of prepared) {
    writeVarint(writer, preparedIn);
    writeVarint(writer, sequence);
    writeDigest(writer, digest);
  }
  return writer.finish();
}

export function newViewText(cluster: Cluster, newView: NewView, replica: number): Uint8Array {
  const { view, viewChanges, proposals } = newView;
  const digests = new Uint8Array(DIGEST_BYTES * (viewChanges.length + proposals.length));
  let at = 0;
  for (const each of viewChanges) {
    digests.set(sha256Bytes(viewChangeText(cluster, each)), at);
    at += DIGEST_BYTES;
  }

  for (const { sequence, digest } of proposals) {
    digests.set(sha256Bytes(voteText(cluster, 'prePrepare', { view, sequence, digest }, replica)), at);
    at += DIGEST_BYTES;
  }

  const writer = startReplicaStatement(cluster, 'newView', replica);
  writeVarint(writer, view);
  writeFixedBytes(writer, sha256Bytes(digests), DIGEST_BYTES);
  return writer.finish();
}

export function suspicionText(cluster: Cluster, { view, replica }: Suspicion): Uint8Array {
  const writer = startReplicaStatement(cluster, 'suspicion', replica);
  writeVarint(writer, view);
  return writer.finish();
}

export function vouchText(cluster: Cluster, { digest, replica }: Vouch): Uint8Array {
  const writer = startReplicaStatement(cluster, 'vouch', replica);
  writeDigest(writer, digest);
  return writer.finish();
}

export function approvalText(cluster: Cluster, change: CheckedChange, replica: number): Uint8Array {
  const writer = startReplicaStatement(cluster, 'approval', replica);
  CHANGE.write(writer, change);
  return writer.finish();
}

export function consentText(cluster: Cluster, version: number, replica: number): Uint8Array {
  const writer = startReplicaStatement(cluster, 'consent', replica);
  writeU8(writer, version);
  return writer.finish();
}

export function finalCheckpointText(
  cluster: Cluster,
  checkpoint: CheckpointId,
  change: CheckedChange,
  replica: number,
): Uint8Array {
  const writer = startReplicaStatement(cluster, 'finalCheckpoint', replica);
  CHECKPOINT_ID.write(writer, checkpoint);
  CHANGE.write(writer, change);
  return writer.finish();
}

/**
 * Returns the bytes that the digest of a reconfiguration covers. They differ from an ordinary request's, so a replica
 * that cannot reconfigure stops at this slot instead of executing it.
 */
export function reconfigurationText(cluster: Cluster, { timestamp, operation }: Request): Uint8Array {
  const writer = startStatement(cluster, 'reconfiguration', '');
  writeVarint(writer, timestamp);
  writeBytes(writer, operation);
  return writer.finish();
}
