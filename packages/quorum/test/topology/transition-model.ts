/**
 * A model of membership changes, built on the real `transition` and transfer plan. It tracks the copies of one key that
 * was written to all its replicas. Operators' commands arrive in any order and at any step, because they may be based on
 * an old epoch. The agreement is taken for granted here: see `agreement-model.ts`.
 */
import { isDeepStrictEqual } from 'node:util';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import { checkCluster, placementOf, preferenceListOf } from '../../src/configuration/cluster.ts';
import { joined, NEW, preferenceListsOf } from '../../src/rebalancing/ring-transition.ts';
import { hasWork, mayRelease, targetsOf } from '../../src/rebalancing/transfer-plan.ts';
import { awaitedIn, completeRingOf, diskOf, idsOf, isSettled, participantsOf } from '../../src/topology/topology.ts';
import { transition } from '../../src/topology/transition.ts';
import { firstTopology, membersOf } from './fixtures.ts';
import { cached, search } from './search.ts';

const REAL_RULES = { transition, mayRelease };

/**
 * Searches all behaviours of a store with these `members`, in which operators make `requests` calls for any of the
 * `targets`, up to `losses` nodes are declared lost, and up to `wipes` disks are emptied. `rules` replaces real rules.
 */
export function checkTransition({ members, targets, n, key, requests, losses, wipes, rules = {} }) {
  const all = [...new Set([...members, ...targets.flat()])].sort();
  const epochs = new Epochs({ all, n, key, rules: { ...REAL_RULES, ...rules } });
  const first = epochs.intern(firstTopology(members));
  const operatorCalls = targets.flatMap((ids) => [
    ...[false, true].map((replace) => changeTo(ids, [], replace)),
    // A call that names a lost node replaces a pending change with or without `replace`.
    ...all.map((id) => changeTo(without(ids, id), [id], false)),
  ]);

  /** Enters the next epoch. A node that no longer takes part is shut down, and its copy is gone. */
  const enter = (state, epoch) => ({
    ...state,
    epoch,
    done: [],
    copies: state.copies.filter((id) => epoch.participants.includes(id)),
    emptied: state.emptied.filter((id) => epoch.admitted.includes(id)),
  });
  const isUp = ({ epoch, emptied }, id) => epoch.admitted.includes(id) && !emptied.includes(id);

  /** The steps that the nodes take by themselves. */
  function* nodeSteps(state) {
    const { epoch, done, copies, emptied } = state;
    for (const id of epoch.participants)
      if (!isUp(state, id)) yield [`admit ${id}`, enter({ ...state, emptied: without(emptied, id) }, epoch.admit(id))];
    for (const id of epoch.hasWork ? epoch.awaited : []) {
      if (done.includes(id) || !isUp(state, id)) continue;
      const { to, releases } = copies.includes(id) ? epoch.planOf(id) : { to: [], releases: false };
      if (!to.every((other) => isUp(state, other))) continue;
      const sent = union(copies, to);
      const isEarly = releases && !epoch.replicas.every((replica) => sent.includes(replica));
      const after = { ...state, done: union(done, [id]), copies: releases ? without(sent, id) : sent, isEarly };
      yield [`${id} transfers${releases ? ' and deletes' : ''} its copy`, after];
    }
    const isDone = (id) => (epoch.hasWork ? done.includes(id) : isUp(state, id));
    if (!epoch.isSettled && epoch.awaited.every(isDone)) yield ['advance', enter(state, epoch.advance())];
  }

  function* stepsFrom(state) {
    const { epoch, copies, emptied } = state;
    yield* nodeSteps(state);
    if (epoch.writeSet.every((id) => isUp(state, id)))
      yield ['write', { ...state, copies: epoch.writeSet, tolerated: epoch.smallestWriteSet }];
    for (const id of state.wipes > 0 ? epoch.admitted : []) {
      const after = { ...state, wipes: state.wipes - 1, tolerated: Math.max(0, state.tolerated - 1) };
      yield [`empty the disk of ${id}`, { ...after, copies: without(copies, id), emptied: union(emptied, [id]) }];
    }
    for (const { label, command } of state.requests > 0 ? operatorCalls : []) {
      const { length } = command.lost;
      const next = length > state.losses ? epoch : epoch.after(label, command);
      if (next === epoch) continue;
      const tolerated = Math.max(0, Math.min(state.tolerated - length, next.topology.target.length));
      yield [label, enter({ ...state, requests: state.requests - 1, losses: state.losses - length, tolerated }, next)];
    }
  }

  const nodesKeyOf = ({ epoch, copies, done, emptied }) => `${epoch.index} ${copies} ${done} ${emptied}`;
  const settling = new Set();

  /** Whether the nodes reach the target by themselves. */
  function settles(start) {
    const path = new Set();
    for (let state = start; !settling.has(nodesKeyOf(state));) {
      if (path.has(nodesKeyOf(state))) return false;
      path.add(nodesKeyOf(state));
      const [step] = nodeSteps(state);
      if (step === undefined && !state.epoch.isFinal) return false;
      if (step === undefined) break;
      if (step[1].epoch.target !== state.epoch.target) return false;
      state = step[1];
    }
    for (const each of path) settling.add(each);
    return true;
  }

  function violationIn(state) {
    const { epoch, copies, tolerated, isEarly } = state;
    if (!epoch.isWellFormed) return 'every epoch is well-formed';
    if (isEarly) return 'a copy is deleted only once all replicas have it';
    if (copies.length < tolerated) return 'only faults reduce the number of copies';
    if (tolerated > 0 && epoch.readable.some((id) => isUp(state, id) && !copies.includes(id)))
      return 'a replica that serves reads has the key';
    if (epoch.isSettled && copies.some((id) => !epoch.replicas.includes(id))) return 'no surplus copy remains';
    return settles(state) ? null : 'the nodes reach the target';
  }

  return search({
    initial: {
      epoch: first,
      copies: first.writeSet,
      // The number of copies that the faults since the last write leave at least.
      tolerated: first.writeSet.length,
      done: [],
      emptied: [],
      isEarly: false,
      requests,
      losses,
      wipes,
    },
    keyOf: (s) => `${nodesKeyOf(s)} ${s.tolerated}${s.requests}${s.losses}${s.wipes}${+s.isEarly}`,
    stepsFrom,
    violationIn,
  });
}

