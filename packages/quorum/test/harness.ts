/** The scenario harness for the quorum store. */
import { bytesOf, Scenario, textOf } from '@dsys/scenario-kit';
import { FIRST_CODEC } from '../src/codec/versioned-codec.ts';
import { preferenceListOf } from '../src/configuration/cluster.ts';
import { quorum } from '../src/index.ts';
import { quorumOf } from '../src/protocol.ts';
import { NEW, placeOf, REST } from '../src/rebalancing/ring-transition.ts';

export { textOf as decode };

/** A cluster of the current release. It starts in epoch 1, unless it has only one node. */
export class Harness extends Scenario {
  constructor(of = {}, options = {}, release = quorum) {
    const cluster = { cluster: 'test', nodes: ['n1', 'n2', 'n3'].map((id) => ({ id })), ...of };
    super(release(cluster), options);
    this.of = cluster;
    this.release = release;
    for (const { id } of cluster.nodes) this.boot(id);
    this.settle();
  }

  start = (id, disk, options) => this.boot(id, options, disk);

  /** Starts a node that is not in any ring yet. */
  join(id) {
    this.boot(id);
  }

  restart(id, options) {
    this.start(id, this.stop(id), options);
  }

  /** Submits a request, and returns a function that returns its result. */
  ask(id, input) {
    const ref = this.request(id, input);
    return () => this.answerTo(ref) ?? null;
  }

  get = (id, key, { r = 1 } = {}) => this.ask(id, { type: 'get', key, r });
  put = (id, key, text, { w = 1, context = [], timeMs = this.now, standIns = false } = {}) =>
    this.ask(id, { type: 'put', key, value: text === null ? null : bytesOf(text), context, timeMs, w, standIns });

  /** Completes a read among the reachable nodes, and returns the sorted values and their context. */
  read(id, key, options) {
    const answer = this.get(id, key, options);
    this.settle();
    const { values, seen } = answer();
    return { values: values.map(textOf).sort(), seen };
  }

  /** Completes a write and returns its result. */
  write(id, key, value, options) {
    const answer = this.put(id, key, value, options);
    this.settle();
    return answer()?.outcome ?? null;
  }

  /** Requests a membership change, and returns a function that returns its result. */
  change = (id, ids, { lost = [], instead = false } = {}) =>
    this.ask(id, { type: 'changeNodes', nodes: ids.map((each) => ({ id: each })), lost, instead });

  /** Adds the sender's current ring position to a handwritten message. */
  placed = (from, message) => ({ at: placeOf(this.state(from).rings), ...message });

  step(id, input) {
    return super.step(id, input.type === 'receive' ? { ...input, message: this.withPlace(input) } : input);
  }

  frameOf(envelope) {
    return super.frameOf({ ...envelope, message: this.withPlace(envelope) });
  }

  withPlace = ({ from, message }) => ('at' in message ? message : this.placed(from, message));

  /** Accepts a filter that matches no message. */
  deliver(which = {}) {
    return 'message' in which || this.waiting(which).length > 0 ? super.deliver(which) : [];
  }

  flush(id) {
    this.flushEach(id);
  }

  /** Delivers one message at a time until the condition holds. */
  until(isDone) {
    for (let rounds = 0; !isDone(); rounds++) {
      if (rounds === 3_000) throw new Error('the condition was not reached');
      for (const id of this.nodes.keys()) if (!isDone()) this.flush(id);
      if (isDone()) return;
      if (this.mail.length > 0) this.deliver(this.mail[0]);
      else {
        this.now += 50;
        for (const id of this.nodes.keys()) this.step(id, { type: 'timeout' });
      }
    }
  }

  /** Runs until the given nodes, by default all, reach this step of a membership change. */
  untilStep(step, ids = [...this.nodes.keys()]) {
    this.until(() => ids.every((id) => this.state(id).rings.step === step));
  }

  /** Runs until the node is writing the step in which it deletes its old copies. */
  untilAboutToClean(id) {
    this.until(() => {
      const { rings, latestRings } = this.state(id);
      if (rings.topology === undefined) return rings.step === NEW && latestRings.step === REST;
      return !rings.topology.isCleaning && latestRings.topology.isCleaning;
    });
  }

  /** Advances time and fires all due timers. */
  pass(ms) {
    const end = this.now + ms;
    for (;;) {
      this.settle();
      const [next] = [...this.nodes.keys()].map((id) => ({ id, at: this.deadline(id) })).sort((a, b) => a.at - b.at);
      if (next === undefined || next.at > end) break;
      this.wake(next.id, next.at);
    }
    this.now = end;
  }

  /** Returns the durable record of a key on each node. */
  copies = (key) => [...this.nodes.keys()].map((id) => this.state(id).tables.get(id).get(key) ?? null);
  home = (key) => preferenceListOf(this.state([...this.nodes.keys()][0]).placement, key);
}

/** The protocol of a release that reads only format version 1. */
export const firstRelease = (cluster) => quorumOf(cluster, FIRST_CODEC);

/** A cluster that reads only format version 1. It never gets an epoch, and changes its members by gossip. */
export class PreEpochHarness extends Harness {
  constructor(of = {}, options = {}) {
    super(of, options, firstRelease);
  }
}

/** Both harnesses, for `describe.each`. */
export const RELEASES = [
  { release: 'the current release', Cluster: Harness },
  { release: 'format version 1', Cluster: PreEpochHarness },
];
