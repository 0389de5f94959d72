import { describe, expect, test } from 'vitest';
import {
  firstQuorum,
  hasAcceptQuorum,
  hasPromiseQuorum,
  missingFrom,
  quorumAfter,
  startProposal,
  votersOf,
  withAccept,
  withPromise,
  withValue,
} from '../../src/topology/agreement.ts';
import { idsOf } from '../../src/topology/topology.ts';
import { admit, advances, after, change, FIVE, FOUR, firstTopology, THREE, TWO } from './fixtures.ts';
import { CHANGED, OTHER_CHANGE, Store } from './store.ts';

describe('the quorum', () => {
  test.each([
    { members: THREE, gone: [], acceptors: THREE, size: 2, isForced: false },
    { members: THREE, gone: ['n3'], acceptors: TWO, size: 2, isForced: false },
    { members: FOUR, gone: ['n4'], acceptors: THREE, size: 3, isForced: false },
    { members: FOUR, gone: ['n3', 'n4'], acceptors: TWO, size: 2, isForced: true },
    { members: TWO, gone: ['n2'], acceptors: ['n1'], size: 1, isForced: true },
  ])('of $members without $gone is $size of $acceptors', ({ members, gone, ...quorum }) => {
    expect(quorumAfter(firstTopology(members), gone)).toEqual(quorum);
    expect(firstQuorum(members, gone)).toEqual({ ...quorum, size: quorum.acceptors.length });
  });

  test('consists of the old members until the step new, and then of the new ones', () => {
    const moved = after(firstTopology(THREE), change(['n2', 'n3', 'n4']), admit('n4', 4), ...advances(3));
    expect(votersOf(moved)).toEqual(THREE);
    expect(votersOf(after(moved, ...advances(1)))).toEqual(['n2', 'n3', 'n4']);
  });

  test('of a forced epoch includes the joining nodes', () => {
    const joining = after(firstTopology(TWO), change(THREE), admit('n3', 3));
    expect(quorumAfter(joining, ['n2'])).toEqual({ acceptors: ['n1', 'n3'], size: 2, isForced: true });
  });
});

test('a proposal counts each acceptor once, and only in the current phase', () => {
  const base = firstTopology(THREE);
  const start = startProposal({ round: 1, incarnation: 1, boot: 1, id: 'n1' }, quorumAfter(base, []));
  expect(withPromise(start, 'n4', null)).toBe(start);
  expect(withAccept(start, 'n1')).toBe(start);
  const one = withPromise(withPromise(start, 'n1', null), 'n1', null);
  expect([hasPromiseQuorum(one), missingFrom(one)]).toEqual([false, ['n2', 'n3']]);
  const phase2 = withAccept(withValue(withPromise(one, 'n2', null), base, base), 'n2');
  expect([hasPromiseQuorum(phase2), missingFrom(phase2)]).toEqual([false, ['n1', 'n3']]);
  expect([phase2, withAccept(phase2, 'n3')].map(hasAcceptQuorum)).toEqual([false, true]);
  expect(withPromise(phase2, 'n3', null)).toBe(phase2);
  expect(withAccept(phase2, 'n2')).toBe(phase2);
  expect(withAccept(phase2, 'n4')).toBe(phase2);
});

const targetOf = (store, id) => idsOf(store.topology(id).target);

describe('an acceptor', () => {
  test.each([
    ['prepare', 'promise'],
    ['accept', 'accepted'],
  ])('responds to %s only once its state is durable, even to a duplicate', (request, response) => {
    const store = new Store();
    store.change('n1', TWO);
    const envelope = store.runUntil({ type: request, to: 'n2' });
    store.drop();
    store.inject(envelope);
    store.inject(envelope);
    expect(store.waiting({ type: response })).toEqual([]);
    store.flush('n2');
    expect(store.waiting({ type: response })).toHaveLength(1);
  });

  test('keeps its promise across a restart, and names the round that outbids a lower ballot', () => {
    const store = new Store();
    store.change('n1', TWO);
    const lower = store.runUntil({ type: 'prepare', to: 'n2' });
    store.inject({ from: 'n3', to: 'n2', message: store.placed('n3', ballotOf(lower, 'n3', 7)) });
    store.flush('n2');
    store.restart('n2');
    store.drop();
    store.inject(lower);
    expect(store.waiting({ to: 'n1' }).map(({ message }) => message)).toMatchObject([{ type: 'outbid', round: 7 }]);
  });

  test('responds to each of two proposers whose ballots share one write', () => {
    const store = new Store();
    store.change('n1', TWO);
    store.change('n3', TWO);
    store.deliver({ type: 'prepare', to: 'n2' });
    store.flush('n2');
    expect(store.waiting({ from: 'n2', type: 'promise' }).map(({ to }) => to)).toEqual(['n1', 'n3']);
  });
});

