/** Faults that implementations of PBFT shipped, about views and their primaries. The numbers are the museum's: see `museum.ts`. */
import { expect, test } from 'vitest';
import { EMPTY_DIGEST } from '../../src/digest.js';
import { type NewView, UNSIGNED, type ViewChange } from '../../src/index.js';
import { Hand } from '../harness.js';

const BACKUPS = ['n2', 'n3', 'n4'];
const PATIENCE = { viewChangeTimeoutMs: 100, resendMs: 100 };

/** These replicas wait too long for a request that the primary never orders. */
function loseTheView(hand: Hand, ids: readonly string[], text = 'lost', timestamp = 9): void {
  for (const id of ids) hand.ask(id, text, { timestamp });
  hand.lose({ type: 'requests' });
  for (const id of ids) {
    hand.now = hand.state(id).viewChangeAt!;
    hand.step(id, { type: 'timeout' });
    hand.lose({ type: 'requests' });
    hand.lose({ type: 'status' });
  }
}

const viewChange = (view: number, more: Partial<ViewChange> = {}): ViewChange => ({
  view,
  replica: 3,
  stable: null,
  prepared: [],
  signature: UNSIGNED,
  ...more,
});

test('B4: what one replica alone has decided is decided in the next view too', () => {
  const hand = new Hand({}, PATIENCE);
  hand.ask('n1', 'a');
  hand.flush('n1');
  hand.deliver({ type: 'prePrepare' });
  for (const id of BACKUPS) hand.flush(id);
  hand.deliver({ type: 'prepare' });
  for (const id of hand.cluster.ids) hand.flush(id);
  hand.deliver({ type: 'commit', to: 'n4' });
  expect(hand.applied('n4')).toEqual(['a']);
  hand.lose();
  loseTheView(hand, ['n2', 'n3', 'n4'], 'b');
  hand.settle(BACKUPS);
  expect(hand.state('n2')).toMatchObject({ view: 1, isActive: true });
  for (const id of BACKUPS) expect(hand.applied(id)).toEqual(['a', 'b']);
});

test('B17: a new primary that restarts does not fill a slot that its NEW-VIEW has proposed', () => {
  const hand = new Hand({}, PATIENCE);
  hand.ask('n1', 'a');
  hand.flush('n1');
  hand.lose({ type: 'prePrepare', to: 'n2' }); // n2 never sees the batch.
  for (const type of ['prePrepare', 'prepare'] as const) {
    hand.deliver({ type });
    for (const id of ['n3', 'n4']) hand.flush(id);
  }
  hand.lose();
  loseTheView(hand, BACKUPS);
  for (const id of BACKUPS) hand.flush(id);
  hand.deliver({ type: 'viewChange', to: 'n2' });
  hand.flush('n2');
  const { digest } = hand.state('n2').newView!.proposals[0]!;
  expect(hand.waiting({ type: 'newView' })).toHaveLength(3);
  hand.restart('n2');
  hand.ask('n2', 'b', { timestamp: 2 });
  expect(hand.state('n2').slots.get(1)!.proposal).toMatchObject({ view: 1, digest });
  expect(hand.state('n2').slots.get(2)!.proposal).toMatchObject({ view: 1 });
});

test('B17: a replica that restarts votes on no slot from before the checkpoint at which its view began', () => {
  const hand = new Hand({ checkpointSlots: 2 }, PATIENCE);
  for (let timestamp = 1; timestamp < 3; timestamp++) {
    hand.ask('n1', `${timestamp}`, { timestamp });
    hand.settle(['n1', 'n2', 'n3']);
  }
  hand.lose();
  loseTheView(hand, BACKUPS);
  for (const id of BACKUPS) hand.flush(id);
  hand.deliver({ type: 'viewChange', to: 'n2' });
  hand.flush('n2');
  hand.deliver({ type: 'newView', to: 'n4' });
  hand.flush('n4');
  hand.restart('n4');
  expect(hand.state('n4')).toMatchObject({ view: 1, isActive: true, handed: 0, stable: { sequence: 2 } });
  const vote = { view: 1, sequence: 1, digest: EMPTY_DIGEST, replica: 1, signature: UNSIGNED };
  hand.hear({ from: 'n2', to: 'n4', message: { type: 'prePrepare', vote, batch: [] } });
  hand.flush('n4');
  expect(hand.waiting({ from: 'n4', type: 'prepare' })).toEqual([]);
});

test('B7: a late VIEW-CHANGE does not take the place of a later one', () => {
  const hand = new Hand();
  const hear = (view: number) =>
    hand.hear({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(view) } });
  hear(5);
  hear(2);
  expect(hand.state('n2').viewChanges[3]).toMatchObject({ view: 5 });
  expect(hand.state('n2').view).toBe(0);
});

test('B7: a NEW-VIEW that no quorum has asked for is not taken', () => {
  const hand = new Hand();
  const newView: NewView = {
    view: 3,
    viewChanges: [viewChange(3)],
    proposals: [],
    signature: UNSIGNED,
  };
  hand.hear({ from: 'n4', to: 'n2', message: { type: 'newView', newView } });
  expect(hand.state('n2')).toMatchObject({ view: 0, isActive: true });
});

