/** A sample of each message and record type, with variants for optional fields. Their encodings are frozen. */

import {
  approvalText,
  bundleText,
  checkpointText,
  finalCheckpointText,
  newViewText,
  reconfigurationText,
  requestText,
  suspicionText,
  viewChangeText,
  voteText,
  vouchText,
} from '../src/authentication/statement.ts';
import type {
  Certificate,
  Cluster,
  PbftCluster,
  PbftMessage,
  PbftRecord,
  Request,
  StableCheckpoint,
} from '../src/index.ts';
import { nextCluster } from '../src/reconfiguration/change.ts';
import { reconfigurationRequest } from '../src/reconfiguration/request.ts';

export const clusterOf = (n: number, more: Partial<PbftCluster> = {}): PbftCluster => ({
  name: 'frozen',
  replicas: Array.from({ length: n }, (_, i) => ({ id: `n${i + 1}`, publicKey: `${i + 1}`.padStart(64, '0') })),
  ...more,
});

const signature = (first: number): Uint8Array => new Uint8Array(64).fill(first);
const digest = 'ab'.repeat(32);
const request: Request = {
  client: 'Zürich',
  timestamp: 1_700_000_000_000,
  operation: new Uint8Array([1, 2, 255]),
  signature: signature(7),
};
const vote = { view: 3, sequence: 300, digest, replica: 1, signature: signature(0) };
const signatures = [
  { replica: 0, signature: signature(1) },
  { replica: 2, signature: signature(2) },
  { replica: 3, signature: signature(0) },
];
const certificate: Certificate = { view: 3, sequence: 300, digest, signatures };
const stable: StableCheckpoint = { sequence: 256, bytes: 70_000, digest, signatures };
const viewChange = { view: 4, replica: 2, stable, prepared: [certificate], signature: signature(9) };
const first = { view: 1, replica: 3, stable: null, prepared: [], signature: signature(0) };
const newView = {
  view: 4,
  viewChanges: [viewChange, { ...first, view: 4 }],
  proposals: [{ sequence: 257, digest, signature: signature(3) }],
  signature: signature(4),
};

export const MESSAGES: Record<string, PbftMessage> = {
  requests: { type: 'requests', requests: [request, { ...request, timestamp: 1, operation: new Uint8Array(0) }] },
  prePrepare: { type: 'prePrepare', vote, batch: [request] },
  prepare: { type: 'prepare', vote },
  commit: { type: 'commit', vote },
  checkpoint: {
    type: 'checkpoint',
    checkpoint: { sequence: 256, bytes: 70_000, digest, replica: 0, signature: signature(1) },
  },
  viewChange: { type: 'viewChange', viewChange },
  'viewChange before the first checkpoint': { type: 'viewChange', viewChange: first },
  newView: { type: 'newView', newView },
  status: { type: 'status', view: 3, isActive: true, executed: 300, stable: 256 },
  decided: { type: 'decided', certificate, batch: [request] },
  fetchBatch: { type: 'fetchBatch', sequence: 300, digest },
  batch: { type: 'batch', sequence: 300, batch: [] },
  stable: { type: 'stable', stable },
  fetchState: { type: 'fetchState', sequence: 256, offset: 65_536 },
  state: { type: 'state', sequence: 256, checksum: '0123456789abcdef', offset: 65_536, bytes: new Uint8Array([5, 6]) },
};

const suspicion = { view: 3, replica: 1, signature: signature(6) };
const vouch = { digest, replica: 2, signature: signature(8) };
const change = {
  replaceReplica: { id: 'n4', newId: 'n5', publicKey: 'cd'.repeat(32) },
  addClients: [{ name: 'Zürich', publicKey: 'ef'.repeat(32) }],
  removeClients: ['c1'],
};
const checkpoint = { sequence: 256, bytes: 70_000, digest };
const transition = { epoch: 1, change, checkpoint, signatures: [{ replica: 2, signature: '05'.repeat(64) }] };
const reconfiguration = reconfigurationRequest(0, transition);

export const RECORDS_OF_VERSION_2: Record<string, PbftRecord> = {
  'view of a later epoch': { type: 'view', view: 4, epoch: 300 },
  'proposal of a reconfiguration': { type: 'proposal', vote, batch: [reconfiguration] },
  finalSnapshot: { type: 'finalSnapshot', checkpoint, checksum: '0123456789abcdef', name: 'taken-1' },
  transition: { type: 'transition', transition },
};

