/** Replicas whose snapshots differ. */
import { expect, test } from 'vitest';
import { divergenceOf } from '../../src/checkpoints/checkpoints.ts';
import { healthOf } from '../../src/driver/health.ts';
import { PbftCore, type PbftState, StateDiverged, UNSIGNED } from '../../src/index.ts';
import { Harness } from '../harness.ts';

/** n1 has taken its snapshot at slot 2, and has not received any other replica's checkpoint. */
function atCheckpoint() {
  const harness = new Harness({ checkpointSlots: 2 });
  harness.held.add('checkpoint');
  harness.order(1, 2);
  harness.drop();
  const own = harness.state('n1').checkpointVotes.get(2)![0]!;
  const receive = (replica: number, digest: string) => {
    const checkpoint = { ...own, replica, digest, signature: UNSIGNED };
    harness.inject({ from: `n${replica + 1}`, to: 'n1', message: { type: 'checkpoint', checkpoint } });
  };
  const health = () =>
    healthOf({ live: true, ready: true, reasons: [], warnings: [] }, new PbftCore(harness.state('n1') as PbftState));
  return { harness, own, receive, health };
}

const [A, B, C] = ['aa'.repeat(32), 'bb'.repeat(32), 'cc'.repeat(32)];

test('a replica reports divergence once, and is not ready, when f + 1 replicas sign other snapshots', () => {
  const { harness, receive, health } = atCheckpoint();
  receive(1, A); // This replica may be Byzantine.
  expect([harness.events('n1'), health().ready]).toEqual([[], true]);
  receive(2, B);
  receive(3, C);
  expect(harness.events('n1')).toEqual([{ type: 'stateDiverged', sequence: 2, replicas: ['n2', 'n3'] }]);
  expect(health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'state-diverged' }] });
});

test('the checkpoint becomes stable once the other replicas restart and sign the matching snapshot', () => {
  const { harness, own, receive, health } = atCheckpoint();
  receive(1, A);
  receive(2, B);
  for (const replica of [1, 2]) receive(replica, own.digest);
  expect(harness.state('n1').stableCheckpoint).toMatchObject({ sequence: 2, digest: own.digest });
  expect([divergenceOf(harness.state('n1')), health().ready]).toEqual([null, true]);
});

test('a replica cannot restore another replica’s old checkpoint by replaying it', () => {
  const { harness, own, receive } = atCheckpoint();
  receive(1, A);
  const checkpoint = harness.state('n1').checkpointVotes.get(2)![1]!;
  receive(1, own.digest);
  harness.inject({ from: 'n4', to: 'n1', message: { type: 'checkpoint', checkpoint } });
  expect(harness.state('n1').checkpointVotes.get(2)![1]).toMatchObject({ digest: own.digest });
});

test('a replica that differs from a quorum stops, and a restart on its storage heals it', () => {
  const { harness, receive } = atCheckpoint();
  receive(1, A);
  receive(2, A);
  expect(() => receive(3, A)).toThrow(StateDiverged);
  expect(new StateDiverged(2).message).toMatch(/Restart this replica on its existing storage/);
  harness.restart('n1');
  harness.held.clear();
  harness.pass(3);
  expect(harness.state('n1')).toMatchObject({ abstainReason: null, stableCheckpoint: { sequence: 2 } });
});