const ballotOf = ({ message: { type, base, ballot } }, id, round) => ({ type, base, ballot: { ...ballot, id, round } });

describe('a proposer', () => {
  test('learns its value only once a majority has voted for it', () => {
    const store = new Store();
    store.change('n1', TWO);
    const vote = store.runUntil({ type: 'accepted' });
    expect(store.state('n1').latestMembership.topology.epoch).toBe(1);
    store.inject(vote);
    expect(store.state('n1').latestMembership.topology.epoch).toBe(2);
  });

  test('decides with a majority, and repeats its messages to the acceptors that have not responded', () => {
    const store = new Store(FIVE);
    store.partition('n1', 'n2');
    store.change('n1', FOUR);
    store.pass(5_000);
    expect(store.status('n1').ring).toMatchObject({ epoch: 1, waitingFor: ['n3', 'n4', 'n5'] });
    store.partition('n1', 'n2', 'n3');
    store.pass(250);
    expect(store.status('n3').ring).toMatchObject({ epoch: 2, step: 'known', waitingFor: ['n4', 'n5'] });
  });

  test('completes a value that may be chosen before it proposes its own', () => {
    const store = new Store();
    store.change('n1', TWO);
    store.runUntil({ type: 'accepted', from: 'n2' });
    store.stop('n1');
    store.drop();
    const rival = store.change('n3', ['n2', 'n3']);
    expect(store.finish(rival)).toEqual(OTHER_CHANGE);
    expect(targetOf(store, 'n3')).toEqual(TWO);
  });

  test('completes the ballot of a node that stopped after the votes', () => {
    const store = new Store();
    store.change('n1', TWO);
    store.runUntil({ type: 'accepted', from: 'n2' });
    store.stop('n1');
    store.drop();
    store.pass(5_000);
    expect(targetOf(store, 'n3')).toEqual(TWO);
  });

  test('retries above the round that has outbid it, and ends its backoff with the decision', () => {
    const store = new Store();
    const answer = store.change('n1', TWO);
    const prepare = store.waiting({ type: 'prepare' })[0];
    for (const to of ['n2', 'n3']) {
      const from = to === 'n2' ? 'n3' : 'n2';
      store.inject({ from, to, message: store.placed(from, ballotOf(prepare, from, 40)) });
    }
    store.settle();
    store.until(() => store.waiting({ type: 'prepare' }).length > 0);
    expect(store.waiting({ type: 'prepare' })[0].message.ballot.round).toBe(41);
    expect(store.state('n1').control.outbids).toBe(1);
    expect(store.finish(answer)).toEqual(CHANGED);
    expect(store.state('n1').control.outbids).toBe(0);
  });

  test('lets exactly one of two simultaneous changes succeed', () => {
    const store = new Store(FOUR);
    const answers = [store.change('n1', THREE), store.change('n2', ['n1', 'n2', 'n4'])];
    const outcomes = answers.map((answer) => store.finish(answer).outcome);
    expect(outcomes.toSorted()).toEqual(['changed', 'other-change']);
    store.settleOn(outcomes[0] === 'changed' ? THREE : ['n1', 'n2', 'n4']);
  });

  test('reports a request as already in effect only after a majority has confirmed its epoch', () => {
    const store = new Store();
    store.partition('n1');
    const answer = store.change('n1', THREE);
    store.pass(5_000);
    expect(answer()).toBeNull();
    store.heal();
    expect(store.finish(answer)).toEqual(CHANGED);
    expect(store.topology('n1').epoch).toBe(1);
  });

  test('is the responsive node with the lowest ID for the steps of a change', () => {
    const store = new Store();
    store.finish(store.change('n3', TWO));
    const ballotsOf = (id) => store.node(id).outputs.filter(({ message }) => message?.type === 'prepare');
    expect(ballotsOf('n2')).toEqual([]);
    expect(ballotsOf('n3')).toHaveLength(1);
    expect(store.now).toBe(0);
  });

  test('puts a request that names a lost node before one that is waiting for that node', () => {
    const store = new Store(TWO);
    store.stop('n2');
    const waiting = store.addPrefix('n1', 'a/', 'set');
    store.pass(1_000);
    expect(store.finish(store.change('n1', ['n1'], { lost: ['n2'] }))).toEqual(CHANGED);
    expect(store.finish(waiting)).toEqual(CHANGED);
  });
});

