/** Builders for tests that check one rule on one node, with handwritten messages. */
import { bytesOf } from '@dsys/scenario-kit';
import { checkCluster, planOf, ringAfter } from '../../src/configuration/cluster.ts';
import { KNOWN, placeOf, REST, STEPS } from '../../src/rebalancing/ring-transition.ts';
import { diskOf } from '../../src/topology/topology.ts';
import { transition } from '../../src/topology/transition.ts';
import { Harness, PreEpochHarness } from '../harness.ts';

/** A cluster of the current release that sends no periodic heartbeats, so that a test sees only the timers of its rule. */
export class QuietHarness extends Harness {
  boot(id, options, disk) {
    super.boot(id, options, disk);
    this.state(id).heartbeatAt = Number.POSITIVE_INFINITY;
  }
}

/** Both harnesses, for `describe.each`. */
export const QUIET_RELEASES = [
  { release: 'the current release', Cluster: QuietHarness },
  { release: 'format version 1', Cluster: PreEpochHarness },
];

export const membersOf = (ids) => ids.split(' ').map((id) => ({ id }));

const prefixes = { 'lin/': 'linearizable', 'lww/': 'last-write-wins', 'set/': 'set' };
/** Three nodes, each a replica of every key. */
export const three = (options = {}, Cluster = QuietHarness) => new Cluster({ prefixes }, options);
/** Five nodes, so that each key has three replicas and two fallback nodes. */
export const five = (options = {}) => new QuietHarness({ prefixes, nodes: membersOf('n1 n2 n3 n4 n5') }, options);

/** Returns the number of leaves that have a key. */
export const leafCount = (tree) => tree.heads.flatMap((slots) => [...slots]).filter((slot) => slot > 0).length;

export const ticket = (number, boot = 1) => ({ incarnation: 1, boot, number });

/** A record with one write. A null text is a tombstone. */
export function versions(text, count = 1, actor = 'x') {
  const by = actor.includes('@') ? actor : `1.1.0@${actor}`;
  const value = text === null ? null : bytesOf(text);
  return { type: 'versions', seen: [{ by, count }], siblings: [{ by, count, value }] };
}

export const register = (text, count = 1, id = 'n2') => ({
  type: 'register',
  stamp: { count, id, ...ticket(1) },
  value: text === null ? null : bytesOf(text),
});

export const store = (key, record, more = {}) => ({
  type: 'store',
  ticket: ticket(1),
  sentAt: ticket(1),
  home: null,
  key,
  record,
  ...more,
});

/** Returns the messages among the outputs, once per receiver. */
export const sentIn = (outputs, type) =>
  outputs
    .filter((output) => output.type === 'send' && (type ?? output.message.type) === output.message.type)
    .flatMap(({ to, message }) => to.map((each) => ({ to: each, ...message })));

/** Delivers a message, and returns the messages of that step. */
export const inject = (harness, from, to, message) => sentIn(harness.step(to, { type: 'receive', from, message }));

/** Delivers a message and completes the receiver's writes. Returns all messages that it sent meanwhile. */
export function exchange(harness, from, to, message) {
  const { outputs } = harness.node(to);
  const before = outputs.length;
  inject(harness, from, to, message);
  harness.flush(to);
  return sentIn(outputs.slice(before));
}

/** Returns the outputs of a timeout at this time, without changing the node. */
export const timeoutAt = (harness, id, now) => harness.core(id).clone().step({ type: 'timeout' }, now);

export const durable = (harness, id, key, home = id) => harness.state(id).tables.get(home)?.get(key) ?? null;

/** Returns the first key that satisfies a condition. */
export function keyWhere(isWanted, prefix = 'k') {
  for (let i = 0; i < 10_000; i++) if (isWanted(`${prefix}${i}`)) return `${prefix}${i}`;
  throw new Error('no key satisfies the condition');
}

export const firstRing = (harness) => checkCluster(harness.of);
export const ringWith = (before, ids) => ringAfter(before, membersOf(ids));

/** The position of a node that is at this step of the change from `now` to `next`. */
export const positionAt = (now, next, step) => placeOf({ now, next, step });

/** Delivers a peer's report of its rings, and completes the receiver's writes. */
export function report(harness, from, to, { now, next = null, step = next ? KNOWN : REST, ...more }) {
  const rings = { now: planOf(now), next: next && planOf(next), choice: 0, lost: [], asks: false, ...more };
  return exchange(harness, from, to, { type: 'ring', ...rings, at: positionAt(now, next, step) });
}

/** Delivers the epoch that a command yields to one node, and completes that node's writes. */
export function decide(harness, id, command) {
  const { topology } = harness.state(id).rings;
  const from = topology.disks.find((disk) => disk.id !== id).id;
  const message = { type: 'decided', topology: transition(topology, command) };
  return exchange(harness, from, id, inStep(harness, from, id, message));
}

export const ADVANCE = { type: 'advance', isPrefixUsed: false };

/** Adds the position of a sender that is at the same step and epoch as the receiver. */
export function inStep(harness, from, to, message) {
  const { rings } = harness.state(to);
  return {
    ...message,
    at: { ...placeOf(rings), ...(rings.topology && { diskId: diskOf(rings.topology, from).diskId }) },
  };
}

/** Takes one node to a step of the change to `next`. The other nodes do not take part. */
export function advanceTo(harness, id, next, step) {
  if (harness.state(id).rings.topology === undefined) return advanceByReports(harness, id, next, step);
  if (harness.state(id).rings.next === null) {
    const joining = next.ids.filter((each) => !harness.state(id).rings.now.ids.includes(each));
    decide(harness, id, { type: 'change', members: next.members, lost: [], replace: false });
    for (const each of joining) decide(harness, id, { type: 'admit', id: each, diskId: 7, incarnation: 1 });
  }
  while (harness.state(id).rings.step < step) decide(harness, id, ADVANCE);
}

/** In format version 1, a node takes a step once all its peers report the step before. */
function advanceByReports(harness, id, next, step) {
  const now = harness.state(id).rings.now;
  const peers = [...new Set([...now.ids, ...next.ids])].filter((peer) => peer !== id);
  if (harness.state(id).rings.next === null) report(harness, peers[0], id, { now, next });
  for (let reached = harness.state(id).rings.step; reached < step; reached++)
    for (const peer of peers) report(harness, peer, id, { now, next, step: reached });
}

/** Describes a node's durable rings, such as `member v1 known → n1 n2`. */
export function ringsOf(harness, id) {
  const { standing, now, next, step } = harness.state(id).rings;
  return `${standing} v${now.version} ${STEPS[step]}${next === null ? '' : ` → ${next.ids.join(' ')}`}`;
}
