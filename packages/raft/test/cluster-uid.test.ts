/** Two clusters of one name (G2): what tells them apart, and what a node believes before it knows (`src/cluster-uid.ts`). */
import { describe, expect, test } from 'vitest';
import { numberIn, roundBefore } from '../src/cluster-uid.js';
import type { RaftOptions } from '../src/index.js';
import { Hand, members } from './harness.js';

/** Nodes that begin when they are told to, each with the members and the number that it is told. */
class Apart extends Hand {
  constructor(count = 3, options: Partial<RaftOptions> = {}) {
    super(count, options, []);
  }

  begin(id: string, voters: string, initialClusterUid: number | null, options: Partial<RaftOptions> = {}): void {
    const bootstrap = { voters: members(voters), outgoing: null, learners: [] };
    this.start(id, { bootstrap, initialClusterUid, ...options });
    this.persist(id);
  }

  /** Both have the same index and term at their end, and other data. */
  static begunTwice(options: Partial<RaftOptions> = {}): Apart {
    const hand = new Apart(3, options);
    hand.begin('n1', 'n1', 111);
    hand.elect('n1', ['n1']);
    hand.propose('n1', 'old');
    hand.settle(['n1']);
    for (const id of ['n2', 'n3']) hand.begin(id, 'n1 n2 n3', 200 + Number(id[1]));
    hand.elect('n2', ['n2', 'n3']);
    hand.propose('n2', 'new');
    hand.settle(['n2', 'n3']);
    hand.heartbeat('n2', ['n2', 'n3']);
    return hand;
  }

  refusals(id: string): unknown[] {
    return this.nodes
      .get(id)!
      .outputs.flatMap((output) =>
        output.type === 'event' && output.event.type === 'otherCluster' ? [output.event] : [],
      );
  }
}

describe('a cluster that was begun twice', () => {
  test('G2: a node refuses the leader of another cluster, with its term, and says so once', () => {
    const hand = Apart.begunTwice();
    expect(hand.state('n1').log.lastTerm).toBe(hand.state('n2').log.lastTerm);
    hand.transfer('n2', 'n3');
    hand.calm(['n2', 'n3']);
    expect(hand.state('n3').role).toBe('leader');
    for (let i = 0; i < 5; i++) hand.heartbeat('n3');
    expect(hand.refusals('n1')).toEqual([{ type: 'otherCluster', id: 'n3', clusterNumber: 202, own: 111 }]);
    expect(hand.state('n1')).toMatchObject({ role: 'leader', term: 2 });
    expect(hand.applied('n1')).toEqual(['old']);
    expect(hand.applied('n2')).toEqual(['new']);
  });

  test('G2: a node that comes back knows which cluster it is of, before it leads or hears anybody', () => {
    const hand = Apart.begunTwice();
    hand.start('n3');
    expect(hand.state('n3')).toMatchObject({ settledNumber: 202, commitIndex: 0 });
    hand.start('n1');
    hand.heartbeat('n2');
    expect(hand.refusals('n1')).toHaveLength(1);
    expect(hand.state('n1').log.lastIndex).toBe(3);
  });

  test('G2: a snapshot of another cluster is refused, and a node’s own keeps the number', () => {
    const hand = Apart.begunTwice({ keepBytes: 0 });
    for (const id of ['n1', 'n2']) hand.step(id, { type: 'takeSnapshot' });
    hand.settle(['n1', 'n2']);
    expect(hand.state('n1').snapshot!.name).toBe('taken-3-2-1-c111');
    hand.propose('n2', 'more');
    hand.settle(['n2', 'n3']);
    hand.start('n1');
    expect(hand.state('n1').settledNumber).toBe(111);
    const { snapshot, term, round } = hand.state('n2');
    const bytes = new Uint8Array(snapshot!.bytes);
    const chunk = { type: 'installSnapshot', term, incarnation: 1, offset: 0, isLast: true } as const;
    const message = { ...chunk, snapshot: { ...snapshot!, index: 9 }, bytes, round };
    hand.step('n1', { type: 'receive', from: 'n2', message });
    expect(hand.refusals('n1')).toHaveLength(1);
    expect(hand.state('n1')).toMatchObject({ leader: null, receiving: null });
  });

  test('a leader without a number that lacks what is committed here is refused, where it stopped the node', () => {
    const hand = Apart.begunTwice();
    const { term, commitIndex } = hand.state('n1');
    const entry = { index: 3, term: term + 1, kind: 'noop', timeMs: 0, bytes: new Uint8Array(0) } as const;
    const message = { type: 'appendEntries', term: term + 1, incarnation: 1, commitIndex, round: 1 } as const;
    for (const sent of [
      { ...message, prevLogIndex: 3, prevLogTerm: term + 1, entries: [] },
      { ...message, prevLogIndex: 2, prevLogTerm: term, entries: [entry] },
    ]) {
      hand.step('n1', { type: 'receive', from: 'n2', message: sent });
      expect(hand.state('n1')).toMatchObject({ role: 'leader', term, stranger: { id: 'n2', clusterNumber: 0 } });
    }
  });
});

