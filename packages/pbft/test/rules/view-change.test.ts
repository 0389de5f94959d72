/** View changes (PBFT §4.4): their thresholds, records, retransmission and timer. */
import { expect, test } from 'vitest';
import { viewChangeTimeout } from '../../src/view-change/timeouts.ts';
import { only, Replica, requestOf, stableOf } from './replica.ts';

/** Runs the timers up to this time, and returns the messages other than STATUS. */
const resent = (replica: Replica, atMs: number): string[] =>
  replica.runTo(atMs).filter((each) => !each.startsWith('status'));

test('a replica leaves for the highest view that f + 1 replicas request, once', () => {
  const replica = new Replica();
  replica.suspect(4, 0);
  expect(replica.pending).toEqual([]);
  replica.viewChanges(2, [1]);
  replica.suspect(1, 2);
  expect([replica.pending, replica.eventsOf('viewChange')]).toMatchObject([['view'], [{ view: 2 }]]);
});

test('a VIEW-CHANGE is sent only once its own view is durable, and again for each later view', () => {
  const replica = new Replica();
  for (const view of [1, 2]) expect(replica.leaveFor(view)).toEqual([]);
  expect([replica.persist(1), replica.status(0)]).toEqual([[], []]);
  expect([replica.persist(1), replica.status(0)]).toEqual([['viewChange 2 n4'], ['viewChange 2 n4']]);
  replica.leaveFor(4);
  expect([replica.status(0), replica.persist()]).toEqual([[], ['viewChange 4 n4']]);
});

test('a VIEW-CHANGE lists the prepared slots after the stable checkpoint, in order', () => {
  const replica = new Replica();
  for (const sequence of [4, 2, 3]) {
    replica.prePrepare(0, sequence, 'a');
    replica.votes('prepare', 0, sequence, 'a', 1, 2);
  }
  replica.checkpoints(stableOf(2), 0, 1, 2);
  replica.prePrepare(0, 5, 'b');
  replica.leaveFor(1);
  replica.persist();
  expect(replica.last).toMatchObject([
    { message: { viewChange: { stable: { sequence: 2 }, prepared: [{ sequence: 3 }, { sequence: 4 }] } } },
  ]);
});

test('a replica that restarts during a view change resumes it, and does not vote', () => {
  const replica = new Replica();
  replica.newView(1, { prepared: [replica.certificate(0, 1, 'a')] });
  replica.leaveFor(2);
  replica.persist();
  expect(replica.reboot()).toEqual(['viewChange 2 n4', 'status 0']);
  replica.prePrepare(2, 2, 'b');
  expect([replica.pending, replica.s.slots.has(1)]).toEqual([[], false]);
});

test('a replica that enters a view before its VIEW-CHANGE is durable does not send it', () => {
  const replica = new Replica();
  replica.leaveFor(1);
  replica.newView(1);
  expect(replica.persist()).toEqual([]);
});

test('a NEW-VIEW is accepted for a later view, but not for an earlier or the active one', () => {
  const replica = new Replica();
  for (const view of [2, 2, 1, 4]) replica.newView(view);
  replica.leaveFor(6);
  for (const view of [5, 6]) replica.newView(view);
  expect(replica.eventsOf('view')).toMatchObject([{ view: 2, primary: 'n3' }, { view: 4 }, { view: 6 }]);
  expect(replica.s.pastNewViews.map(({ view }) => view)).toEqual([2, 4]);
});

test('a new primary starts its view only with its own durable VIEW-CHANGE, and once', () => {
  const replica = new Replica();
  replica.viewChanges(3, [0, 1]);
  expect([replica.viewChanges(3, [2]), replica.pending]).toEqual([[], ['view']]);
  expect([replica.persist(1), replica.persist(1)]).toEqual([['viewChange 3 n4'], ['newView 3']]);
  replica.viewChanges(4, [2]);
  expect([replica.pending, replica.s.viewChangeAt]).toEqual([[], null]);
});

test('VIEW-CHANGEs for later views start the timer, but only those for the view itself start the view', () => {
  const replica = new Replica();
  replica.viewChanges(2, [2]);
  replica.viewChanges(3, [0]);
  replica.suspect(2, 1);
  replica.persist();
  expect(replica.s).toMatchObject({ view: 3, viewChangeAt: null });
  replica.viewChanges(4, [1]);
  expect(replica.s).toMatchObject({ isActive: false, viewChangeAt: 2_000 });
  replica.viewChanges(3, [2]);
  expect(replica.persist()).toEqual(['newView 3']);
  expect(replica.s.newView!.viewChanges.map(({ replica }) => replica)).toEqual([0, 2, 3]);
});

test('a NEW-VIEW is not sent when only the record of an earlier one has become durable', () => {
  const replica = new Replica();
  replica.newView(2);
  replica.refuse('n4');
  replica.leaveFor(3);
  replica.persist();
  replica.runTo(100); // The record of view 2 is retried.
  replica.viewChanges(3, [0, 1]);
  expect(replica.pending).toEqual(['newView', 'newView']);
  expect([replica.persist(1), replica.status(0, 2)]).toEqual([[], []]);
  expect(replica.persist(1)).toEqual(['newView 3']);
});

