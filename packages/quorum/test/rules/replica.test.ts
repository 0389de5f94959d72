/** What a replica accepts, and when it acknowledges. */
import { bytesOf } from '@dsys/scenario-kit';
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../src/anti-entropy/digest.ts';
import { readDisk } from '../../src/index.ts';
import { encodePut, encodeRemove } from '../../src/records/crdt.ts';
import { valuesOf } from '../../src/records/record.ts';
import { actorIdOf } from '../../src/replication/actor-id.ts';
import { Harness, PreEpochHarness } from '../harness.ts';
import {
  durable,
  exchange,
  firstRing,
  five,
  inject,
  keyWhere,
  register,
  report,
  sentIn,
  store,
  three,
  ticket,
  timeoutAt,
  versions,
} from './fixtures.ts';

const update = (key, value, more = {}) => ({
  type: 'update',
  ticket: ticket(1),
  key,
  value: typeof value === 'string' ? bytesOf(value) : value,
  context: [],
  over: null,
  ...more,
});
const move = (key, record) => ({ type: 'move', ticket: ticket(1), key, record });
const read = (key) => ({ type: 'read', ticket: ticket(9), key });
const typesOf = (messages) => messages.map(({ type, reason }) => reason ?? type);
const send = (harness, message) => typesOf(exchange(harness, 'n2', 'n1', message));
const waitingFrom = (harness, from) => harness.take({ from }).map(({ message }) => message);

describe('acknowledgements', () => {
  test('each waits for its own write, and reads return only durable records', () => {
    const harness = three();
    inject(harness, 'n2', 'n1', store('k', versions('a')));
    inject(harness, 'n2', 'n1', store('j', versions('a'), { ticket: ticket(2) }));
    inject(harness, 'n2', 'n1', store('k', versions('b', 1, 'y'), { ticket: ticket(3) }));
    inject(harness, 'n2', 'n1', store('k', versions('a'), { ticket: ticket(4) }));
    expect(inject(harness, 'n2', 'n1', read('k'))).toMatchObject([{ type: 'found', record: null }]);
    harness.drop();
    const acknowledged = () => {
      harness.node('n1').flush(1);
      return waitingFrom(harness, 'n1').map((message) => message.ticket.number);
    };
    expect(acknowledged()).toEqual([1]);
    expect(inject(harness, 'n2', 'n1', store('k', versions('b', 1, 'y'), { ticket: ticket(5) }))).toEqual([]);
    expect([acknowledged(), acknowledged()]).toEqual([[2], [3, 4, 5]]);
    expect(valuesOf(durable(harness, 'n1', 'k'))).toHaveLength(2);
  });

  test('a duplicate of a durable record is acknowledged at once, without a write', () => {
    const harness = three();
    send(harness, store('k', versions('a')));
    expect(typesOf(inject(harness, 'n2', 'n1', store('k', versions('a'))))).toEqual(['stored']);
    expect(harness.node('n1').writing).toEqual([]);
  });

  test('a record without a request ID is stored without a response', () => {
    const harness = three();
    expect(send(harness, store('k', versions('a'), { ticket: null }))).toEqual([]);
    expect(durable(harness, 'n1', 'k')).toEqual(versions('a'));
  });

  test('a register that lost to a later write is acknowledged with the later count', () => {
    const harness = three();
    const newerThan = (count) => exchange(harness, 'n2', 'n1', store('lww/k', register('a', count)))[0].newer;
    expect([newerThan(5), newerThan(5), newerThan(4)]).toEqual([null, null, 5]);
  });

  test('a full disk rejects all pending writes, and none of them is acknowledged or remembered', () => {
    const harness = three();
    for (const key of ['k', 'j']) inject(harness, 'n2', 'n1', store(key, versions('a')));
    harness.refuse('n1');
    expect(typesOf(waitingFrom(harness, 'n1'))).toEqual(['full', 'full']);
    expect(inject(harness, 'n2', 'n1', store('j', versions('a')))).toEqual([]);
    harness.flush('n1');
    expect(typesOf(waitingFrom(harness, 'n1'))).toEqual(['stored']);
    expect(durable(harness, 'n1', 'k')).toBeNull();
  });

  test('after a full disk, the metadata is written again one request timeout later, as an essential write', () => {
    const harness = three();
    inject(harness, 'n2', 'n1', store('k', versions('a')));
    harness.refuse('n1');
    expect(harness.deadline('n1')).toBe(2000);
    expect(timeoutAt(harness, 'n1', 1999)).toEqual([]);
    expect(timeoutAt(harness, 'n1', 2000)).toMatchObject([{ type: 'persist', essential: true }]);
    inject(harness, 'n2', 'n1', store('k', versions('a')));
    expect(harness.node('n1').writing).toMatchObject([{ essential: false }]);
    expect(harness.deadline('n1')).toBe(5000);
  });
});

