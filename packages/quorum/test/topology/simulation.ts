/**
 * A randomized simulation of operators and permanent failures. Rival operators add, remove and replace nodes, and declare
 * them lost at any step. Disks are emptied or corrupted, lost nodes return, and the network drops, repeats and reorders.
 */
import { below, chance, pick, seededRandom } from '@dsys/core';
import { bytesOf, Scenario, textOf } from '@dsys/scenario-kit';
import { MemoryDisk } from '@dsys/wal';
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { quorum } from '../../src/protocol.ts';
import { NEW, STEPS } from '../../src/rebalancing/ring-transition.ts';
import { isSameRecord, valuesOf } from '../../src/records/record.ts';
import { isFilled } from '../../src/topology/own-disk.ts';
import { compareEpochs, idsOf, isSettled, participantsOf } from '../../src/topology/topology.ts';

/** The situations that a large number of seeds must cover. */
export const CASES = [
  'a joining node is lost',
  'a leaving node is lost',
  'a staying node is lost',
  'a node is lost at the step new',
  'a lost node returns',
  'a disk is emptied',
  'a disk is emptied during a change',
  'a log is corrupted',
  'a disk is refilled',
  'operators request different members',
  'a request is refused',
  'a change is rolled back',
  'an epoch is forced',
  'copies are kept for a lost replica',
  'a key is deleted',
];

const POOL = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];
const OPTIONS = {
  requestTimeoutMs: 400,
  antiEntropyIntervalMs: 300,
  handoffIntervalMs: 300,
  tombstoneGcIntervalMs: 300,
  compactAfterBytes: 4_000,
};
const EVENTS = 2_000;
const REGISTER = 'lock/register';

/** Runs one seed, and returns the cases that occurred. Throws if an invariant is violated. */
export function simulate(seed) {
  const world = new World(seed);
  try {
    world.run();
  } catch (error) {
    const replay = `DSYS_SEED=${seed} npx vitest run test/topology/simulation.test.ts`;
    throw new Error(`Seed ${seed}: ${error.message}\n${world.describe()}\nReplay: ${replay}`, { cause: error });
  }
  return world.cases;
}

class World extends Scenario {
  cases = new Set();
  history = [];
  /** The current disk of each node that was ever started. */
  disks = new Map();
  /** The disks that were emptied, corrupted or declared lost. */
  deadDisks = new Set();
  declaredLost = [];
  /** The write quorum of each acknowledged write, by key. Every key is written once, and then perhaps deleted. */
  written = new Map();
  deleted = new Map();
  callbacks = new Map();
  epochs = new Map();
  seen = new WeakSet();
  latest = null;
  smallestRing = Number.POSITIVE_INFINITY;
  register = { issued: 0, acknowledged: 0, isBusy: false };
  pendingChanges = 0;
  lastKey = 0;
  hasChanged = false;

  constructor(seed) {
    const random = seededRandom(seed);
    const founders = POOL.slice(0, pick(random, [2, 3, 3, 3, 4, 4]));
    const n = pick(random, [2, 3, 3]);
    const nodes = founders.map((id) => ({ id }));
    super(quorum({ cluster: 'sim', nodes, n, prefixes: { 'lock/': 'linearizable' } }), OPTIONS);
    Object.assign(this, { random, founders, n, lossRate: pick(random, [0, 0.01, 0.05]) });
    this.watch = (id, input, outputs) => this.observe(id, input, outputs);
  }

  run() {
    for (const id of this.founders) this.startEmpty(id);
    this.runQuietly(() => this.latest !== null);
    for (let i = 0; i < 8; i++) this.write();
    this.settle();
    // Each permanent failure waits for a random step, because some steps are short.
    const failures = Array.from({ length: below(this.random, 4) }, () => ({
      step: below(this.random, STEPS.length),
      after: below(this.random, EVENTS / 2),
    }));
    for (let event = 0; event < EVENTS; event++) {
      const due = failures.findIndex(({ step, after }) => event >= after && step === this.latest.step);
      if (due !== -1 && chance(this.random, 0.1)) this.failPermanently(failures.splice(due, 1));
      else this.randomEvent();
      this.checkCopies();
    }
    this.recover();
    this.checkEnd();
  }