export const MESSAGES_OF_VERSION_2: Record<string, PbftMessage> = {
  'commit of a later epoch': { type: 'commit', vote, epoch: 300 },
  'requests with a reconfiguration': { type: 'requests', requests: [reconfiguration] },
  finalCheckpoint: {
    type: 'finalCheckpoint',
    checkpoint: { ...checkpoint, replica: 0, signature: signature(1) },
    change,
  },
  transition: { type: 'transition', transition, epoch: 1 },
  versionQuery: { type: 'versionQuery' },
  versionReply: { type: 'versionReply' },
  requestCheckpoint: { type: 'requestCheckpoint', sequence: 300 },
  suspect: { type: 'suspect', suspicions: [suspicion] },
  vouch: { type: 'vouch', vouches: [vouch], requests: [] },
  'vouch with its request': { type: 'vouch', vouches: [vouch], requests: [request] },
  vouchedPrePrepare: { type: 'vouchedPrePrepare', vote, batch: [request], vouches: [vouch] },
};

const bundled: Request = { ...request, bundle: [digest, 'cd'.repeat(32)] };
const withBundle = [bundled, { ...bundled, timestamp: 1 }, request];

export const RECORDS_OF_VERSION_6: Record<string, PbftRecord> = {
  serviceVersion: { type: 'serviceVersion', version: 6 },
  'serviceVersion of a later epoch': { type: 'serviceVersion', version: 6, epoch: 300 },
};

export const RECORDS_OF_VERSION_3: Record<string, PbftRecord> = {
  'proposal with a bundle': { type: 'proposal', vote, batch: withBundle },
};

export const MESSAGES_OF_VERSION_3: Record<string, PbftMessage> = {
  'requests with a bundle': { type: 'requests', requests: withBundle },
  'vouch with a bundle, in a later epoch': { type: 'vouch', vouches: [vouch], requests: [bundled], epoch: 300 },
  bundleQuery: { type: 'bundleQuery' },
  bundleReply: { type: 'bundleReply' },
};

export const RECORDS: Record<string, PbftRecord> = {
  identity: {
    type: 'identity',
    identity: { cluster: 'ledger', group: 0, id: 'n1', incarnation: 1 },
    mark: signature(5).subarray(32),
  },
  forgot: { type: 'forgot' },
  view: { type: 'view', view: 4 },
  newView: { type: 'newView', newView },
  proposal: { type: 'proposal', vote, batch: [request] },
  'proposal of a known batch': { type: 'proposal', vote, batch: null },
  prepared: { type: 'prepared', certificate },
  decided: { type: 'decided', certificate, batch: [request] },
  'decided with a known batch': { type: 'decided', certificate, batch: null },
  checkpoint: { type: 'checkpoint', stable },
  stable: { type: 'stable', stable, checksum: '0123456789abcdef', name: 'taken-262144-1-1' },
};

/** Returns one signed payload of each kind, by name. */
export function textsOf(cluster: Cluster): readonly (readonly [string, Uint8Array])[] {
  const votes = (['prePrepare', 'prepare', 'commit'] as const).map(
    (kind) => [kind, voteText(cluster, kind, vote, vote.replica)] as const,
  );
  return [
    ['request', requestText(cluster, request)],
    ...votes,
    ['checkpoint', checkpointText(cluster, stable, 0)],
    ['viewChange', viewChangeText(cluster, viewChange)],
    ['newView', newViewText(cluster, newView, 0)],
  ];
}

/** Returns one signed payload of each kind that only messages of version 2 carry. */
export const textsOfVersion2 = (cluster: Cluster): readonly (readonly [string, Uint8Array])[] => [
  ['suspicion', suspicionText(cluster, suspicion)],
  ['vouch', vouchText(cluster, vouch)],
  ['approval', approvalText(cluster, change, 1)],
  ['finalCheckpoint', finalCheckpointText(cluster, checkpoint, change, 1)],
  ['reconfiguration', reconfigurationText(cluster, reconfiguration)],
  ['commit of a later epoch', voteText(nextCluster(cluster, transition), 'commit', vote, 3)],
];

export const textsOfVersion3 = (cluster: Cluster): readonly (readonly [string, Uint8Array])[] => [
  ['bundle', bundleText(cluster, bundled.client, bundled.bundle!)],
];
