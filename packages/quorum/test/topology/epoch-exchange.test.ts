/** How nodes learn a later epoch, and the reports by which they pass the barrier. */
import { describe, expect, test } from 'vitest';
import { quorum } from '../../src/index.ts';
import { FOUR, membersOf, THREE, TWO } from './fixtures.ts';
import { Store } from './store.ts';

const TICKET = { incarnation: 1, boot: 1, number: 1 };
const progress = (epoch, fields) => ({
  type: 'progress',
  base: { epoch, forced: 0 },
  isDone: true,
  isPrefixUsed: false,
  candidate: 0,
  firstDiskId: 0,
  asks: false,
  ...fields,
});
const prepare = (epoch) => ({
  type: 'prepare',
  base: { epoch, forced: 0 },
  ballot: { round: 1, incarnation: 1, boot: 1, id: 'n2' },
});

/** Delivers a message from n2, with these changes to its header, and returns the types of the responses. */
function responsesTo(store, message, header = {}, to = 'n1') {
  const { at } = store.placed('n2', {});
  const outputs = store.inject({ from: 'n2', to, message: { ...message, at: { ...at, ...header } } });
  return outputs.flatMap((output) => output.message?.type ?? []);
}

/** Returns a store in epoch 2, whose change waits for n4. */
function waiting() {
  const store = new Store();
  store.change('n1', FOUR);
  store.settle();
  return store;
}

describe('a node in epoch 2', () => {
  const read = { type: 'read', ticket: TICKET, key: 'key' };
  test.each([
    ['a report for epoch 1', progress(1), {}, ['decided']],
    ['a report for epoch 2', progress(2), {}, []],
    ['a heartbeat', progress(2, { asks: true }), {}, ['progress']],
    ['a report for epoch 3', progress(3), {}, ['progress']],
    ['a ballot after epoch 1', prepare(1), {}, ['decided']],
    ['a ballot after epoch 3', prepare(3), {}, ['progress']],
    ['a read from an unknown disk', read, { diskId: 99 }, ['decided']],
    ['a read from a later epoch and ring', read, { epoch: 3, mark: 1n }, ['progress']],
    [
      'a read in version 1 from this release',
      { ...read, reads: 2 },
      { epoch: undefined, diskId: undefined },
      ['decided'],
    ],
    ['a read from an older release', read, { epoch: undefined, diskId: undefined }, []],
  ])('responds to %s as needed to catch up', (_, message, header, expected) => {
    expect(responsesTo(waiting(), message, header)).toEqual(expected);
  });

  test('asks only the nodes that it waits for, eight times per timeout', () => {
    const store = waiting();
    store.pass(100);
    const { outputs } = store.node('n2');
    outputs.length = 0;
    store.state('n2').heartbeatAt = 10_000;
    store.pass(2_000);
    expect(outputs.filter(({ message }) => message?.asks).map(({ to }) => to)).toEqual(Array(8).fill(['n4']));
  });

  test('keeps the later of two reports for the same epoch', () => {
    const store = waiting();
    responsesTo(store, progress(2, { isDone: false }));
    expect(store.state('n1').control.reports.get('n2').isDone).toBe(false);
  });

  test('learns a forced epoch that it has voted for from any disk of a member', () => {
    const store = waiting();
    const value = { ...store.topology('n1'), epoch: 3, forced: 1 };
    responsesTo(store, { ...prepare(2), type: 'accept', value });
    responsesTo(store, { type: 'decided', topology: value }, { diskId: 99 });
    expect(store.state('n1').latestMembership.topology).toEqual(value);
  });

  test('learns an epoch that is not forced from any disk of a member', () => {
    const store = waiting();
    responsesTo(store, { type: 'decided', topology: { ...store.topology('n1'), epoch: 3 } }, { diskId: 99 });
    expect(store.state('n1').latestMembership.topology.epoch).toBe(3);
  });

  test("keeps the report of a member's new disk, even if it is for an earlier epoch", () => {
    const store = waiting();
    responsesTo(store, progress(1), { diskId: 99 });
    expect(store.state('n1').control.reports.get('n2')).toMatchObject({ diskId: 99 });
  });
});