/** Caches the results of the real functions for each topology, disregarding the counters that grow without bound. */
class Epochs {
  byShape = new Map();
  placements = new Map();

  constructor({ all, n, key, rules }) {
    Object.assign(this, { key, rules, cluster: checkCluster({ cluster: 'test', nodes: membersOf(all), n }) });
  }

  intern(topology) {
    const { now, next, step, isCleaning, target, draining, lost, disks } = topology;
    const lists = [now.members, next?.members ?? [], target, draining].map(idsOf);
    const shape = JSON.stringify([lists, step, isCleaning, lost, disks.map(({ id, state }) => id + state)]);
    return cached(this.byShape, shape, () => this.describe(topology));
  }

  placed = (plan) => plan && cached(this.placements, `${idsOf(plan.members)}`, () => placementOf(this.cluster, plan));

  describe(topology) {
    const { key, rules } = this;
    const { now, next, step, lost, target, draining, disks } = topology;
    const rings = { now: this.placed(now), next: this.placed(next), step, lost, topology };
    const placement = step === NEW ? rings.next : rings.now;
    const homes = preferenceListsOf({ rings }, key);
    const replicas = preferenceListOf(this.placed(completeRingOf(topology)), key);
    const [successors, plans] = [new Map(), new Map()];
    const after = (label, command) =>
      cached(successors, label, () => {
        const result = rules.transition(topology, command);
        return result === 'other-change' ? epoch : this.intern(result);
      });
    const epoch = {
      index: this.byShape.size,
      topology,
      target: `${idsOf(target)}`,
      participants: participantsOf(topology),
      awaited: awaitedIn(topology),
      admitted: idsOf(disks),
      hasWork: hasWork(topology),
      isSettled: isSettled(topology),
      isFinal: next === null && isDeepStrictEqual([now.members, lost, draining], [target, [], []]),
      isWellFormed: this.isWellFormed(topology),
      replicas,
      readable: replicas.filter((id) => diskOf(topology, id)?.state === 'filled'),
      writeSet: joined(homes).toSorted(),
      smallestWriteSet: Math.min(target.length, ...homes.map(({ length }) => length)),
      after,
      advance: () => after('advance', { type: 'advance', isPrefixUsed: false }),
      admit: (id) => after(id, { type: 'admit', id, diskId: 100 + topology.epoch, incarnation: 1 }),
      planOf: (id) =>
        cached(plans, id, () => {
          const node = { id, rings, placement };
          return { to: targetsOf(node, id, key), releases: rules.mayRelease(node, id, key) };
        }),
    };
    return epoch;
  }

  survivesCodec(topology) {
    const message = { type: 'decided', at: { stage: 6, mark: 0n, epoch: 1, diskId: 1 }, topology };
    try {
      return isDeepStrictEqual(decodeMessage(this.cluster, encodeMessage(this.cluster, message)), message);
    } catch {
      return false;
    }
  }

  isWellFormed(topology) {
    const { lost, target, disks, draining, now, next } = topology;
    const inRings = idsOf([...now.members, ...(next?.members ?? [])]);
    return (
      this.survivesCodec(topology) &&
      !idsOf([...target, ...disks, ...draining]).some((id) => lost.includes(id)) &&
      lost.every((id) => inRings.includes(id)) &&
      idsOf(disks).every((id) => participantsOf(topology).includes(id))
    );
  }
}

const changeTo = (ids, lost, replace) => ({
  label: `change to ${ids}${lost.length > 0 ? `, lost ${lost}` : ''}${replace ? ', replacing' : ''}`,
  command: { type: 'change', members: membersOf(ids), lost, replace },
});

const without = (ids, id) => ids.filter((each) => each !== id);
const union = (a, b) => (b.every((id) => a.includes(id)) ? a : [...new Set([...a, ...b])].sort());

/** Returns the targets of the commands add, remove, replace and cancel. */
export const targetsFor = (members, joining) => [
  [...members, joining],
  members.slice(1),
  [...members.slice(1), joining],
  members,
];

/** Returns one key for each way in which the targets place a key, starting with the one that they move most. */
export function distinctKeys({ targets, n }) {
  const rings = targets.map((ids) => checkCluster({ cluster: 'test', nodes: membersOf(ids), n }));
  const homesIn = (key) => rings.map((ring) => preferenceListOf(ring, key).toSorted());
  const spreadOf = (key) => new Set(homesIn(key).map(String)).size;
  const keys = new Map(Array.from({ length: 500 }, (_, i) => [homesIn(`key/${i}`).join(' '), `key/${i}`]));
  return [...keys.values()].sort((a, b) => spreadOf(b) - spreadOf(a));
}