describe('first members that were told other members', () => {
  test('G2: take those of the leader that they follow, and have its log from the first entry on', () => {
    const hand = new Apart();
    hand.begin('n1', 'n1 n2', 111);
    for (const id of ['n2', 'n3']) hand.begin(id, 'n1 n2 n3', 222);
    hand.elect('n2');
    expect(hand.state('n1').configuration.voters).toEqual(members('n1 n2 n3'));
    expect(hand.state('n1').commitIndex).toBe(2);
    hand.start('n1');
    expect(hand.state('n1').configuration.voters).toEqual(members('n1 n2 n3'));
  });

  test('G2: two leaders in one term are of two clusters, and a node stays with the one that it heard', () => {
    const hand = new Apart(4);
    hand.begin('n1', 'n1 n3', 111);
    hand.begin('n2', 'n2 n3 n4', 222);
    hand.begin('n3', 'n1 n3', 333);
    hand.begin('n4', 'n2 n3 n4', 444);
    hand.elect('n2', ['n2', 'n4']);
    hand.now += 1000;
    hand.step('n1', { type: 'timeout' });
    hand.settle(['n1', 'n3']);
    expect([hand.state('n1').term, hand.state('n2').term]).toEqual([2, 2]);
    hand.timeout('n3');
    hand.heartbeat('n2', ['n2', 'n3', 'n4']);
    expect(hand.state('n3')).toMatchObject({ leader: null, stranger: { id: 'n2' } });
    expect(hand.state('n3').log.at(2).timeMs).toBe(111);
  });
});

