/** Membership changes on whole nodes: rollback, lost nodes, leaving, and disk faults during a change. */
import { describe, expect, test } from 'vitest';
import { idsOf } from '../../src/topology/topology.ts';
import { BEFORE_NEW, REPLACED, replacingAt, testFaultsAt } from './faults.ts';
import { FOUR, membersOf, THREE, TWO } from './fixtures.ts';
import { CHANGED, keysOf, OTHER_CHANGE, Store } from './store.ts';

/** Keeps the store at the step of n1, by dropping the reports that the barrier waits for. */
const holdBarrier = (store) => {
  store.isCut = ({ message }) => message.type === 'progress';
};

describe('a rollback', () => {
  test.each(BEFORE_NEW)('from the step %s restores the old ring with all its copies', (step) => {
    const { store, keys, answer } = replacingAt(step);
    const cancel = store.change('n1', THREE, { instead: true });
    expect(store.finish(cancel)).toEqual(CHANGED);
    expect(answer()).toEqual(OTHER_CHANGE);
    store.settleOn(THREE);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test.each(BEFORE_NEW)('from the step %s deletes no copy if the joining node is lost', (step) => {
    const { store, keys } = replacingAt(step);
    store.stop('n4');
    const answer = store.change('n2', THREE, { lost: ['n4'] });
    store.until(() => {
      expect(keys.filter((key) => store.holders(key).length < 2)).toEqual([]);
      return answer() !== null;
    });
    expect(answer()).toEqual(CHANGED);
  });

  test('keeps a write that was acknowledged while both rings were in use', () => {
    const { store, keys } = replacingAt('both');
    holdBarrier(store);
    store.settle();
    const late = store.fill(keysOf(8, 'late/'));
    store.change('n1', THREE, { instead: true });
    store.settle();
    store.isCut = null;
    store.settleOn(THREE);
    expect(store.misplaced('n1', [...keys, ...late])).toEqual([]);
  });

  test('lets a joining node that has no keys join later, and dismisses one that has keys', () => {
    const empty = replacingAt('both').store;
    empty.finish(empty.change('n1', THREE, { instead: true }));
    empty.pass(3_000);
    expect(empty.standing('n4')).toBe('new');
    expect(empty.finish(empty.change('n1', FOUR))).toEqual(CHANGED);

    const { store } = replacingAt('moved');
    store.finish(store.change('n1', THREE, { instead: true }));
    store.pass(3_000);
    expect(store.standing('n4')).toBe('left');
  });

  test('is followed by the change that replaced the pending one', () => {
    const { store, keys } = replacingAt('moved');
    expect(store.finish(store.change('n1', FOUR, { instead: true }))).toEqual(CHANGED);
    store.settleOn(FOUR);
    expect(store.state('n4').rings.now.version).toBe(3);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });
});

describe('from the step new on', () => {
  test('a change with a lost joining node finishes, and the leaving node keeps its copies until that node is removed', () => {
    const { store, keys } = replacingAt('new');
    store.stop('n4');
    const answer = store.change('n1', TWO, { lost: ['n4'] });
    const shared = store.keysOn('n3').filter((key) => store.replicas('n1', key).includes('n4'));
    store.reach('n3', 'rest');
    expect(idsOf(store.topology('n3').draining)).toEqual(['n3']);
    expect(shared).not.toEqual([]);
    expect(store.keysOn('n3').toSorted()).toEqual(shared.toSorted());
    expect(store.finish(answer)).toEqual(CHANGED);
    store.pass(0);
    expect(store.misplaced('n1', keys)).toEqual([]);
    expect([store.standing('n3'), store.keysOn('n3')]).toEqual(['left', []]);
  });

  test('a key whose only new replica is lost is recovered from the draining node', () => {
    const { store, keys } = replacingAt('new', { n: 1 });
    store.stop('n4');
    expect(store.finish(store.change('n1', TWO, { lost: ['n4'] }))).toEqual(CHANGED);
    store.pass(0);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test('a request for the old members lets the change finish, and then reverses it', () => {
    const { store, keys, answer } = replacingAt('new');
    const back = store.change('n2', THREE, { instead: true });
    expect([store.finish(answer), store.finish(back)]).toEqual([CHANGED, CHANGED]);
    store.settleOn(THREE);
    expect(store.misplaced('n1', keys)).toEqual([]);
  });

  test('a node deletes its copy only once the new replicas have it on disk', () => {
    const { store } = replacingAt('new');
    const before = store.keysOn('n3');
    store.isCut = ({ to, message }) => to === 'n3' && message.type === 'lacks';
    store.pass(5_000);
    expect(store.status('n1').ring.waitingFor).toEqual(['n3']);
    expect(store.keysOn('n3')).toEqual(before);
    store.isCut = null;
    store.until(() => store.standing('n3') === 'left');
    expect(store.keysOn('n3')).toEqual([]);
  });
});

testFaultsAt(['moving']);

test('a change waits at the step moving while the disk of the joining node is full', () => {
  const { store, keys, answer } = replacingAt('known');
  store.full.add('n4');
  store.pass(5_000);
  expect(FOUR.map(store.stepOf)).toEqual(Array(4).fill('moving'));
  store.full.clear();
  expect(store.finish(answer)).toEqual(CHANGED);
  expect(store.misplaced('n1', keys)).toEqual([]);
});

test('a node with a full disk repeats its deletions, and leaves without copies', () => {
  const { store, answer } = replacingAt('new');
  store.full.add('n3');
  store.pass(1_999);
  expect([answer(), store.status('n1').ring.waitingFor]).toEqual([null, ['n3']]);
  expect(store.finish(answer)).toEqual(CHANGED);
  store.restart('n3');
  expect(store.keysOn('n3')).toEqual([]);
});

test('hints move to the replicas of the new ring', () => {
  const store = new Store(THREE, { n: 2 });
  const keys = keysOf(12);
  store.stop('n3');
  store.pass(5_000);
  for (const key of keys) expect(store.write('n1', key, 'value', { w: 2, standIns: true })).toBe('stored');
  store.finish(store.change('n1', TWO, { lost: ['n3'] }));
  store.settleOn(TWO);
  expect(TWO.map((id) => store.status(id).hints)).toEqual([0, 0]);
  expect(store.misplaced('n1', keys)).toEqual([]);
});

describe('a leaving node', () => {
  /** Returns a store that has finished the change without n3 having learned it. */
  function unaware() {
    const { store } = replacingAt('cleaning');
    store.isCut = ({ to, message }) => to === 'n3' && message.type === 'decided' && !message.topology.isCleaning;
    store.settleOn(REPLACED);
    store.partition('n3');
    return store;
  }

  test('leaves by itself once it has no copies and no peer has responded for ten timeouts', () => {
    const store = unaware();
    store.pass(19_000);
    expect(store.standing('n3')).toBe('member');
    store.pass(5_000);
    expect(store.events('n3').filter(({ type }) => type === 'left')).toHaveLength(1);
    store.restart('n3');
    expect(store.standing('n3')).toBe('left');
  });

  test('stays while one peer responds', () => {
    const { store } = replacingAt('cleaning');
    store.isCut = ({ from, message }) => from === 'n4' && message.type === 'progress' && message.isDone;
    store.settle();
    store.isCut = null;
    store.partition('n3', 'n4');
    store.pass(25_000);
    expect(store.standing('n3')).toBe('member');
  });

  test.each(['moved', 'cleaning'])('stays at the step %s while it has copies', (step) => {
    const { store } = replacingAt('both');
    store.reach('n3', step);
    store.partition('n3');
    store.pass(25_000);
    expect(store.standing('n3')).toBe('member');
  });

  test('fails its pending requests when it leaves, and refuses later ones', () => {
    const store = new Store();
    store.isCut = ({ from, message }) => from === 'n3' && ['read', 'list'].includes(message.type);
    const pending = [store.get('n3', 'key', { r: 3 }), store.list('n3')];
    expect(store.finish(store.change('n3', TWO))).toEqual(CHANGED);
    const later = [store.change('n3', THREE), store.addPrefix('n3', 'a/', 'set'), store.list('n3')];
    expect([...pending, ...later].map((answer) => answer())).toEqual(Array(5).fill({ outcome: 'unavailable' }));
    expect(store.deadline('n3')).toBeGreaterThan(store.now);
  });
});

test('an isolated member without keys does not leave by itself', () => {
  const store = new Store();
  store.change('n1', TWO);
  store.reach('n2', 'cleaning');
  store.partition('n2');
  store.pass(25_000);
  expect(store.standing('n2')).toBe('member');
});

test('a node that is declared lost learns it when it returns, and its pending change ends as unknown', () => {
  const store = new Store();
  store.partition('n3');
  const pending = store.change('n3', FOUR);
  store.finish(store.change('n1', TWO, { lost: ['n3'] }));
  store.heal();
  expect(store.finish(pending)).toEqual({ outcome: 'unknown' });
  expect(store.standing('n3')).toBe('left');
});

test('a node that has left cannot return with its disk, but can with an empty one', () => {
  const store = new Store();
  const keys = store.fill(keysOf(4));
  store.partition('n3');
  store.finish(store.change('n1', TWO, { lost: ['n3'] }));
  store.heal();
  const answer = store.change('n1', THREE);
  store.pass(5_000);
  expect([store.standing('n3'), store.status('n1').ring.waitingFor]).toEqual(['left', ['n3']]);
  store.wipe('n3');
  expect(store.finish(answer)).toEqual(CHANGED);
  expect(store.misplaced('n1', keys)).toEqual([]);
});

test('each step emits one event', () => {
  const { store, answer } = replacingAt('known');
  store.finish(answer);
  expect(store.events('n1')).toEqual(
    [...BEFORE_NEW, 'new', 'rest'].map((step) => ({ type: 'ring', version: 2, step })),
  );
});

test('a change that is redirected at the step known emits another event', () => {
  const store = new Store();
  store.change('n1', FOUR);
  store.settle();
  store.change('n1', [...THREE, 'n5'], { instead: true });
  store.settle();
  expect(store.events('n1')).toEqual(Array(2).fill({ type: 'ring', version: 2, step: 'known' }));
});

test('the transport gets the address of a joining node at once, and loses a departed one after ten timeouts', () => {
  const withAddresses = (ids) => membersOf(ids).map(({ id }) => ({ id, address: `${id}:1` }));
  const store = new Store(THREE, { nodes: withAddresses(THREE) });
  expect(store.node('n1').peers).toEqual([]);
  store.wipe('n4');
  const answer = store.ask('n1', { type: 'changeNodes', nodes: withAddresses(REPLACED), lost: [], instead: false });
  store.reach('n1', 'known');
  expect(store.node('n1').peers).toEqual(withAddresses(FOUR));
  store.finish(answer);
  store.pass(19_999);
  expect(idsOf(store.node('n1').peers).sort()).toEqual(FOUR);
  store.pass(1);
  expect(store.node('n1').peers).toEqual(withAddresses(REPLACED));
});
