/** Regression tests for known PBFT bugs in view changes. The IDs refer to `mutants.ts`. */
import { expect, test } from 'vitest';
import { EMPTY_DIGEST } from '../../src/authentication/digest.ts';
import { type NewView, UNSIGNED, type ViewChange } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { leaveView, runFor, viewsOf } from '../view-change/timeouts.ts';

const BACKUPS = ['n2', 'n3', 'n4'];
const TIMEOUTS = { viewChangeTimeoutMs: 100, resendMs: 100 };

/** Makes these replicas leave their view with a request that the primary never orders. */
function loseTheView(harness: Harness, ids: readonly string[], text = 'lost', timestamp = 9): void {
  for (const id of ids) harness.ask(id, text, { timestamp });
  harness.drop({ type: 'requests' });
  leaveView(harness, ids);
}

const viewChange = (view: number, more: Partial<ViewChange> = {}): ViewChange => ({
  view,
  replica: 3,
  stable: null,
  prepared: [],
  signature: UNSIGNED,
  ...more,
});

test('B4: a batch that only one replica has decided survives the view change', () => {
  const harness = new Harness({}, TIMEOUTS);
  harness.ask('n1', 'a');
  harness.flush('n1');
  harness.deliver({ type: 'prePrepare' });
  for (const id of BACKUPS) harness.flush(id);
  harness.deliver({ type: 'prepare' });
  for (const id of harness.cluster.ids) harness.flush(id);
  harness.deliver({ type: 'commit', to: 'n4' });
  expect(harness.applied('n4')).toEqual(['a']);
  harness.drop();
  loseTheView(harness, ['n2', 'n3', 'n4'], 'b');
  harness.settle(BACKUPS);
  expect(harness.state('n2')).toMatchObject({ view: 1, isActive: true });
  for (const id of BACKUPS) expect(harness.applied(id)).toEqual(['a', 'b']);
});

test('B17: a restarted primary does not reuse a slot that its NEW-VIEW has proposed', () => {
  const harness = new Harness({}, TIMEOUTS);
  harness.ask('n1', 'a');
  harness.flush('n1');
  harness.drop({ type: 'prePrepare', to: 'n2' }); // n2 never sees the batch.
  for (const type of ['prePrepare', 'prepare'] as const) {
    harness.deliver({ type });
    for (const id of ['n3', 'n4']) harness.flush(id);
  }
  harness.drop();
  loseTheView(harness, BACKUPS);
  for (const id of BACKUPS) harness.flush(id);
  harness.deliver({ type: 'viewChange', to: 'n2' });
  harness.flush('n2');
  const { digest } = harness.state('n2').newView!.proposals[0]!;
  expect(harness.waiting({ type: 'newView' })).toHaveLength(3);
  harness.restart('n2');
  harness.ask('n2', 'b', { timestamp: 2 });
  expect(harness.state('n2').slots.get(1)!.proposal).toMatchObject({ view: 1, digest });
  expect(harness.state('n2').slots.get(2)!.proposal).toMatchObject({ view: 1 });
});

test('B17: a restarted replica does not vote on slots before the checkpoint at which its view started', () => {
  const harness = new Harness({ checkpointSlots: 2 }, TIMEOUTS);
  for (let timestamp = 1; timestamp < 3; timestamp++) {
    harness.ask('n1', `${timestamp}`, { timestamp });
    harness.settle(['n1', 'n2', 'n3']);
  }
  harness.drop();
  loseTheView(harness, BACKUPS);
  for (const id of BACKUPS) harness.flush(id);
  harness.deliver({ type: 'viewChange', to: 'n2' });
  harness.flush('n2');
  harness.deliver({ type: 'newView', to: 'n4' });
  harness.flush('n4');
  harness.restart('n4');
  expect(harness.state('n4')).toMatchObject({
    view: 1,
    isActive: true,
    lastExecuted: 0,
    stableCheckpoint: { sequence: 2 },
  });
  const vote = { view: 1, sequence: 1, digest: EMPTY_DIGEST, replica: 1, signature: UNSIGNED };
  harness.inject({ from: 'n2', to: 'n4', message: { type: 'prePrepare', vote, batch: [] } });
  harness.flush('n4');
  expect(harness.waiting({ from: 'n4', type: 'prepare' })).toEqual([]);
});

test('B7: a delayed VIEW-CHANGE does not replace one for a later view', () => {
  const harness = new Harness();
  const receive = (view: number) =>
    harness.inject({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(view) } });
  receive(5);
  receive(2);
  expect(harness.state('n2').viewChanges[3]).toMatchObject({ view: 5 });
  expect(harness.state('n2').view).toBe(0);
});

test('B7: a NEW-VIEW without a quorum of view changes is rejected', () => {
  const harness = new Harness();
  const newView: NewView = {
    view: 3,
    viewChanges: [viewChange(3)],
    proposals: [],
    signature: UNSIGNED,
  };
  harness.inject({ from: 'n4', to: 'n2', message: { type: 'newView', newView } });
  expect(harness.state('n2')).toMatchObject({ view: 0, isActive: true });
});