  randomEvent() {
    const { random } = this;
    const draw = below(random, 1_000);
    if (draw < 25) this.write();
    else if (draw < 32) this.deleteKey();
    else if (draw < 47) this.useRegister();
    else if (draw < 51) this.changeMembers([]);
    else if (draw < 54) this.crashOrRestart();
    else if (draw < 56) this.partition(...POOL.filter(() => chance(random, 0.2)));
    else if (draw < 64) this.repair();
    else if (draw < 65) this.full.add(pick(random, POOL));
    else this.progress(this.lossRate);
  }

  /** Completes a write, delivers a message or advances time. */
  progress(lossRate) {
    const { random, mail } = this;
    const writers = [...this.nodes.values()].filter(({ writing }) => writing.length > 0);
    if (writers.length > 0 && (mail.length === 0 || chance(random, 0.25)))
      this.flush(pick(random, writers).id, 1 + below(random, 3));
    else if (mail.length > 0 && !chance(random, 0.005)) {
      const index = chance(random, 0.8) ? 0 : below(random, mail.length);
      // A coordinator sends an `update` only once, because a second copy would be applied as another write.
      const isRepeated = chance(random, lossRate) && mail[index].message.type !== 'update';
      const envelope = isRepeated ? mail[index] : mail.splice(index, 1)[0];
      if (!chance(random, lossRate)) this.inject(envelope);
    } else {
      const [next] = [...this.nodes.keys()].sort((a, b) => this.deadline(a) - this.deadline(b) || 0);
      if (next !== undefined && Number.isFinite(this.deadline(next))) this.wake(next);
      else this.now += 100;
    }
    this.runCallbacks();
  }

  // Clients

  call(id, input, callback) {
    this.callbacks.set(this.request(id, input), { node: this.node(id), boot: this.state(id).boot, callback });
  }

  runCallbacks() {
    for (const [ref, { node, boot, callback }] of this.callbacks) {
      const isGone = this.nodes.get(node.id) !== node || node.core.state.boot !== boot;
      const answer = node.answers.get(ref) ?? (isGone ? { outcome: 'unknown' } : undefined);
      if (answer === undefined) continue;
      this.callbacks.delete(ref);
      callback(answer);
      this.hasChanged = true;
    }
  }

  /** Returns a node that a load balancer would consider ready. */
  readyNode(isAllowed = () => true) {
    const ready = [...this.nodes.keys()].filter((id) => {
      const { rings, control } = this.state(id);
      return rings.standing === 'member' && !control.isUnconfirmed && isAllowed(id);
    });
    return ready.length === 0 ? null : pick(this.random, ready);
  }

  put(id, key, text, { w, context = [] }, callback) {
    const standIns = !key.startsWith('lock/') && chance(this.random, 0.3);
    this.call(id, { type: 'put', key, value: text && bytesOf(text), context, timeMs: 0, w, standIns }, callback);
  }

  write() {
    const id = this.readyNode();
    if (id === null) return;
    const [key, w] = [`key/${++this.lastKey}`, 1 + below(this.random, this.n)];
    this.put(id, key, key, { w }, ({ outcome }) => outcome === 'stored' && this.written.set(key, w));
  }

  deleteKey() {
    const id = this.readyNode();
    if (id === null || this.written.size === 0) return;
    const key = pick(this.random, [...this.written.keys()]);
    this.call(id, { type: 'get', key, r: 0 }, ({ values, seen }) => {
      if (values?.length !== 1 || !this.nodes.has(id)) return;
      this.written.delete(key);
      this.put(id, key, null, { w: this.n, context: seen }, ({ outcome }) => {
        if (outcome !== 'stored') return;
        this.deleted.set(key, this.n);
        this.cases.add('a key is deleted');
      });
    });
  }

  /** Writes rising numbers to a linearizable key, and checks that no read returns a number that was overwritten. */
  useRegister() {
    const { register } = this;
    const id = this.readyNode();
    if (id === null) return;
    if (!register.isBusy && chance(this.random, 0.5)) {
      const value = ++register.issued;
      register.isBusy = true;
      return this.put(id, REGISTER, `${value}`, { w: 0 }, ({ outcome }) => {
        register.isBusy = false;
        if (outcome === 'stored') register.acknowledged = value;
        // Such a write may take effect at any later time.
        if (outcome === 'unknown') register.uncertain = [...(register.uncertain ?? []), value];
      });
    }
    const least = register.acknowledged;
    this.call(id, { type: 'get', key: REGISTER, r: 0 }, ({ outcome, values }) => {
      if (outcome !== 'found' || !this.survivesFailures(2)) return;
      const value = values.length === 0 ? 0 : Number(textOf(values[0]));
      if (value < least && !register.uncertain?.includes(value))
        throw new Error(`${id} read ${value} after ${least} was acknowledged`);
    });
  }