describe('messages that are ignored', () => {
  const foreign = (harness) => keyWhere((key) => !harness.home(key).includes('n1'));
  const own = (harness, prefix) => keyWhere((key) => harness.home(key).includes('n1'), prefix);

  test.each([
    ['a store for another replica', (h) => store(foreign(h), versions('a'))],
    ['an update for another replica', (h) => update(foreign(h), 'a')],
    ['a move for another replica', (h) => move(foreign(h), versions('a'))],
    ['a store of the wrong record type', (h) => store(own(h, 'k'), register('a'))],
    ['a move of the wrong record type', (h) => move(own(h, 'k'), register('a'))],
    ['an update over the wrong record type', (h) => update(own(h, 'k'), 'a', { over: register('a') })],
    ['an update of a register', (h) => update(own(h, 'lww/'), 'a')],
  ])('%s', (_what, build) => {
    const harness = five();
    expect(harness.step('n1', { type: 'receive', from: 'n2', message: build(harness) })).toEqual([]);
  });
});

describe('limits', () => {
  test('an update may reach maxSiblings and maxValueBytes, but not exceed them', () => {
    const harness = three({ maxSiblings: 2, maxValueBytes: 4 });
    expect(['a', 'b', 'c'].flatMap((text) => send(harness, update('k', text)))).toEqual(['found', 'found', 'siblings']);
    expect(['abcd', 'e'].flatMap((text) => send(harness, update('j', text)))).toEqual(['found', 'size']);
  });

  test('an update whose context would exceed the metadata limit is rejected', () => {
    const context = Array.from({ length: 100 }, (_, i) => ({ by: `${100 + i}`.repeat(90), count: 1 }));
    expect(send(three(), update('k', 'a', { context }))).toEqual(['size']);
  });

  test('a set is not limited by maxSiblings, and an oversized one accepts removals only', () => {
    const harness = three({ maxSiblings: 1, maxValueBytes: 4 });
    for (const text of ['a', 'b']) expect(send(harness, update('set/k', encodePut(bytesOf(text))))).toEqual(['found']);
    send(harness, store('set/k', versions('large')));
    expect(send(harness, update('set/k', encodePut(bytesOf('c'))))).toEqual(['size']);
    expect(send(harness, update('set/k', encodeRemove(bytesOf('a'))))).toEqual(['found']);
    const over = versions('x'.repeat(30), 1, 'y');
    expect(send(harness, update('set/k', encodeRemove(bytesOf('b')), { over }))).toEqual(['size']);
  });

  test('a delete of an oversized key with siblings is limited like any write', () => {
    const harness = three({ maxSiblings: 1 });
    send(harness, update('k', 'a'));
    expect(send(harness, update('k', null))).toEqual(['siblings']);
  });

  test('an invalid counter update is rejected', () => {
    const harness = new Harness({ prefixes: { '': 'counter' } });
    expect(send(harness, update('k', encodeRemove(bytesOf('a'))))).toEqual(['counter']);
  });

  test('a merged record may hold twice maxValueBytes per replica, but no more', () => {
    const harness = three({ maxValueBytes: 1 });
    expect(send(harness, store('k', versions('123456')))).toEqual(['stored']);
    expect(send(harness, store('k', versions('7', 1, 'y')))).toEqual(['full']);
    expect(send(harness, store('k', versions('7', 1, 'y'), { ticket: null }))).toEqual([]);
    expect(send(harness, move('k', versions('7', 1, 'y')))).toEqual([]);
    const seen = Array.from({ length: 250 }, (_, i) => ({ by: `${100 + i}`.repeat(90), count: 1 }));
    expect(send(harness, store('j', { type: 'versions', seen, siblings: [] }))).toEqual(['full']);
  });

  test('maxHints limits new hints, but neither updates of a hint nor the node’s own records', () => {
    const harness = three({ maxHints: 1 });
    const hint = (key, count) => store(key, versions('a', count), { home: 'n3' });
    const messages = [store('i', versions('a')), hint('k', 1), hint('j', 1), hint('k', 2), store('j', versions('a'))];
    expect(messages.flatMap((each) => send(harness, each))).toEqual(['stored', 'stored', 'full', 'stored', 'stored']);
  });
});