test('B8: a NEW-VIEW whose proposals do not follow from its view changes is rejected', () => {
  const harness = new Harness({}, TIMEOUTS);
  harness.ask('n1', 'a');
  harness.settle();
  loseTheView(harness, BACKUPS);
  for (const id of BACKUPS) harness.flush(id);
  harness.deliver({ type: 'viewChange', to: 'n2' });
  harness.flush('n2');
  const [envelope] = harness.waiting({ type: 'newView', to: 'n3' });
  const { newView } = envelope!.message as { newView: NewView };
  expect(newView.proposals).toHaveLength(1);
  const proposals = newView.proposals.map((each) => ({ ...each, digest: EMPTY_DIGEST, signature: UNSIGNED }));
  // The Byzantine n2 includes the validly signed view changes that it received from n3 and n4.
  const lie = { ...newView, viewChanges: harness.state('n2').viewChanges.flatMap((each) => each ?? []), proposals };
  harness.inject({ ...envelope!, message: { type: 'newView', newView: { ...lie, signature: UNSIGNED } } });
  expect(harness.state('n3').isActive).toBe(false);
  harness.inject(envelope!);
  expect(harness.state('n3').isActive).toBe(true);
});

test('B10: a replica joins a view change that f + 1 replicas request, but not one that a single replica requests', () => {
  const harness = new Harness();
  harness.inject({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(2) } });
  expect(harness.state('n2').view).toBe(0);
  harness.inject({ from: 'n3', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(3, { replica: 2 }) } });
  expect(harness.state('n2')).toMatchObject({ view: 2, isActive: false });
});

test('B10: a replica that starts a view change alone waits for a quorum and does not run ahead', () => {
  const harness = new Harness({}, TIMEOUTS);
  loseTheView(harness, ['n2']);
  harness.flush('n2');
  expect(harness.state('n2')).toMatchObject({ view: 1, isActive: false, viewChangeAt: null });
});

test('B10: the timer for a new primary starts once a quorum requests its view or a later one', () => {
  const harness = new Harness({}, TIMEOUTS);
  loseTheView(harness, ['n2']);
  harness.flush('n2');
  harness.inject({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(1) } });
  expect(harness.state('n2').viewChangeAt).toBeNull();
  harness.inject({ from: 'n3', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(7, { replica: 2 }) } });
  expect(harness.state('n2').viewChangeAt).not.toBeNull();
});

test('B10: each consecutive view change doubles the timeout', () => {
  const harness = new Harness({ n: 7 }, TIMEOUTS);
  loseTheView(harness, ['n7']);
  const waits = [1, 2, 3].map((view) => {
    harness.flush('n7');
    for (const [replica, from] of ['n1', 'n2', 'n3', 'n4'].entries())
      harness.inject({ from, to: 'n7', message: { type: 'viewChange', viewChange: viewChange(view, { replica }) } });
    const { viewChangeAt } = harness.state('n7');
    const wait = viewChangeAt! - harness.now;
    leaveView(harness, ['n7']);
    return wait;
  });
  expect(waits).toEqual([100, 200, 400]);
});

test('the view change timeout grows to at most 64 times its configured value', () => {
  const harness = new Harness({ n: 13 }, TIMEOUTS);
  loseTheView(harness, ['n13']);
  for (let view = 1; view < 12; view++) {
    harness.flush('n13');
    for (let replica = 0; replica < 8; replica++)
      harness.inject({
        from: `n${replica + 1}`,
        to: 'n13',
        message: { type: 'viewChange', viewChange: viewChange(view, { replica }) },
      });
    const { viewChangeAt } = harness.state('n13');
    expect(viewChangeAt! - harness.now).toBe(100 * 2 ** Math.min(view - 1, 6));
    leaveView(harness, ['n13']);
  }
});

test('B10: an execution resets the view change timeout', () => {
  const harness = new Harness({}, TIMEOUTS);
  loseTheView(harness, BACKUPS);
  expect(harness.state('n4').viewChangeAttempts).toBe(1);
  harness.settle();
  expect(harness.applied('n4')).toEqual(['lost']);
  expect(harness.state('n4')).toMatchObject({ view: 1, viewChangeAttempts: 0 });
});

test('B10: a primary that starves one request while serving others is replaced', () => {
  const harness = new Harness();
  harness.ask('n3', 'starved', { client: 'poor' });
  for (let timestamp = 1; timestamp <= 6; timestamp++) {
    harness.ask('n1', 'served', { timestamp });
    runFor(harness, 400, ({ to, message }) => to === 'n1' && 'requests' in message);
  }
  expect(viewsOf(harness)).toBe('1 1 1 1');
  expect(harness.applied('n3')).toEqual([...Array(6).fill('served'), 'starved']);
});