  /** Whether a write on this many disks must have survived. */
  survivesFailures = (copies) => this.deadDisks.size < Math.min(copies, this.smallestRing) && this.latest.forced === 0;

  // Operators

  /** An operator changes the members that one node reports, which may be outdated. */
  changeMembers(lost) {
    const { random } = this;
    const at = this.readyNode((id) => !this.declaredLost.includes(id) && this.state(id).rings.topology !== undefined);
    if (at === null) return;
    const { topology } = this.state(at).rings;
    let ids = idsOf(chance(random, 0.7) ? topology.target : topology.now.members).filter(
      (id) => !this.declaredLost.includes(id),
    );
    const unused = POOL.filter((id) => !this.disks.has(id));
    if (ids.length > 2 && chance(random, 0.5)) ids = ids.toSpliced(below(random, ids.length), 1);
    for (const id of unused.slice(0, Math.max(2 - ids.length, below(random, 3)))) {
      ids.push(id);
      this.startEmpty(id);
    }
    if (ids.length === 0) return;
    if (this.pendingChanges++ > 0) this.cases.add('operators request different members');
    const instead = chance(random, 0.4);
    this.history.push(`${this.now}: ${at} is asked for ${ids}, lost ${lost}, replace ${instead}`);
    this.call(at, { type: 'changeNodes', nodes: ids.map((id) => ({ id })), lost, instead }, ({ outcome }) => {
      this.pendingChanges--;
      if (outcome === 'other-change') this.cases.add('a request is refused');
    });
  }

  // Failures

  startEmpty(id) {
    this.disks.set(id, { disk: new MemoryDisk(), keys: new Set(), everHeld: new Set() });
    this.start(id);
  }

  start(id) {
    this.boot(id, { diskId: 1 + below(this.random, 2 ** 32), seed: POOL.indexOf(id) }, this.disks.get(id).disk);
    this.noteKeys(id);
  }

  crashOrRestart() {
    const id = pick(this.random, [...this.disks.keys()]);
    this.history.push(`${this.now}: ${id} crashes or restarts`);
    if (this.nodes.has(id) && chance(this.random, 0.5)) this.stop(id);
    else this.start(id);
  }

  repair() {
    this.heal();
    this.full.clear();
    for (const id of this.disks.keys()) {
      if (this.nodes.has(id) || (this.declaredLost.includes(id) && chance(this.random, 0.8))) continue;
      if (this.declaredLost.includes(id)) this.cases.add('a lost node returns');
      this.start(id);
    }
  }

  /** Destroys a disk or a node, provided that one node with the latest epoch survives. */
  failPermanently() {
    const { random, latest } = this;
    const id = pick(random, participantsOf(latest));
    const survivors = idsOf(latest.now.members).filter(
      (other) => other !== id && this.isIntact(other) && idsOf(latest.target).includes(other),
    );
    if (survivors.length === 0 || this.declaredLost.includes(id)) return;
    if (chance(random, 0.6)) return this.declareLost(id);
    // An operator would not start a node again that is being removed.
    if (idsOf(latest.target).includes(id)) this.destroyDisk(id);
  }

  isIntact = (id) =>
    !this.deadDisks.has(this.disks.get(id)) &&
    this.nodes.has(id) &&
    this.state(id).rings.standing === 'member' &&
    this.state(id).rings.topology !== undefined;

  declareLost(id) {
    const { now, next, step } = this.latest;
    const [wasMember, staysMember] = [now, next ?? now].map(({ members }) => idsOf(members).includes(id));
    this.cases.add(`a ${wasMember && staysMember ? 'staying' : staysMember ? 'joining' : 'leaving'} node is lost`);
    if (step === NEW) this.cases.add('a node is lost at the step new');
    this.deadDisks.add(this.disks.get(id));
    this.declaredLost.push(id);
    // Sometimes the operator is wrong, and the node is only unreachable.
    if (chance(this.random, 0.3)) this.partition(id);
    else if (this.nodes.has(id)) this.stop(id);
    this.changeMembers(chance(this.random, 0.5) ? [id] : [...this.declaredLost]);
  }