describe('a node without an epoch', () => {
  function alone() {
    const store = new Store();
    store.wipe('n1');
    store.flush('n1');
    return store;
  }

  test('asks a peer that has one for it, and does not count that peer as a confirmation', () => {
    const store = alone();
    expect(responsesTo(store, progress(1, { firstDiskId: 5 }))).toEqual(['progress']);
    expect(store.state('n1').control).toMatchObject({ isUnconfirmed: true, firstDiskIds: new Map() });
    expect(store.events('n1')).toEqual([]);
  });

  test('counts a peer without one as a confirmation, and remembers only its first disk', () => {
    const store = alone();
    for (const diskId of [5, 6]) responsesTo(store, progress(0), { diskId });
    expect(store.state('n1').control).toMatchObject({ isUnconfirmed: false, firstDiskIds: new Map([['n2', 5]]) });
  });

  test('ignores the reads of a peer that has one', () => {
    expect(responsesTo(alone(), { type: 'read', ticket: TICKET, key: 'key' })).toEqual(['progress']);
  });

  test('ignores the report of a stranger', () => {
    const store = alone();
    store.inject({ from: 'n9', to: 'n1', message: store.placed('n2', progress(0, { firstDiskId: 5 })) });
    expect(store.events('n1')).toEqual([]);
  });

  test('concludes that its disk is a replacement only from another disk ID, and only once', () => {
    const store = alone();
    for (const firstDiskId of [0, store.state('n1').durableMembership.diskId])
      responsesTo(store, progress(0, { firstDiskId }));
    expect(store.events('n1')).toEqual([]);
    for (let i = 0; i < 2; i++) responsesTo(store, progress(0, { firstDiskId: 5 }));
    expect(store.events('n1')).toEqual([{ type: 'forgot', reason: 'replaced' }]);
  });

  test('does not conclude that after a restart', () => {
    const store = alone();
    store.restart('n1', { diskId: 5 });
    responsesTo(store, progress(0, { firstDiskId: 5 }));
    expect(store.events('n1')).toEqual([]);
  });

  test('accepts an epoch from a stranger if it takes part in that epoch, or is not a member', () => {
    const store = alone();
    store.wipe('n4');
    const message = store.placed('n2', { type: 'decided', topology: store.topology('n2') });
    for (const to of ['n1', 'n4']) store.inject({ from: 'n9', to, message });
    expect(['n1', 'n4'].map((id) => store.state(id).latestMembership.topology?.epoch)).toEqual([1, 1]);
  });

  test.each(['promise', 'accepted'])('keeps its state across a restart after it has sent %s', (type) => {
    const store = Store.stopped();
    store.wipe(...THREE);
    store.runUntil({ type, from: 'n2' });
    const { durableMembership } = store.state('n2');
    store.restart('n2');
    expect(durableMembership.promised).not.toBeNull();
    expect(store.state('n2').durableMembership).toEqual(durableMembership);
  });

  test('serves the peers that already have the first epoch once it has voted', () => {
    const store = Store.stopped();
    store.wipe(...THREE);
    store.isCut = ({ to, message }) => to === 'n3' && message.type === 'decided';
    store.pass(100);
    expect([store.topology('n1').epoch, store.topology('n3')]).toEqual([1, null]);
    for (const id of ['n1', 'n3']) expect(store.write(id, id, 'value', { w: 3 })).toBe('stored');
  });

  test('probes at growing intervals, because the transport may still be connecting', () => {
    const store = Store.stopped();
    store.wipe('n1');
    const times = [];
    store.watch = (_, __, outputs) => outputs.some(({ message }) => message?.asks) && times.push(store.now);
    store.pass(4_100);
    expect(times).toEqual([32, 96, 224, 480, 992, 2_016, 4_016]);
  });
});

test('a disk that is not admitted proposes nothing, and polls its peers', () => {
  const store = new Store();
  store.partition('n2');
  store.wipe('n1');
  store.pass(1_000);
  const { outputs } = store.node('n1');
  outputs.length = 0;
  store.inject({
    from: 'n3',
    to: 'n1',
    message: { ...progress(1, { candidate: 1 }), at: { stage: 6, mark: 0n, epoch: 1, diskId: 99 } },
  });
  store.pass(1_000);
  expect(new Set(outputs.map(({ message }) => message?.type))).toEqual(new Set(['progress']));
  expect(outputs.filter(({ message }) => message.asks)).toHaveLength(4);
});

test('a node that is not in the topology sends heartbeats without polling, and one that has left sends none', () => {
  const store = new Store();
  store.wipe('n4');
  store.inject({ from: 'n1', to: 'n4', message: { type: 'decided', topology: store.topology('n1') } });
  store.finish(store.change('n1', TWO));
  store.pass(100);
  for (const id of ['n3', 'n4']) store.node(id).outputs.length = 0;
  store.pass(4_000);
  const heartbeatsOf = (id) => store.node(id).outputs.filter(({ message }) => message?.asks).length;
  expect(['n3', 'n4'].map(heartbeatsOf)).toEqual([0, 2]);
});

test('a node gives the ballot of another node four polling intervals before it completes that ballot itself', () => {
  const store = new Store();
  const value = { ...store.topology('n1'), epoch: 2 };
  responsesTo(store, { ...prepare(1), type: 'accept', value });
  store.pass(999);
  expect(store.topology('n1').epoch).toBe(1);
  store.pass(1);
  expect(store.topology('n1').epoch).toBe(2);
});

describe('a restart with other initial members', () => {
  const restartWith = (store, id, ids) => () => store.upgrade(id, quorum({ ...store.of, nodes: membersOf(ids) }));
  const MISMATCH = 'was initialized with different nodes';

  test('is rejected while the first ring is current', () => {
    expect(restartWith(new Store(), 'n1', FOUR)).toThrow(MISMATCH);
  });

  test('is rejected before the first epoch', () => {
    const store = Store.stopped();
    store.wipe('n1');
    store.flush('n1');
    expect(restartWith(store, 'n1', FOUR)).toThrow(MISMATCH);
  });

  test('is accepted on a joining node, and on all nodes after the change', () => {
    const store = waiting();
    store.wipe('n4');
    store.reach('n4', 'both');
    restartWith(store, 'n4', FOUR)();
    store.settleOn(FOUR);
    restartWith(store, 'n1', FOUR)();
    expect(store.write('n1', 'key', 'value', { w: 3 })).toBe('stored');
  });
});