describe('a replica whose disk is an old copy', () => {
  const forgot = (harness) => harness.events('n1').filter(({ type }) => type === 'forgot');

  test('takes a new actor ID durably when a peer has one of its writes that it lacks, and requests a refill', () => {
    const harness = three();
    const [name, { diskId }] = [actorIdOf(harness.state('n1')), harness.state('n1').durableMembership];
    send(harness, store('k', versions('a', 1, name)));
    expect(forgot(harness)).toEqual([{ type: 'forgot', reason: 'outdated' }]);
    harness.restart('n1');
    expect(actorIdOf(harness.state('n1'))).not.toBe(name);
    expect(harness.state('n1').durableMembership.diskId).not.toBe(diskId);
    expect(forgot(harness)).toEqual([{ type: 'forgot', reason: 'damaged' }]);
  });

  test('stops responding for linearizable keys at once, and for all keys from its new disk ID until it is refilled', () => {
    const harness = three();
    const reads = () => ['k', 'lin/k'].flatMap((key) => inject(harness, 'n2', 'n1', read(key)));
    inject(harness, 'n2', 'n1', update('k', 'a', { over: versions('b', 1, actorIdOf(harness.state('n1'))) }));
    expect(inject(harness, 'n2', 'n1', read('lin/k'))).toEqual([]);
    harness.flush('n1');
    expect(typesOf(reads())).not.toContain('found');
    harness.pass(2000);
    expect(typesOf(reads())).toEqual(['found', 'found']);
  });

  test('in format version 1, takes a new actor ID for each of its writes that it has lost, and reports the loss once', () => {
    const harness = three({}, PreEpochHarness);
    const names = [actorIdOf(harness.state('n1'))];
    for (const key of ['k', 'j']) {
      send(harness, store(key, versions('a', 1, names.at(-1))));
      names.push(actorIdOf(harness.state('n1')));
    }
    expect(new Set(names).size).toBe(3);
    expect(forgot(harness)).toHaveLength(1);
    harness.restart('n1');
    expect(actorIdOf(harness.state('n1'))).toBe(names[2]);
    expect(forgot(harness)).toEqual([{ type: 'forgot', reason: 'damaged' }]);
  });

  test('in format version 1, stops responding for linearizable keys, but not for others', () => {
    const harness = three({}, PreEpochHarness);
    send(harness, update('k', 'a', { over: versions('b', 1, actorIdOf(harness.state('n1'))) }));
    expect([read('lin/k'), store('lin/k', register('a'))].flatMap((each) => send(harness, each))).toEqual([]);
    expect(send(harness, read('k'))).toEqual(['found']);
  });

  test('does not conclude data loss from a count alone, from its known writes or from a hint', () => {
    const harness = three();
    const name = actorIdOf(harness.state('n1'));
    send(harness, update('k', 'a'));
    send(harness, store('j', versions('a', 7, name), { home: 'n3' }));
    expect(actorIdOf(harness.state('n1'))).toBe(name);
    const seen = [{ by: name, count: 5 }, ...versions('b', 9).seen];
    const siblings = [...versions('a', 1, name).siblings, ...versions('b', 9).siblings];
    send(harness, store('k', { type: 'versions', seen, siblings }));
    expect(actorIdOf(harness.state('n1'))).not.toBe(name);
    expect(forgot(harness)).toEqual([]);
  });

  test('stores its new actor ID even if it rejects the update that revealed the loss', () => {
    const harness = three({ maxValueBytes: 1 });
    const name = actorIdOf(harness.state('n1'));
    expect(send(harness, update('k', 'large', { context: [{ by: name, count: 9 }] }))).toEqual(['size']);
    harness.restart('n1');
    expect(actorIdOf(harness.state('n1'))).not.toBe(name);
  });

  test('in format version 1, a replaced disk never responds for linearizable keys', () => {
    const harness = three({}, PreEpochHarness);
    harness.replace('n1', { incarnation: 2 });
    expect(forgot(harness)).toEqual([{ type: 'forgot', reason: 'replaced' }]);
    report(harness, 'n2', 'n1', { now: firstRing(harness) });
    expect([send(harness, read('lin/k')), send(harness, read('k'))]).toEqual([[], ['found']]);
  });
});