  destroyDisk(id) {
    const old = this.disks.get(id);
    this.deadDisks.add(old);
    const { firstPosition, nextPosition } = old.disk.status();
    const isCorrupted = this.nodes.has(id) && nextPosition > firstPosition && chance(this.random, 0.3);
    this.history.push(`${this.now}: the disk of ${id} is ${isCorrupted ? 'corrupted' : 'emptied'}`);
    this.cases.add(isCorrupted ? 'a log is corrupted' : 'a disk is emptied');
    if (!isCorrupted && this.latest.next !== null) this.cases.add('a disk is emptied during a change');
    if (!isCorrupted) return this.startEmpty(id);
    this.node(id).corrupt(firstPosition + below(this.random, nextPosition - firstPosition));
    this.disks.set(id, { disk: old.disk, keys: new Set(), everHeld: new Set() });
    this.start(id);
  }

  // Invariants

  observe(id, input, outputs) {
    if (input.type === 'persisted') this.noteKeys(id);
    for (const { type, message } of outputs)
      if (type === 'send' && message.type === 'decided') this.noteEpoch(message.topology);
    const { topology } = this.state(id).latestMembership;
    if (topology !== null) this.noteEpoch(topology);
  }

  noteKeys(id) {
    const disk = this.disks.get(id);
    this.hasChanged = true;
    disk.keys.clear();
    for (const shelf of this.state(id).tables.values()) for (const key of shelf.keys()) disk.keys.add(key);
    disk.hasLeft = this.state(id).rings.standing === 'left';
    for (const key of disk.keys) disk.everHeld.add(key);
  }

  /** Checks that an epoch has one value. */
  noteEpoch(topology) {
    if (this.seen.has(topology)) return;
    this.seen.add(topology);
    const [name, text] = [`${topology.forced}.${topology.epoch}`, describeTopology(topology)];
    if (this.epochs.has(name)) {
      if (this.epochs.get(name) !== text) throw new Error(`epoch ${name} has two values: ${text}`);
      return;
    }
    this.epochs.set(name, text);
    this.history.push(`${this.now}: epoch ${name} ${text}`);
    const { now, next, forced, draining, lost, disks } = topology;
    this.smallestRing = Math.min(this.smallestRing, now.members.length, (next ?? now).members.length);
    if (forced > 0) this.cases.add('an epoch is forced');
    if (next !== null && `${idsOf(next.members)}` === `${idsOf(now.members)}`)
      this.cases.add('a change is rolled back');
    if (draining.length > 0 && lost.length > 0) this.cases.add('copies are kept for a lost replica');
    if (disks.some(({ state }) => state === 'refilling')) this.cases.add('a disk is refilled');
    if (this.latest === null || compareEpochs(topology, this.latest) > 0) this.latest = topology;
  }

  /** Returns the number of live disks that must have the key: its write quorum, less the destroyed disks that had it. */
  copiesOwed(key) {
    let owed = Math.min(this.written.get(key), this.smallestRing);
    for (const { everHeld } of this.deadDisks) if (everHeld.has(key)) owed--;
    return owed;
  }

  checkCopies() {
    // Only a disk write, a restart or an acknowledgement can change the result.
    if (!this.hasChanged) return;
    this.hasChanged = false;
    const live = [...this.disks.values()].filter((disk) => !this.deadDisks.has(disk) && !disk.hasLeft);
    for (const key of this.written.keys()) {
      let copies = 0;
      for (const { keys } of live) if (keys.has(key)) copies++;
      const owed = this.copiesOwed(key);
      if (copies < owed)
        throw new Error(`${key} is on ${copies} live disks, but the failures explain no fewer than ${owed}`);
    }
  }

