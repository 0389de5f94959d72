/** The scenario harness, with the faults and the views that the tests of the topology need. */
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { healthOf } from '../../src/driver/health.ts';
import { statusOf } from '../../src/driver/status.ts';
import { STEPS } from '../../src/rebalancing/ring-transition.ts';
import { diskOf, idsOf, isSettled } from '../../src/topology/topology.ts';
import { Harness } from '../harness.ts';
import { membersOf, THREE } from './fixtures.ts';

export const keysOf = (count, prefix = 'key/') => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

export const CHANGED = { outcome: 'changed' };
export const OTHER_CHANGE = { outcome: 'other-change' };

/** A cluster whose nodes run the protocol as `QuorumNode` does. */
export class Store extends Harness {
  /** Selects the messages that the network drops. */
  isCut = null;
  lastDiskId = 0;

  constructor(ids = THREE, cluster = {}, options = {}) {
    super({ nodes: membersOf(ids), ...cluster }, options);
  }

  /** Returns a cluster of these members in which no node is running yet. */
  static stopped(...settings) {
    const store = new Store(...settings);
    store.nodes.clear();
    return store;
  }

  inject(envelope) {
    return this.isCut?.(envelope) ? [] : super.inject(envelope);
  }

  /** Starts nodes on empty disks that have random IDs. */
  wipe(...ids) {
    for (const id of ids) this.boot(id, { diskId: ++this.lastDiskId * 1_000 });
  }

  topology = (id) => this.state(id).durableMembership.topology;
  standing = (id) => this.state(id).rings.standing;
  status = (id) => statusOf({}, this.state(id));
  health = (id) => healthOf({ live: true, ready: true, reasons: [], warnings: [] }, this.state(id));
  keysOn = (id) => [...this.state(id).tables.get(id).keys()];
  holders = (key) => [...this.nodes.keys()].filter((id) => this.state(id).tables.get(id).has(key)).sort();
  replicas = (id, key) => preferenceListOf(this.state(id).placement, key).toSorted();
  /** Returns the state of the disk of `of` in the epoch that `id` knows. */
  diskState = (id, of) => diskOf(this.topology(id), of)?.state;

  /** Returns the name of the node's step, or `cleaning`. */
  stepOf = (id) => (this.topology(id)?.isCleaning ? 'cleaning' : STEPS[this.state(id).rings.step]);

  /** Writes the keys to all their replicas, and returns them. */
  fill(keys, id = 'n1') {
    const answers = keys.map((key) => this.put(id, key, 'value', { w: 32 }));
    this.settle();
    if (answers.some((answer) => answer()?.outcome !== 'stored')) throw new Error('a key was not stored');
    return keys;
  }

  /** Deletes the values that a read returns. */
  remove = (id, key, { w = 32 } = {}) => this.write(id, key, null, { w, context: this.read(id, key, { r: 0 }).seen });

  /** Runs until the request has a result, and returns it. */
  finish(answer) {
    this.until(() => answer() !== null);
    return answer();
  }

  /** Runs until this node has reached the step. */
  reach(id, step) {
    this.until(() => this.stepOf(id) === step);
  }

  /** Runs until these nodes are the members of one settled epoch. */
  settleOn(ids) {
    const isDone = (id) => {
      const topology = this.topology(id);
      const isFinal = topology !== null && isSettled(topology) && `${idsOf(topology.now.members)}` === `${ids}`;
      return isFinal && this.standing(id) === 'member' && topology.epoch === this.topology(ids[0]).epoch;
    };
    this.until(() => ids.every(isDone));
  }

  /** Returns the keys that are not on exactly their replicas, among the members that `id` knows. */
  misplaced(id, keys) {
    const { ids } = this.state(id).placement;
    return keys.filter(
      (key) => `${this.holders(key).filter((each) => ids.includes(each))}` !== `${this.replicas(id, key)}`,
    );
  }

  list = (id, { prefix = '', after = null, limit = 100 } = {}) => this.ask(id, { type: 'list', prefix, after, limit });
  addPrefix = (id, ...range) => this.ask(id, { type: 'addPrefix', range });
}