describe('if two of three disks are emptied', () => {
  function emptied() {
    const store = new Store();
    store.fill(['key']);
    store.wipe('n2', 'n3');
    store.pass(10_000);
    return store;
  }

  test('they are not admitted, and the survivor warns that writes may be lost', () => {
    const store = emptied();
    expect([store.standing('n2'), store.standing('n3'), store.topology('n1').forced]).toEqual(['new', 'new', 0]);
    expect(store.health('n1').warnings).toEqual([
      { code: 'under-replicated', detail: expect.stringContaining('the disks of n2, n3 are empty') },
    ]);
  });

  test('an operator can remove them as lost and add them again', () => {
    const store = emptied();
    expect(store.finish(store.change('n1', ['n1'], { lost: ['n2', 'n3'] }))).toEqual(CHANGED);
    expect(store.finish(store.change('n1', ['n1', 'n2', 'n3']))).toEqual(CHANGED);
    expect(store.holders('key')).toEqual(['n1', 'n2', 'n3']);
  });
});

describe('a ballot that lacks a quorum starts over with other acceptors', () => {
  test('if a second disk is replaced, so that a joining node must take part', () => {
    const store = new Store();
    store.wipe('n4');
    store.change('n1', FOUR);
    store.until(() => store.standing('n4') === 'member');
    store.stop('n2');
    store.boot('n3', { incarnation: 2 });
    store.pass(1_000);
    expect(store.status('n1').ring.waitingFor).toEqual(['n2']);
    store.isCut = ({ from, message }) => from === 'n4' && message.type === 'prepare';
    store.boot('n2', { incarnation: 2 });
    store.settleOn(FOUR);
    expect(store.topology('n1').forced).toBe(1);
  });

  test('if a node that was started on an empty disk by mistake returns with its own', () => {
    const store = new Store(FIVE);
    const [, disk] = ['n3', 'n5'].map((id) => store.stop(id));
    store.wipe('n4', 'n5');
    store.isCut = ({ message }) => message.type === 'prepare' && message.ballot.id !== 'n1';
    store.pass(1_000);
    expect(store.status('n1').ring.waitingFor).toEqual(['n3']);
    store.start('n5', disk);
    store.pass(1_000);
    expect(['n4', 'n5'].map(store.standing)).toEqual(['member', 'member']);
  });
});

describe('a forced epoch', () => {
  test('removes the lost node of a store of two', () => {
    const store = new Store(TWO);
    store.fill(['key']);
    store.stop('n2');
    expect(store.finish(store.change('n1', ['n1'], { lost: ['n2'] }))).toEqual(CHANGED);
    expect(store.topology('n1').forced).toBe(1);
    expect(store.read('n1', 'key', { r: 0 }).values).toEqual(['value']);
  });

  test('admits a replaced disk in a store of two', () => {
    const store = new Store(TWO);
    store.fill(['key']);
    store.wipe('n1');
    store.settleOn(TWO);
    expect(store.topology('n1').forced).toBe(1);
    expect(store.keysOn('n1')).toEqual(['key']);
  });

  test('is not used while a majority remains', () => {
    const store = new Store();
    store.stop('n3');
    store.finish(store.change('n1', TWO, { lost: ['n3'] }));
    expect(store.topology('n1').forced).toBe(0);
  });

  test('needs every node that is not lost', () => {
    const store = new Store(FOUR);
    store.partition('n1');
    store.change('n1', TWO, { lost: ['n3', 'n4'] });
    store.pass(5_000);
    expect(store.status('n1').ring).toMatchObject({ epoch: 1, waitingFor: ['n2'] });
  });

  test('overrides the later epochs of the nodes that it has excluded', () => {
    const store = new Store();
    store.partition('n1');
    store.change('n2', FOUR);
    store.change('n2', TWO, { instead: true });
    store.pass(0);
    store.change('n1', ['n1'], { lost: ['n2', 'n3'] });
    store.pass(0);
    store.heal();
    store.pass(5_000);
    expect(THREE.map(store.standing)).toEqual(['member', 'left', 'left']);
  });
});

