/**
 * Fingerprints for model checking. Derived state is omitted, as are the sizes and positions that only affect when the log
 * is compacted. Ring hashes are omitted from rings and messages, so that rings that differ only by renaming are equal.
 */

import type { Rename } from '@dsys/core';
import {
  byWrite,
  type Context,
  context,
  entry,
  labeled,
  node,
  nodes,
  omit,
  ordered,
  type Print,
  structural,
  time,
  unordered,
} from '@dsys/core/fingerprint';
import type { StoredRecord } from '@dsys/wal';
import { CODEC, type VersionedCodec } from './codec/versioned-codec.ts';
import type { RingPlan } from './configuration/cluster.ts';
import type { QuorumMessage } from './message.ts';
import type { RingPosition } from './rebalancing/ring-transition.ts';
import { renamed } from './records/version-vector.ts';
import type { QuorumState } from './state.ts';
import { type ReplayedState, replay } from './storage/replay.ts';

const members = unordered(labeled({ id: node }));

/** The first ring comes from the configuration, and is the same in all states. */
const ring: Print<RingPlan | null> = (plan, at) =>
  plan === null ? '-' : plan.version === 1 ? '1' : `${plan.version}${members(plan.members, at)}`;

const NAMES = {
  id: node,
  home: node,
  lost: nodes,
  by: (name: string, { rename }: Context) => JSON.stringify(renamed(name, rename)),
  now: ring,
  next: ring,
};
const message = labeled({
  ...NAMES,
  at: ({ stage, epoch, diskId }: RingPosition) => (diskId === undefined ? `${stage}` : `${stage}/${epoch}/${diskId}`),
});

const byNode: Print<Iterable<readonly [string, unknown]>> = ordered(entry(node, (it, at) => value(it, at)));
const value: Print<unknown> = structural({
  ...NAMES,
  at: time,
  to: (to: string | string[], at) => (typeof to === 'string' ? node(to, at) : ordered(node)(to, at)),
  heard: byNode,
  unverified: byNode,
  records: byNode,
  reports: byNode,
  firstDiskIds: byNode,
  promises: byNode,
  pages: byNode,
  acceptors: nodes,
  accepts: nodes,
  covered: nodes,
  refused: nodes,
});

const state = structural<QuorumState>(
  {
    id: node,
    settings: omit,
    maxStoredValueBytes: omit,
    lastOversized: omit,
    initialPlacement: omit,
    placement: omit,
    merkleTree: omit,
    pendingRecords: omit,
    tables: unordered(entry(node, unordered(value))),
    peerStages: byNode,
    versions: byNode,
    links: byNode,
    suspected: nodes,
    down: nodes,
    unansweredSince: unordered(entry(node, time)),
    conflictingRings: ordered(entry(value, nodes)),
    writesInFlight: byWrite(structural({ id: omit }, value)),
    // The `RingPosition` of a reply is overwritten when it is sent.
    deferredReplies: byWrite(structural({ id: omit, to: node, message: structural({ ...NAMES, at: omit }) }, value)),
    membershipWriteId: (id, _, s) =>
      s.issuedRings === s.rings && s.issuedMembership === s.durableMembership ? '' : `${id - s.lastId}`,
    lastId: omit,
    position: omit,
    resumePosition: omit,
    loggedBytes: omit,
    liveBytes: omit,
    heapBytes: omit,
    compaction: omit,
  },
  value,
);

const stored = structural<ReplayedState>(
  {
    kept: (kept, at) =>
      unordered(entry(node, unordered(value)))(
        [...kept].filter(([, { size }]) => size > 0),
        at,
      ),
  },
  value,
);

/** Returns the fingerprint of a state at time `now`. */
export const fingerprintState = (s: QuorumState, now: number, rename?: Rename): string =>
  state(s, context(rename, now));

/** Returns the fingerprint of an in-flight message. */
export const fingerprintMessage = (sent: QuorumMessage, rename?: Rename): string => message(sent, context(rename));

/** Returns the fingerprint of the state that recovery reconstructs from these records. */
export const fingerprintRecords = (
  records: readonly StoredRecord[],
  rename?: Rename,
  codec: VersionedCodec = CODEC,
): string => stored(replay(records, codec), context(rename));