test('a primary that has left its view does not send its NEW-VIEW', () => {
  const replica = new Replica();
  replica.lead(3);
  replica.leaveFor(7);
  expect(replica.persist()).toEqual(['viewChange 7 n4']);
});

test('a NEW-VIEW raises the stable checkpoint, and its proposals up to a later local one get no vote', () => {
  const [behind, ahead] = [new Replica(), new Replica()];
  behind.newView(1, { stable: stableOf(2) });
  expect(behind.s.stableCheckpoint).toEqual(stableOf(2));
  ahead.checkpoints(stableOf(2), 0, 1, 2);
  ahead.newView(1, { prepared: [ahead.certificate(0, 4, 'd')] });
  expect(ahead.pending).toEqual(['checkpoint', 'newView', 'proposal']);
});

test('a new primary proposes the pending requests again, except those that its NEW-VIEW has', () => {
  const replica = new Replica('n4', { checkpointSlots: 4 });
  for (const name of 'abc') replica.submit(requestOf(name));
  replica.prePrepare(0, 1, 'a');
  replica.prePrepare(0, 2, 'c');
  replica.persist();
  replica.prePrepare(1, 1, 'b');
  replica.lead(3, { prepared: [replica.certificate(1, 1, 'b')] });
  expect(replica.persist()).toEqual(['newView 3', 'prePrepare 3.2 ac']);
});

test('a backup forwards its verified requests to a new primary', () => {
  const replica = new Replica();
  replica.submit(requestOf('a'));
  replica.vouch(requestOf('b'), 0, 1);
  expect([replica.newView(1), replica.last[0]!.to]).toEqual([['requests a'], ['n2']]);
});

test('a replica repeats the f + 1 suspicions that made it leave, until a quorum has joined', () => {
  const replica = new Replica();
  replica.suspect(0, 2);
  expect(resent(replica, 100)).toEqual([]);
  replica.suspect(1, 0, 1);
  replica.persist();
  replica.viewChanges(2, [0]);
  expect(resent(replica, 200)).toEqual(['suspect 1,1']);
  replica.viewChanges(2, [1]);
  expect(resent(replica, 300)).toEqual([]);
  replica.suspect(2, 2);
  expect(resent(replica, 400)).toEqual(['suspect 2']);
});

test('a replica with only f suspicions also repeats the current VIEW-CHANGEs of the others', () => {
  const replica = new Replica();
  replica.viewChanges(1, [2]);
  replica.viewChanges(2, [0]);
  replica.suspect(1, 1);
  replica.persist();
  expect(resent(replica, 100)).toEqual(['suspect 1', 'viewChange 2 n1']);
});

test('a backup suspects the primary one timeout after a proposal for the next slot, and reports that once', () => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  expect(only('suspect', replica.runTo(1_099))).toEqual([]);
  expect(only('suspect', replica.runTo(1_100))).toEqual(['suspect 0']);
  expect(only('suspect', replica.runTo(1_200))).toEqual(['suspect 0']);
  expect(replica.eventsOf('suspicion')).toHaveLength(1);
});

test.each([
  ['a proposal from an earlier view', (replica: Replica) => replica.newView(1)],
  ['a replica behind the stable checkpoint', (replica: Replica) => replica.checkpoints(stableOf(2), 0, 1, 2)],
  ['an executed slot', (replica: Replica) => replica.decided(1, 'a')],
])('the timer does not run for %s', (_, act) => {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  replica.runTo(100);
  act(replica);
  replica.runTo(200);
  expect(replica.s.viewChangeAt).toBeNull();
});

test('a primary does not suspect itself', () => {
  const replica = new Replica('n1');
  replica.submit(requestOf('a'));
  expect(only('suspect', replica.runTo(2_000))).toEqual([]);
});

test('each failed view doubles the timeout, until a request of the current view is executed', () => {
  const replica = new Replica();
  for (const view of [1, 2]) replica.leaveFor(view);
  replica.decided(1, 'a', 2);
  replica.newView(2);
  replica.decided(2, 'b', 1);
  replica.decided(3, '', 2);
  expect(viewChangeTimeout(replica.s)).toBe(2_000);
  replica.decided(4, 'c', 2);
  expect(viewChangeTimeout(replica.s)).toBe(1_000);
});

test.each([
  [499, 1, 2_000],
  [500, 1, 1_000],
  [0, 0, 1_000],
])(
  'leaving a view %i ms after an execution, with %i pending requests, sets the timeout to %i',
  (ms, count, timeoutMs) => {
    const replica = new Replica();
    replica.decided(1, 'a');
    if (count > 0) replica.submit(requestOf('b'));
    replica.now = ms;
    replica.leaveFor(1);
    expect(viewChangeTimeout(replica.s)).toBe(timeoutMs);
    replica.wake('n4', ms + 32_000);
    expect([viewChangeTimeout(replica.s), replica.s.overloadUntil]).toEqual([1_000, null]);
  },
);
