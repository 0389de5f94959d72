/** How a replica comes back from its disk: with all that it has said, so that it never says otherwise. */
import { outOfRange } from '@dsys/codec';
import { type Identity, isSameIdentity, type Recovered, type Recovery, WrongDisk } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { askOthers } from './catching-up.js';
import type { Cluster } from './cluster.js';
import { PbftCore } from './core.js';
import { write } from './durability.js';
import { execute } from './executing.js';
import { advance } from './normal-case.js';
import { type PbftOptions, withDefaults } from './options.js';
import { type Past, type PastSlot, replay } from './replay.js';
import { endOf, slotUpTo } from './slots.js';
import { lowWatermark, type PbftState, slotAt } from './state.js';
import type { Outputs, PbftTypes } from './types.js';
import { sayViewChange, takeProposals } from './view-change.js';

/** The disk was begun in a cluster of this name with other replicas, keys or limits. */
export class OtherCluster extends Error {
  override readonly name: string = 'OtherCluster';
  readonly code = 'other-cluster';

  constructor({ cluster, id }: Identity) {
    super(
      `Replica ${id} has begun in a cluster ${JSON.stringify(cluster)} with other replicas, keys or limits, and they are fixed for good. Start it with those that it had.`,
    );
  }
}

export function recover(
  cluster: Cluster,
  options: PbftOptions,
  recovery: Recovery,
  records: readonly StoredRecord[],
  now: number,
): Recovered<PbftTypes> {
  const settings = withDefaults(options);
  const { id, damage } = recovery;
  const replica = cluster.ids.indexOf(id);
  if (replica === -1) throw outOfRange('id', `a replica of ${JSON.stringify(cluster.name)}`, id);
  const identity: Identity = { cluster: cluster.name, group: 0, id, incarnation: settings.incarnation };
  const past = replay(records);
  if (past.identity !== null) {
    if (!isSameIdentity(past.identity, identity)) throw new WrongDisk(past.identity, identity);
    if (past.mark!.some((byte, i) => byte !== cluster.mark[i])) throw new OtherCluster(identity);
  }
  const isDamaged = damage !== null || past.hasForgotten;
  const abstains = isDamaged ? 'damaged' : settings.incarnation > 1 ? 'replaced' : null;
  const s = begin({ cluster, settings, identity, replica, abstains }, recovery, past, now);
  const out: Outputs = [];
  if (abstains !== null) out.push({ type: 'event', event: { type: 'abstains', reason: abstains } });
  if (past.identity === null || damage !== null) s.toWrite.push({ type: 'head' });
  for (const name of recovery.snapshots) if (name !== s.base?.name) out.push({ type: 'removeSnapshot', name });
  if (s.base !== null && s.base.stable.sequence > s.handed) {
    s.handed = s.base.stable.sequence;
    out.push({ type: 'install', index: endOf(s.handed), name: s.base.name });
  }
  goOn(s, past, now, out);
  return { core: new PbftCore(s), outputs: out };
}

/** Says again what the disk holds: nobody knows what had left before the crash. */
function goOn(s: PbftState, past: Past, now: number, out: Outputs): void {
  if (s.isActive && past.newView !== null) {
    const missing = past.newView.proposals.filter(
      ({ sequence }) => (s.slots.get(sequence)?.proposal?.view ?? -1) < s.view,
    );
    takeProposals(s, { ...past.newView, proposals: missing });
  }
  s.nextSequence = Math.max(lowWatermark(s), s.handed, ...s.slots.keys()) + 1;
  for (const slot of s.slots.values()) advance(s, slot, out);
  sayViewChange(s, now, out);
  execute(s, now, out);
  s.movedAt = now - 10 * s.settings.resendMs; // The others are asked at once what has happened meanwhile.
  if (past.identity !== null) askOthers(s, now, out);
  write(s, now, out);
}

type Given = Pick<PbftState, 'cluster' | 'settings' | 'identity' | 'replica' | 'abstains'>;

function begin(given: Given, recovery: Recovery, past: Past, now: number): PbftState {
  const { id, boot, appliedIndex, nextPosition, damage, snapshots } = recovery;
  const { cluster, settings, identity, replica, abstains } = given;
  const base = past.base !== null && snapshots.includes(past.base.name) ? past.base : null;
  // Each field by its name: a state that begins as a copy of another object has a shape of its own in each engine's eyes, and all code is compiled anew for it.
  const s: PbftState = {
    cluster,
    settings,
    identity,
    replica,
    abstains,
    id,
    others: cluster.ids.filter((other) => other !== id),
    boot,
    view: past.view,
    isActive: past.view === (past.newView?.view ?? 0),
    durableView: past.view,
    newView: past.newView,
    isNewViewDurable: past.newView !== null,
    pastViews: [],
    viewChanges: cluster.ids.map(() => null),
    accused: [],
    attempts: 0,
    slots: new Map(),
    nextSequence: 1,
    handed: slotUpTo(appliedIndex),
    applied: slotUpTo(appliedIndex),
    appliedBefore: appliedIndex,
    waiting: new Map(),
    open: new Map(),
    queue: [],
    answers: new Map(),
    timed: null,
    viewChangeAt: null,
    resendAt: now + settings.resendMs,
    told: null,
    answered: cluster.ids.map(() => 0),
    movedAt: now,
    // Its view may have begun behind a checkpoint that its own snapshots have yet to reach: no slot up to there is voted on.
    stable: past.stable,
    checkpoints: new Map(),
    taken: [],
    digesting: null,
    base,
    outdated: [],
    snapshotNumber: 0,
    transfer: null,
    receiving: null,
    lent: [],
    reads: [],
    toWrite: [],
    toWriteLater: [],
    inFlight: [],
    lastId: 0,
    position: nextPosition - 1,
    resumeAt: damage?.resumeAt ?? null,
    writeAgainAt: null,
    isEssentialRefused: false,
  };
  // A damaged disk begins anew: its records are freed, so what is left of the slots is asked for again.
  if (damage === null) for (const slot of past.slots.values()) bringBack(s, slot);
  return s;
}

function bringBack(s: PbftState, { sequence, proposal, prepared, decided, batches, since }: PastSlot): void {
  const slot = slotAt(s, sequence);
  slot.bodies = Array.from(batches, ([digest, batch]) => ({ digest, batch, isDurable: true }));
  slot.since = since;
  slot.proposal = proposal;
  slot.isProposalDurable = proposal !== null;
  slot.prepared = prepared;
  slot.isPreparedDurable = prepared !== null;
  slot.decided = decided;
}