describe('the next ballot', () => {
  /** Delivers a request for admission from a new disk of this node. */
  function candidate(store, from, to) {
    const { at } = store.placed(to, {});
    const base = { epoch: at.epoch, forced: 0 };
    const report = {
      type: 'progress',
      base,
      isDone: true,
      isPrefixUsed: false,
      candidate: 1,
      firstDiskId: 0,
      asks: false,
    };
    store.inject({ from, to, message: { ...report, at: { ...at, diskId: 99 } } });
  }
  const attemptOf = (store, id) => store.state(id).control.attempt;

  test('admits a new disk before a request, unless the request names a lost node', () => {
    const store = new Store(FIVE);
    candidate(store, 'n5', 'n1');
    store.change('n1', FOUR);
    expect(attemptOf(store, 'n1').command.type).toBe('admit');
    store.change('n1', THREE, { lost: ['n4'] });
    expect(attemptOf(store, 'n1')).toMatchObject({ command: { lost: ['n4'] }, quorum: { acceptors: THREE } });
  });

  test('is for the oldest request, and a later one does not repeat its messages', () => {
    const store = new Store();
    store.change('n1', TWO);
    store.drop();
    store.change('n1', FOUR);
    expect([idsOf(attemptOf(store, 'n1').command.members), store.mail]).toEqual([TWO, []]);
  });

  test('refuses the changes that a request with a lost node has overtaken', () => {
    const store = new Store(TWO);
    store.stop('n2');
    const overtaken = store.change('n1', THREE, { instead: true });
    expect(store.finish(store.change('n1', ['n1'], { lost: ['n2'] }))).toEqual(CHANGED);
    expect(overtaken()).toEqual(OTHER_CHANGE);
  });

  test.each([
    ['n1 is up', 'n5', [], 250],
    ['n1 is unresponsive', 'n5', ['n1'], 0],
    ['n1 is the new disk', 'n1', [], 0],
  ])('of n2 waits for its turn only if n1 can propose: %s', (_, replaced, silent, waitMs) => {
    const store = new Store(FIVE);
    for (const id of silent) store.state('n2').suspected.add(id);
    candidate(store, replaced, 'n2');
    expect(attemptOf(store, 'n2') === null ? store.state('n2').control.proposeAt : 0).toBe(waitMs);
  });

  test("repeats its messages on time, despite a rival's lower ballot", () => {
    const store = new Store(FIVE);
    candidate(store, 'n1', 'n2');
    const [prepare] = store.take({ type: 'prepare' });
    store.inject({ from: 'n3', to: 'n2', message: store.placed('n3', ballotOf(prepare, 'n3', 0)) });
    expect(store.state('n2').control.proposeAt).toBe(250);
  });

  test("of an operator's request is not postponed by a rival's ballot", () => {
    const store = new Store();
    store.change('n1', TWO);
    const [prepare] = store.take({ type: 'prepare' });
    store.inject({
      from: 'n2',
      to: 'n1',
      message: { ...prepare.message, ...store.placed('n2', {}), type: 'outbid', round: 5 },
    });
    const { proposeAt } = store.state('n1').control;
    store.inject({ from: 'n3', to: 'n1', message: store.placed('n3', ballotOf(prepare, 'n3', 5)) });
    expect(store.state('n1').control.proposeAt).toBe(proposeAt);
  });
});