describe('within one cluster', () => {
  test('a number that nobody committed gives way to the one that was', () => {
    const hand = new Apart();
    for (const [i, id] of ['n1', 'n2', 'n3'].entries()) hand.begin(id, 'n1 n2 n3', 111 * (i + 1));
    hand.now += 1000;
    hand.step('n1', { type: 'timeout' });
    while (hand.state('n1').role !== 'leader') {
      hand.persist('n1');
      hand.persist('n2');
      for (const letter of hand.wire.splice(0)) if (letter.to !== 'n3') hand.deliver(letter);
    }
    hand.wire = [];
    hand.persist('n1');
    hand.elect('n2', ['n2', 'n3']);
    expect(hand.state('n1').version.clusterNumber).toBe(111);
    hand.start('n1');
    for (let i = 0; i < 3; i++) hand.heartbeat('n2');
    for (const id of hand.ids) expect(hand.state(id).settledNumber).toBe(222);
    expect(hand.state('n1').log.at(2)).toEqual(hand.state('n2').log.at(2));
  });

  test('a cluster that has none gets its number from the first leader that has one to give', () => {
    const hand = new Hand(3);
    hand.elect('n1');
    hand.propose('n1', 'before');
    hand.settle();
    for (const id of hand.ids) hand.start(id, { initialClusterUid: 5_000, entryBytes: 4_000 });
    hand.elect('n2');
    for (let i = 0; i < 3; i++) hand.heartbeat('n2');
    const { settledNumber, log } = hand.state('n1');
    expect(settledNumber).toBe(log.at(5).timeMs);
    expect(hand.state('n3').settledNumber).toBe(settledNumber);
    hand.elect('n3');
    expect(hand.state('n3').log.at(6).kind).toBe('noop');
  });

  test('G2: no number is given while a member says nothing, as those of the first release: their snapshots would forget it', () => {
    const hand = new Hand(3);
    hand.elect('n1');
    for (const id of ['n1', 'n2']) hand.start(id, { initialClusterUid: 5_000, entryBytes: 4_000 });
    hand.elect('n2');
    for (let i = 0; i < 5; i++) hand.heartbeat('n2');
    expect(hand.state('n2').version.clusterNumber).toBe(0);
    hand.start('n3', { initialClusterUid: 5_000, entryBytes: 4_000 });
    for (let i = 0; i < 3; i++) hand.heartbeat('n2');
    expect(hand.state('n3').settledNumber).toBeGreaterThan(0);
  });

  test('G2: a leader that has forgotten the number takes that of its members, and gives no other', () => {
    const hand = new Apart(3, { keepBytes: 0, entryBytes: 4_000 });
    for (const id of hand.ids) hand.begin(id, 'n1 n2 n3', 111);
    hand.elect('n1');
    hand.step('n3', { type: 'takeSnapshot' });
    const { snapshot } = hand.state('n3');
    const { snapshots } = hand.nodes.get('n3')!;
    snapshots.set('taken-2', snapshots.get(snapshot!.name)!);
    hand.startWith('n3', { type: 'snapshot', snapshot: { ...snapshot!, name: 'taken-2' } });
    hand.now += 1000;
    hand.start('n1');
    hand.start('n3', { initialClusterUid: 999 });
    hand.elect('n3');
    for (let i = 0; i < 3; i++) hand.heartbeat('n3');
    for (const id of hand.ids)
      expect(hand.state(id)).toMatchObject({ settledNumber: 111, leader: 'n3', stranger: null });
    expect(numberIn(hand.state('n3').round)).toBe(111);
  });

  test('a node whose snapshot has forgotten the number, as the first release takes them, learns it again', () => {
    const hand = new Apart(3, { keepBytes: 0 });
    for (const id of hand.ids) hand.begin(id, 'n1 n2 n3', 111);
    hand.elect('n1');
    const { snapshots, records } = hand.nodes.get('n3')!;
    expect(records.length).toBeGreaterThan(0);
    hand.step('n3', { type: 'takeSnapshot' });
    const { snapshot, log } = hand.state('n3');
    snapshots.set('taken-2', snapshots.get(snapshot!.name)!);
    hand.startWith('n3', { type: 'snapshot', snapshot: { ...snapshot!, name: 'taken-2' } });
    expect([log.baseIndex, hand.state('n3').settledNumber]).toEqual([2, 0]);
    hand.elect('n2');
    hand.heartbeat('n2');
    expect(hand.state('n3').settledNumber).toBe(111);
  });

  test('a leader begins a new term before its rounds would say another number', () => {
    const hand = new Apart(1);
    hand.begin('n1', 'n1', 111);
    hand.elect('n1');
    expect(numberIn(hand.state('n1').round)).toBe(111);
    const last = roundBefore(112) - 1;
    expect([numberIn(last), numberIn(last + 1), Number.isSafeInteger(roundBefore(2 ** 20 - 1) + 2 ** 32 - 1)]).toEqual([
      111,
      112,
      true,
    ]);
    hand.state('n1').leading!.round = last - 1000;
    hand.timeout('n1');
    expect(hand.state('n1').role).toBe('follower');
    hand.elect('n1');
    expect(hand.state('n1').round).toBeLessThan(roundBefore(111) + 10);
  });
});
