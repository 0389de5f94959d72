/** How a node comes back from its disk. Its records are there; requests begin anew. */
import {
  type Identity,
  isSameIdentity,
  type Recovering,
  type Recovery,
  seededRandom,
  split,
  WrongDisk,
} from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import { identityOf, type Placement, placementOf, type RingPlan } from './cluster.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import { from, QuorumCore } from './core.js';
import { persistChanges, shelve } from './disk.js';
import type { ReplicaHistory } from './disk-record.js';
import { hasLostDisk, leaveBehind, reach } from './membership-change.js';
import { type QuorumOptions, withDefaults } from './options.js';
import { beginMoving } from './rebalance.js';
import { startRefill } from './refill.js';
import { type Past, replaying } from './replay.js';
import { firstRings, MOVING, NEW, type PlacedRings, REST } from './ring-transition.js';
import type { Outputs, QuorumState } from './state.js';
import type { QuorumTypes } from './types.js';

/** The disk was begun with another N or other ranges; or with other nodes, and they have not changed since. */
export class ClusterConfigMismatch extends Error {
  override readonly name: string = 'OtherRing';
  readonly code = 'other-ring';

  constructor({ cluster, id }: Identity) {
    super(
      `Node ${id} has begun ${JSON.stringify(cluster)} with another ring: other nodes, another n, or other ranges. Start it with those that it had. Nodes are changed by changeMembers, and the others are fixed for good.`,
    );
  }
}

/** A node from the records of its disk, in pieces: see `inPieces`. */
export function* recovering(
  given: Placement,
  options: QuorumOptions,
  { id, boot, nextPosition, damage }: Recovery,
  records: readonly StoredRecord[],
  spelling: Spelling = SPELLING,
  refills = false,
): Recovering<QuorumTypes> {
  const settings = withDefaults(options);
  const past = yield* replaying(records, spelling);
  const founding = foundingFor(id, given, past);
  if (past.identity !== null) {
    const identity = identityOf(founding, id, settings.incarnation);
    if (!isSameIdentity(past.identity, identity)) throw new WrongDisk(past.identity, identity);
    if (past.mark !== founding.rules) throw new ClusterConfigMismatch(identity);
  }
  const isFounder = founding.ids.includes(id) && settings.incarnation === 1 && damage === null;
  const rings = ringsIn(past, founding, { id, isFounder, isWhole: damage === null });
  if (past.identity !== null && rings.now.version === 1 && rings.now.mark !== founding.mark)
    throw new ClusterConfigMismatch(past.identity);
  // A damaged log can only be left behind: the node begins anew, and the other replicas have its records.
  const hadMemory = damage === null ? past.memory : null;
  const memory: ReplicaHistory = hadMemory ?? { life: boot, losses: 0, hasForgotten: damage !== null };
  const s: QuorumState = {
    id,
    boot,
    placement: rings.step === NEW ? rings.next! : rings.now,
    rings,
    ringsWanted: rings,
    ringsAsked: past.rings === null ? null : rings,
    ringsAskedBy: 0,
    stages: new Map(),
    changing: new Map(),
    nextChanges: [],
    forgetPeersAt: null,
    conflicts: new Map(),
    choiceHeard: 0,
    askAt: 0,
    moving: null,
    refill: null,
    settings,
    highestVersion: spelling.highest,
    versions: new Map(),
    random: split(seededRandom(settings.seed), `${id} ${boot}`),
    hadBegun: past.identity !== null || damage !== null,
    memory,
    memoryAsked: hadMemory,
    collected: past.collected,
    collectedAsked: past.collected,
    shelves: new Map([[id, new Map()]]),
    tree: new Map(),
    deleted: new Set(),
    pending: new Map(),
    changes: [],
    inFlight: [],
    replies: [],
    lastId: 0,
    position: nextPosition - 1,
    resumeAt: damage?.resumeAt ?? null,
    writeAgainAt: null,
    areDropsRefused: false,
    isTidying: false,
    loggedBytes: 0,
    liveBytes: 0,
    pass: null,
    requests: new Map(),
    lastNumber: 0,
    silent: new Set(),
    compareAt: 0,
    comparedWith: 0,
    handOffAt: 0,
    collectAt: 0,
    collection: null,
  };
  if (damage === null) {
    for (const { home, key, record } of past.kept.values()) {
      shelve(s, { home: home ?? id, key, record });
      yield;
    }
    for (const { bytes } of records) s.loggedBytes += bytes.length;
  }
  return (now) => {
    s.askAt = now;
    s.compareAt = now + settings.antiEntropyIntervalMs;
    s.handOffAt = now + settings.handoffIntervalMs;
    s.collectAt = now + settings.tombstoneGcIntervalMs;
    if (refills && hasLostDisk(s)) startRefill(s, now);
    const out: Outputs = [];
    if (memory.hasForgotten || settings.incarnation > 1)
      out.push({ type: 'event', event: { type: 'forgot', reason: memory.hasForgotten ? 'damaged' : 'replaced' } });
    if (rings.now.version > 1 || rings.next !== null) reach(s, out);
    if (rings.step === MOVING) beginMoving(s);
    // A change may have taken back that a node is gone: keys that wait for that node stay until the change ends.
    if (rings.step === REST && rings.now.version > 1) leaveBehind(s);
    persistChanges(s, out);
    return { core: new QuorumCore(s), outputs: from(s, out) };
  };
}

/**
 * The first ring, as this node may begin with it. While a node waits to join, it can be started with nodes that name it already. It must
 * not take itself for one of them: when others then tell of a ring without it, it would think that it has left.
 */
function foundingFor(id: NodeId, given: Placement, { rings }: Past): Placement {
  if (rings?.standing !== 'new' || rings.now.members.some((member) => member.id === id)) return given;
  const members = given.members.filter((member) => member.id !== id);
  // With itself alone it would begin a store of its own.
  return placementOf(given, { ...given, members: members.length > 0 ? members : rings.now.members });
}

/**
 * The rings by which the node goes on. With a damaged disk, and on one that is not its first, it asks others whether there are newer
 * ones; and so does a node that is to join.
 */
function ringsIn(
  { rings }: Past,
  founding: Placement,
  { id, isFounder, isWhole }: { readonly id: NodeId; readonly isFounder: boolean; readonly isWhole: boolean },
): PlacedRings {
  if (rings === null) return firstRings(founding, isFounder ? 'member' : 'new');
  const hasSelf = (ring: RingPlan) => ring.members.some((member) => member.id === id);
  if (rings.standing === 'new' && (rings.now.version === 1 || !hasSelf(rings.now))) return firstRings(founding, 'new');
  // Others may have taken the next ring for good, and the nodes of the one before may be gone.
  const isReplaced = !isWhole && rings.step === NEW && hasSelf(rings.next!);
  const now = withAddresses(placementOf(founding, isReplaced ? rings.next! : rings.now), founding);
  if (!isWhole || rings.standing === 'new') return firstRings(now, 'new');
  return { ...rings, now, next: rings.next === null ? null : placementOf(founding, rings.next) };
}

/** The first nodes may be given other addresses at each start; and the disk of a restored store may know none. */
const withAddresses = (now: Placement, { mark, members }: Placement): Placement =>
  now.mark === mark ? { ...now, members: now.members.map((member, i) => ({ ...member, ...members[i] })) } : now;
