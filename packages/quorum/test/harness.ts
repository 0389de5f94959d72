/** A manual test harness. The test controls messages, disks and clocks, for scenarios in which order matters. */
import { MemoryDisk } from '@dsys/wal';
import { homeOf } from '../src/cluster.js';
import { quorum } from '../src/index.js';
import { placeOf } from '../src/ring-transition.js';

const encode = (text) => (text === null ? null : new TextEncoder().encode(text));
export const decode = (bytes) => new TextDecoder().decode(bytes);

export class Harness {
  now = 0;
  mail = [];
  /** The partition side of each node. Messages between sides are dropped. */
  sides = new Map();
  nodes = new Map();
  lastRef = 0;
  /** The release of each node that does not run the current one. */
  releases = new Map();

  constructor(of = {}, options = {}) {
    this.of = { cluster: 'hand', nodes: ['n1', 'n2', 'n3'].map((id) => ({ id })), ...of };
    this.options = options;
    this.protocol = quorum(this.of);
    for (const { id } of this.of.nodes) this.start(id, new MemoryDisk());
    this.settle();
  }

  start(id, disk, options = {}) {
    disk.open();
    const { records, damage } = disk.load();
    const { nextPosition } = disk.status();
    const recovery = { id, boot: disk.boot, appliedIndex: 0, nextPosition, snapshots: [], damage };
    const { core, outputs } = this.protocolOf(id).recover({ ...this.options, ...options }, recovery, records, this.now);
    this.nodes.set(id, { core, disk, persists: [], answers: new Map(), events: [] });
    this.perform(id, outputs);
  }

  protocolOf = (id) => this.releases.get(id) ?? this.protocol;
  state = (id) => this.nodes.get(id).core.state;
  events = (id) => this.nodes.get(id).events;

  /** Submits a request, and returns a function that returns its result. */
  ask(id, input) {
    const ref = ++this.lastRef;
    this.step(id, { ref, ...input });
    return () => this.nodes.get(id).answers.get(ref) ?? null;
  }

  get = (id, key, { r = 1 } = {}) => this.ask(id, { type: 'get', key, r });
  put = (id, key, value, { w = 1, context = [], timeMs = this.now, standIns = false } = {}) =>
    this.ask(id, { type: 'put', key, value: encode(value), context, timeMs, w, standIns });

  /** Completes a read among the reachable nodes, and returns the sorted values and their context. */
  read(id, key, options) {
    const answer = this.get(id, key, options);
    this.settle();
    const { values, seen } = answer();
    return { values: values.map(decode).sort(), seen };
  }

  /** Completes a write and returns its result. */
  write(id, key, value, options) {
    const answer = this.put(id, key, value, options);
    this.settle();
    return answer()?.outcome ?? null;
  }

  /** Adds the sender's current ring position to a handwritten message. */
  placed = (from, message) => ({ at: placeOf(this.state(from).rings), ...message });

  /** Requests a membership change, and returns a function that returns its result. */
  change = (id, ids, { lost = [], instead = false } = {}) =>
    this.ask(id, { type: 'changeNodes', nodes: ids.map((each) => ({ id: each })), lost, instead });

  /** Starts a node that is not in any ring yet. */
  join = (id) => this.start(id, new MemoryDisk());

  step(id, input) {
    if (input.type === 'receive') input = { ...input, message: this.placed(input.from, input.message) };
    this.perform(id, this.nodes.get(id).core.step(input, this.now));
  }

  perform(id, outputs) {
    const node = this.nodes.get(id);
    for (const output of outputs) {
      if (output.type === 'persist') node.persists.push(output);
      else if (output.type === 'answer') node.answers.set(output.ref, output.answer);
      else if (output.type === 'event') node.events.push(output.event);
      else if (output.type === 'send')
        for (const to of [output.to].flat()) this.mail.push({ from: id, to, message: output.message });
    }
  }

  /** Returns the undelivered messages that match the filter. */
  waiting = ({ from, to, type } = {}) =>
    this.mail.filter(
      (letter) =>
        (from ?? letter.from) === letter.from &&
        (to ?? letter.to) === letter.to &&
        (type ?? letter.message.type) === letter.message.type,
    );

  take(which) {
    const letters = this.waiting(which);
    this.mail = this.mail.filter((letter) => !letters.includes(letter));
    return letters;
  }

  /** Delivers messages through the codec, as between real nodes. */
  deliver(which) {
    for (const { from, to, message } of this.take(which)) {
      if (this.sides.get(from) !== this.sides.get(to) || !this.nodes.has(to)) continue;
      const bytes = this.protocolOf(from).encodeMessage(this.placed(from, message));
      this.step(to, { type: 'receive', from, message: this.protocolOf(to).decodeMessage(bytes) });
    }
  }

  flush(id) {
    const node = this.nodes.get(id);
    while (node.persists.length > 0) {
      const { id: persist, writes, compactTo, essential } = node.persists.shift();
      const records = this.protocolOf(id).encodeRecords(writes);
      try {
        if (compactTo === undefined) node.disk.append(records, { essential });
        else node.disk.compact(compactTo, records);
      } catch {
        node.persists = [];
        this.step(id, { type: 'refused', id: persist });
        return;
      }
      node.disk.flush();
      node.disk.flushed();
      this.step(id, { type: 'persisted', id: persist, position: node.disk.status().nextPosition - 1 });
    }
  }

  /** Delivers all messages and completes all writes, until none remain. */
  settle() {
    do {
      for (const id of this.nodes.keys()) this.flush(id);
      this.deliver();
    } while (this.mail.length > 0 || [...this.nodes.values()].some(({ persists }) => persists.length > 0));
  }

  /** Delivers one message at a time until the condition holds. */
  until(isDone) {
    for (let rounds = 0; !isDone(); rounds++) {
      if (rounds === 3_000) throw new Error('the condition was not reached');
      for (const id of this.nodes.keys()) if (!isDone()) this.flush(id);
      if (isDone()) return;
      const [letter, ...others] = this.mail;
      if (letter === undefined) {
        this.now += 50;
        for (const id of this.nodes.keys()) this.step(id, { type: 'timeout' });
        continue;
      }
      this.mail = [letter];
      this.deliver();
      this.mail = [...others, ...this.mail];
    }
  }

  /** Runs until the given nodes, by default all, reach this step of a membership change. */
  untilStep(step, ids = [...this.nodes.keys()]) {
    this.until(() => ids.every((id) => this.state(id).rings.step === step));
  }

  /** Advances time and fires all due timers. */
  pass(ms) {
    const end = this.now + ms;
    for (;;) {
      this.settle();
      const due = [...this.nodes].map(([id, { core }]) => [core.deadline(), id]).filter(([at]) => at !== null);
      const [at, id] = due.sort(([a], [b]) => a - b)[0] ?? [end + 1];
      if (at > end) break;
      this.now = Math.max(this.now, at);
      this.step(id, { type: 'timeout' });
    }
    this.now = end;
  }

  /** Partitions these nodes from the others. */
  part(...ids) {
    this.sides = new Map(ids.map((id) => [id, 1]));
  }

  heal() {
    this.sides = new Map();
  }

  stop(id) {
    const node = this.nodes.get(id);
    node.disk.crash({ survivors: 0 });
    this.nodes.delete(id);
    return node.disk;
  }

  restart(id, options) {
    this.start(id, this.stop(id), options);
  }

  /** Returns the durable record of a key on each node. */
  copies = (key) => [...this.nodes.keys()].map((id) => this.state(id).shelves.get(id).get(key) ?? null);
  home = (key) => homeOf(this.state([...this.nodes.keys()][0]).placement, key);
}