test('B8: a NEW-VIEW whose proposals do not follow from its view changes is not taken', () => {
  const hand = new Hand({}, PATIENCE);
  hand.ask('n1', 'a');
  hand.settle();
  loseTheView(hand, BACKUPS);
  for (const id of BACKUPS) hand.flush(id);
  hand.deliver({ type: 'viewChange', to: 'n2' });
  hand.flush('n2');
  const [letter] = hand.waiting({ type: 'newView', to: 'n3' });
  const { newView } = letter!.message as { newView: NewView };
  expect(newView.proposals).toHaveLength(1);
  const proposals = newView.proposals.map((each) => ({ ...each, digest: EMPTY_DIGEST, signature: UNSIGNED }));
  // The view changes of n3 and n4 are in it with their signatures, as the liar n2 has heard them.
  const lie = { ...newView, viewChanges: hand.state('n2').viewChanges.flatMap((each) => each ?? []), proposals };
  hand.hear({ ...letter!, message: { type: 'newView', newView: { ...lie, signature: UNSIGNED } } });
  expect(hand.state('n3').isActive).toBe(false);
  hand.hear(letter!);
  expect(hand.state('n3').isActive).toBe(true);
});

test('B10: f + 1 replicas that want a later view are joined at once, and one alone is not', () => {
  const hand = new Hand();
  hand.hear({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(2) } });
  expect(hand.state('n2').view).toBe(0);
  hand.hear({ from: 'n3', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(3, { replica: 2 }) } });
  expect(hand.state('n2')).toMatchObject({ view: 2, isActive: false });
});

test('B10: a replica that is alone with its wish waits for a quorum, and does not run ahead', () => {
  const hand = new Hand({}, PATIENCE);
  loseTheView(hand, ['n2']);
  hand.flush('n2');
  expect(hand.state('n2')).toMatchObject({ view: 1, isActive: false, viewChangeAt: null });
});

test('B10: the time of a new primary begins once a quorum wants its view or a later one', () => {
  const hand = new Hand({}, PATIENCE);
  loseTheView(hand, ['n2']);
  hand.flush('n2');
  hand.hear({ from: 'n4', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(1) } });
  expect(hand.state('n2').viewChangeAt).toBeNull();
  hand.hear({ from: 'n3', to: 'n2', message: { type: 'viewChange', viewChange: viewChange(7, { replica: 2 }) } });
  expect(hand.state('n2').viewChangeAt).not.toBeNull();
});

test('B10: each further view change doubles the time', () => {
  const hand = new Hand({ n: 7 }, PATIENCE);
  loseTheView(hand, ['n7']);
  const waits = [1, 2, 3].map((view) => {
    hand.flush('n7');
    for (const [replica, from] of ['n1', 'n2', 'n3', 'n4'].entries())
      hand.hear({ from, to: 'n7', message: { type: 'viewChange', viewChange: viewChange(view, { replica }) } });
    const { viewChangeAt } = hand.state('n7');
    const wait = viewChangeAt! - hand.now;
    hand.now = viewChangeAt!;
    hand.step('n7', { type: 'timeout' });
    return wait;
  });
  expect(waits).toEqual([100, 200, 400]);
});

test('a primary has 64 times as long at most, however many views have failed', () => {
  const hand = new Hand({ n: 13 }, PATIENCE);
  loseTheView(hand, ['n13']);
  for (let view = 1; view < 12; view++) {
    hand.flush('n13');
    for (let replica = 0; replica < 8; replica++)
      hand.hear({
        from: `n${replica + 1}`,
        to: 'n13',
        message: { type: 'viewChange', viewChange: viewChange(view, { replica }) },
      });
    const { viewChangeAt } = hand.state('n13');
    expect(viewChangeAt! - hand.now).toBe(100 * 2 ** Math.min(view - 1, 6));
    hand.wake('n13', viewChangeAt!);
  }
});

test('B10: an execution sets the time back', () => {
  const hand = new Hand({}, PATIENCE);
  loseTheView(hand, BACKUPS);
  expect(hand.state('n4').attempts).toBe(1);
  hand.settle();
  expect(hand.applied('n4')).toEqual(['lost']);
  expect(hand.state('n4')).toMatchObject({ view: 1, attempts: 0 });
});

test('B10: a primary that serves others and starves one request is given up', () => {
  const hand = new Hand({}, PATIENCE);
  hand.ask('n3', 'starved', { client: 'poor' });
  hand.lose({ type: 'requests' });
  const at = hand.state('n3').viewChangeAt!;
  for (let timestamp = 1; timestamp < 5; timestamp++) {
    hand.now += 20;
    hand.ask('n3', 'served', { timestamp });
    hand.settle();
  }
  expect(hand.applied('n3')).toHaveLength(4);
  expect(hand.state('n3').viewChangeAt).toBe(at);
});