describe('the log', () => {
  test('an ordinary write logs one record, and a restart without changes logs none', () => {
    const harness = three();
    inject(harness, 'n2', 'n1', store('k', versions('a')));
    expect(harness.node('n1').writing).toMatchObject([{ writes: [{ type: 'keep', home: null }] }]);
    harness.flush('n1');
    harness.restart('n1');
    expect(harness.node('n1').writing).toEqual([]);
    expect(harness.events('n1')).toEqual([]);
  });

  test('records and hints survive a restart, and a delivered hint does not', () => {
    const harness = three();
    send(harness, store('k', versions('own')));
    send(harness, store('k', versions('hint', 1, 'y'), { home: 'n3' }));
    harness.restart('n1');
    const held = () => [durable(harness, 'n1', 'k'), durable(harness, 'n1', 'k', 'n3')];
    expect(held()).toEqual([versions('own'), versions('hint', 1, 'y')]);
    expect(readDisk(harness.node('n1').records)).toMatchObject({ keys: 1, hints: 1 });
    harness.pass(2000);
    harness.restart('n1');
    expect(held()).toEqual([versions('own'), null]);
  });

  test('compaction bounds the log in small steps, and every key stays on disk throughout', () => {
    const harness = three({ compactAfterBytes: 0 });
    const node = harness.node('n1');
    const keys = ['a', 'b', 'c', 'd', 'e', 'f'];
    for (const key of keys) send(harness, store(key, versions('first')));
    let compactions = 0;
    for (let count = 2; count <= 40; count++) {
      inject(harness, 'n2', 'n1', store('a', versions('later', count)));
      const [{ writes, compactTo, essential }] = node.writing;
      expect(writes.filter(({ type }) => type === 'keep').length).toBeLessThanOrEqual(3);
      expect(essential).toBe(false);
      harness.flush('n1');
      if (compactTo === undefined) continue;
      compactions++;
      expect(readDisk(node.records)).toMatchObject({ keys: keys.length, identity: { id: 'n1' }, ring: { version: 1 } });
    }
    expect(compactions).toBeGreaterThanOrEqual(3);
    expect(compactions).toBeLessThanOrEqual(8);
    harness.restart('n1');
    expect(keys.map((key) => durable(harness, 'n1', key).seen[0].count)).toEqual([40, 1, 1, 1, 1, 1]);
  });

  test('compaction copies a large record even if the write that drives it is small', () => {
    const harness = three({ compactAfterBytes: 0 });
    send(harness, store('large', versions('x'.repeat(500))));
    for (let count = 1; count <= 20; count++) send(harness, store('k', versions('a', count)));
    expect(harness.node('n1').records[0].position).toBeGreaterThan(3);
    harness.restart('n1');
    expect(durable(harness, 'n1', 'large')).not.toBeNull();
  });

  test('the changes of one step are split into writes that fit the log', () => {
    const harness = three({ maxValueBytes: 0 });
    const keys = Array.from({ length: 70 }, (_, i) => `${i}`.padEnd(1000, '.'));
    for (const key of keys) inject(harness, 'n2', 'n1', store(key, versions(null), { ticket: null }));
    harness.flush('n1');
    const digests = keys.map((key) => ({ key, digest: digestOf(key, versions(null)) }));
    inject(harness, 'n2', 'n1', { type: 'collect', ticket: ticket(1), step: 'drop', keys: digests, fences: [] });
    expect(harness.node('n1').writing).toHaveLength(2);
    harness.flush('n1');
    expect(harness.waiting({ from: 'n1' })).toEqual([]);
    expect(harness.state('n1').pendingRecords.size).toBe(0);
    expect(readDisk(harness.node('n1').records)).toMatchObject({ keys: 0 });
  });

  test('a node counts as initialized after a restart or corruption, and an initial member bootstraps only once', () => {
    const harness = three();
    const started = () => [harness.state('n1').wasInitialized, harness.state('n1').rings.standing];
    expect(started()).toEqual([false, 'member']);
    harness.restart('n1');
    expect(started()).toEqual([true, 'member']);
    harness.corrupt('n1', 0);
    expect(started()).toEqual([true, 'new']);
  });

  test('a corrupted log is replaced by an empty one, and the node waits for its peers’ ring', () => {
    const harness = three();
    for (const key of ['k', 'j']) send(harness, store(key, versions('a')));
    const name = actorIdOf(harness.state('n1'));
    harness.corrupt('n1', 3);
    for (let boot = 0; boot < 2; boot++) {
      expect(harness.state('n1')).toMatchObject({ rings: { standing: 'new' }, history: { hasForgotten: true } });
      expect(actorIdOf(harness.state('n1'))).not.toBe(name);
      expect(durable(harness, 'n1', 'k')).toBeNull();
      harness.flush('n1');
      harness.restart('n1');
    }
  });
});

test('every message carries its sender’s ring position, and a message to the node itself is not sent', () => {
  const harness = three();
  const [sums] = sentIn(timeoutAt(harness, 'n1', 5000));
  expect(sums.at).toEqual(harness.placed('n1', {}).at);
  const outputs = harness.step('n1', {
    type: 'put',
    ref: 1,
    key: 'k',
    value: bytesOf('a'),
    context: [],
    timeMs: 0,
    w: 1,
    standIns: false,
  });
  expect(outputs.map(({ type }) => type)).toEqual(['persist']);
});

test('a hint affects neither the Merkle tree nor the node’s own tombstones', () => {
  const harness = three();
  send(harness, store('k', versions(null)));
  const tree = structuredClone(harness.state('n1').merkleTree);
  send(harness, store('k', versions('a', 2), { home: 'n3' }));
  harness.pass(2000);
  expect([harness.state('n1').merkleTree, [...harness.state('n1').tombstones]]).toEqual([tree, ['k']]);
});