  /** Ends all faults, and lets an operator finish what was started. */
  recover() {
    for (let attempt = 0; attempt < 6; attempt++) {
      this.repair();
      // A node that was added again after it had left needs an empty disk.
      for (const id of participantsOf(this.latest))
        if (
          !this.declaredLost.includes(id) &&
          this.state(id).rings.standing === 'left' &&
          idsOf(this.latest.target).includes(id)
        )
          this.startEmpty(id);
      // New disks are not admitted if they are the majority, so the operator gives those nodes up.
      if (attempt === 2)
        for (const { id } of this.latest.disks)
          if (this.nodes.has(id) && this.state(id).rings.standing === 'new') this.declaredLost.push(id);
      const lost = participantsOf(this.latest).filter((id) => this.declaredLost.includes(id));
      const stays = (id) => !this.declaredLost.includes(id);
      const at = this.readyNode((id) => stays(id) && participantsOf(this.latest).includes(id));
      const ids = [...new Set([...idsOf(this.latest.target).filter(stays), at])];
      if (at !== null && (lost.length > 0 || !this.latest.target.every(({ id }) => stays(id))))
        this.call(
          at,
          { type: 'changeNodes', nodes: ids.map((id) => ({ id })), lost: this.declaredLost, instead: true },
          () => {},
        );
      const deadline = this.now + 5_000;
      this.runQuietly(() => this.now > deadline || this.isFinished());
      if (this.isFinished()) return;
    }
    throw new Error('a change, a refill or a request does not finish');
  }

  isFinished() {
    const { latest } = this;
    const isCurrent = (id) =>
      !this.declaredLost.includes(id) &&
      this.state(id).rings.isSettled &&
      isFilled(this.state(id)) &&
      compareEpochs(this.state(id).rings.topology, latest) === 0;
    const isOfMember = ({ node }) => !this.declaredLost.includes(node.id);
    return (
      isSettled(latest) && idsOf(latest.now.members).every(isCurrent) && ![...this.callbacks.values()].some(isOfMember)
    );
  }

  runQuietly(isDone) {
    for (let events = 0; !isDone(); events++) {
      if (events > 200_000) throw new Error('the cluster never becomes idle');
      this.progress(0);
      this.checkCopies();
    }
  }

  /** Checks that the replicas of every key agree, with the right value, and that no other member has a copy. */
  checkEnd() {
    const deadline = this.now + 20_000;
    this.runQuietly(() => this.now > deadline || (this.mail.length === 0 && this.divergence() === null));
    const divergence = this.divergence();
    if (divergence !== null) throw new Error(divergence);
    const { placement } = this.state(this.latest.now.members[0].id);
    const countOf = (key) => valuesOf(this.recordAt(preferenceListOf(placement, key)[0], key)).length;
    for (const key of this.written.keys())
      if (this.copiesOwed(key) > 0 && countOf(key) === 0) throw new Error(`${key} is lost`);
    for (const [key, w] of this.deleted)
      if (this.survivesFailures(w) && countOf(key) > 0) throw new Error(`${key} was deleted, and is back`);
  }

  recordAt = (id, key) => this.state(id).tables.get(id).get(key) ?? null;

  divergence() {
    for (const id of idsOf(this.latest.now.members)) {
      const { tables, placement } = this.state(id);
      for (const [home, shelf] of tables)
        for (const [key, record] of shelf) {
          const replicas = preferenceListOf(placement, key);
          if (home !== id || !replicas.includes(id)) return `${id} still has a copy of ${key} for ${home}`;
          if (replicas.some((other) => !isSameRecord(this.recordAt(other, key), record)))
            return `the replicas of ${key} differ`;
        }
    }
    return null;
  }

  describe() {
    const nodes = [...this.nodes.keys()].sort().map((id) => {
      const { rings, durableMembership, rebalance } = this.state(id);
      return `${id}: ${rings.standing} in epoch ${durableMembership.topology?.forced}.${durableMembership.topology?.epoch}${rebalance === null ? '' : ', transferring'}`;
    });
    return [...this.history, ...nodes].join('\n');
  }
}

const describeTopology = ({ now, next, step, isCleaning, target, lost, draining, disks }) =>
  `${idsOf(now.members)} → ${next && idsOf(next.members)} at ${STEPS[step]}${isCleaning ? ', cleaning' : ''}; target ${idsOf(target)}; lost ${lost}; ` +
  `draining ${idsOf(draining)}; disks ${disks.map(({ id, since, state }) => `${id}@${since}${state === 'filled' ? '' : ` ${state}`}`)}`;
