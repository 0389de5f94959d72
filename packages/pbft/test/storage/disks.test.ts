/** Full disks, lost snapshots, and recovery from them. */
import { expect, test } from 'vitest';
import { findEquivocations, statementsOf } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { leaveView } from '../view-change/timeouts.ts';

const BACKUPS = ['n2', 'n3', 'n4'];
const TIMES = { viewChangeTimeoutMs: 100, resendMs: 100 };

/** Makes these replicas time out on a request and move to the next view without their primary. */
function changeView(harness: Harness, ids: readonly string[], timestamp: number): void {
  for (const id of ids) harness.ask(id, 'x', { timestamp });
  harness.drop();
  leaveView(harness, ids);
  harness.drop({ type: 'requests' });
  harness.settle(ids);
}

test('B17: a replica that loses its snapshot keeps its stable checkpoint, fetches the state and does not equivocate', () => {
  const harness = new Harness({ checkpointSlots: 2 }, TIMES);
  harness.order(1, 4);
  const before = statementsOf(harness.state('n2'));
  harness.node('n4').snapshots.clear();
  harness.restart('n4');
  harness.drop();
  changeView(harness, BACKUPS, 5);
  expect(harness.state('n2').newView).toMatchObject({ view: 1 });
  expect(findEquivocations(harness.cluster, [...before, ...statementsOf(harness.state('n2'))])).toEqual([]);
  harness.pass(10);
  expect([...new Set(harness.applied('n4'))]).toEqual(['1', '2', '3', '4', 'x']);
});

test('a replica with a full disk still takes part in a view change', () => {
  const harness = new Harness({}, TIMES);
  harness.full.add('n4');
  harness.order(1, 1);
  changeView(harness, BACKUPS, 2);
  expect(harness.state('n2')).toMatchObject({ view: 1, isActive: true });
});

test('a checkpoint frees space on a full disk and keeps the current NEW-VIEW', () => {
  const harness = new Harness({ checkpointSlots: 2 }, TIMES);
  changeView(harness, BACKUPS, 1);
  harness.settle();
  harness.full.add('n4');
  changeView(harness, ['n1', 'n3', 'n4'], 2);
  for (let timestamp = 3; timestamp <= 5; timestamp++) {
    harness.ask('n3', `${timestamp}`, { timestamp });
    harness.settle();
  }
  expect(harness.state('n4').baseSnapshot).not.toBeNull();
  harness.restart('n4');
  expect(harness.state('n4')).toMatchObject({ view: 2, isActive: true });
});
