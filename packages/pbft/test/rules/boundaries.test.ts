/** PBFT rules at their boundaries. Where a state takes many steps to reach, the test edits a copy of one. */
import { bytesOf } from '@dsys/scenario-kit';
import { describe, expect, test } from 'vitest';
import { requestDigest } from '../../src/authentication/digest.ts';
import { broadcastStatus } from '../../src/checkpoints/catch-up.ts';
import type { PbftEntry, PbftRecord } from '../../src/index.ts';
import { fitting, onRequests } from '../../src/ordering/requests.ts';
import { enterEpoch } from '../../src/reconfiguration/epoch-change.ts';
import { ClientTable } from '../../src/reply-cache/table.ts';
import { type PbftState, slotAt } from '../../src/state.ts';
import { onPersisted, write } from '../../src/storage/durability.ts';
import type { PendingWrite } from '../../src/storage/state.ts';
import type { Outputs } from '../../src/types.ts';
import { onSuspicions } from '../../src/view-change/suspicion.ts';
import { Epochs, keyOf } from '../epochs.ts';
import { Harness } from '../harness.ts';
import { batchOf, requestOf, signature, stableOf } from './replica.ts';

const copyOf = (harness: Harness | Epochs, id: string, fields: Partial<PbftState> = {}): PbftState =>
  Object.assign(harness.core(id).clone().state, fields);

describe('epochs', () => {
  /** Restarts n4 in epoch 1 on its log of epoch 0, with these records appended. `before` is its state in epoch 0. */
  function missed(records: (harness: Epochs) => PbftRecord[] = () => []) {
    const harness = new Epochs();
    const before = copyOf(harness, 'n4');
    const disk = harness.stop('n4');
    harness.reconfigure('n1', { removeClients: ['c9'] });
    harness.run();
    harness.boot('n4', {}, disk);
    harness.node('n4').append(harness.protocol.encodeRecords(records(harness)));
    const { transitions, cluster } = harness.state('n1');
    harness.hold('n4', [keyOf(4)], transitions);
    harness.restart('n4');
    return { harness, before, transition: transitions[0]!, start: cluster.start! };
  }

  test('a replica that restarts in a later epoch discards the view in its log', () => {
    const { harness } = missed(() => [{ type: 'view', view: 3 }]);
    expect(harness.state('n4')).toMatchObject({ cluster: { epoch: 1 }, view: 0, isActive: true });
  });

  test("a transition's checkpoint replaces a logged checkpoint of the same slot", () => {
    const { harness, start } = missed((later) => [
      { type: 'checkpoint', stable: stableOf(later.state('n1').cluster.start!.sequence) },
    ]);
    expect(harness.state('n4').stableCheckpoint).toEqual(start);
  });

  test('a final snapshot that was recovered from the log becomes the base of the next epoch', () => {
    const { before: s, transition, start } = missed();
    s.finalSnapshot = { checkpoint: transition.checkpoint, name: 'final', checksum: '00' };
    enterEpoch(s, transition, 0, []);
    expect(s.queuedWrites).toContainEqual({ type: 'base', base: { stable: start, name: 'final', checksum: '00' } });
    expect(s.obsoleteSnapshots).toEqual([]);
  });
});

describe('requests', () => {
  test('a batch has at most batchRequests requests', () => {
    const s = copyOf(new Harness({ batchRequests: 2 }), 'n1');
    expect([0, 1, 2].map((from) => fitting(s, batchOf('abc'), from))).toEqual([2, 3, 3]);
  });

  test('only a copy with a verified signature replaces a vouched request', () => {
    const s = copyOf(new Harness(), 'n1');
    const [first, second] = [requestOf('a'), requestOf('a')];
    const digest = requestDigest(s.cluster, first);
    const vouches = [1, 2, 3].map((replica) => ({ digest, replica, signature }));
    for (const request of [first, second]) onRequests(s, 1, [request], vouches, 0);
    expect(s.pendingRequests.get(digest)!.request).toBe(first);
    onRequests(s, 1, [second], [], 0);
    expect(s.pendingRequests.get(digest)!.request).toBe(second);
  });

  test('encoding the reply cache while a request executes does not hide its result from later snapshots', () => {
    const table = new ClientTable();
    const verdict = table.classify({ client: 'c1', timestamp: 1, bytes: bytesOf('a') } as PbftEntry);
    table.encode();
    table.executed(verdict as Parameters<ClientTable['executed']>[0], bytesOf('result'));
    table.classify({ client: 'c1', timestamp: 2, bytes: bytesOf('b') } as PbftEntry);
    expect(table.encode()).toEqual(table.clone().encode());
  });
});

describe('writes', () => {
  test.each<PendingWrite>([{ type: 'decided', sequence: 9 }, { type: 'checkpoint' }])(
    'an obsolete $type write is not issued',
    (mark) => {
      const out: Outputs = [];
      write(copyOf(new Harness(), 'n1', { queuedWrites: [mark] }), 0, out);
      expect(out).toEqual([]);
    },
  );

  test.each(['queuedWrites', 'deferredWrites'] as const)(
    'a queued checkpoint drops only discarded slots from %s',
    (queue) => {
      const base: PendingWrite = { type: 'base', base: { stable: stableOf(2), name: 'base', checksum: '00' } };
      const s = copyOf(new Harness(), 'n1', {
        queuedWrites: [base],
        writesInFlight: [{ id: 9, marks: [base], issuedAt: 0 }],
      });
      slotAt(s, 3);
      s[queue].push({ type: 'decided', sequence: 2 }, { type: 'decided', sequence: 3 });
      write(s, 0, []);
      expect(s[queue].filter((mark) => mark !== base)).toEqual([{ type: 'decided', sequence: 3 }]);
    },
  );

  test('the completion of an earlier write does not time the writes in flight', () => {
    const s = copyOf(new Harness(), 'n1', { writesInFlight: [{ id: 9, marks: [], issuedAt: 0 }] });
    expect([onPersisted(s, 8, s.position, 500), s.writeLatencyMs]).toEqual([[], 0]);
  });
});

describe('timers', () => {
  test.each([
    ['a proposal of an earlier view', {}, false],
    ['a proposal of this view', { proposal: { view: 1 } }, true],
    ['no proposal', { proposal: null }, true],
    ['a PREPARE of this view', { prepares: [{ view: 1 }] }, true],
    ['a COMMIT of this view', { commits: [{ view: 1 }] }, true],
    ['a decision', { decided: { view: 0, digest: '0'.repeat(64) } }, true],
  ])('an open slot causes an early STATUS unless it was abandoned: %s', (_, fields, isSent) => {
    const s = Object.assign(new Harness().state('n3'), { view: 1, lastProgressAt: 0 });
    Object.assign(slotAt(s, 1), { proposal: { view: 0 } }, fields);
    const out: Outputs = [];
    broadcastStatus(s, 5 * s.settings.resendMs, out);
    expect(out.length > 0).toBe(isSent);
  });

  test('a timeout before the resend interval ends does not decay the estimated write time', () => {
    const harness = new Harness();
    harness.pass(1, ['n2']);
    Object.assign(harness.state('n2'), { writeLatencyMs: 100, viewChangeAt: harness.now });
    harness.wake('n2', harness.now);
    expect(harness.state('n2')).toMatchObject({ writeLatencyMs: 100, viewChangeAt: null });
  });

  test.each([
    [true, 1],
    [false, 0],
  ])('leaving a view that was active (%s) while executing sets the overload backoff to %i', (isActive, overload) => {
    const harness = new Harness();
    harness.ask('n2', 'a');
    const s = copyOf(harness, 'n2', { isActive, executedAt: 0 });
    const suspicions = [2, 3].map((replica) => ({ view: 0, replica, signature }));
    onSuspicions(s, suspicions, 0, []);
    expect([s.view, s.overloadDoublings]).toEqual([1, overload]);
  });
});

test.each([
  [true, 1],
  [false, 0],
])('a decision is resent only with its batch (present: %s)', (hasBatch, count) => {
  const harness = new Harness();
  harness.order(1, 1, ['n1', 'n2', 'n3']);
  harness.drop();
  if (!hasBatch) harness.state('n1').slots.get(1)!.bodies = [];
  harness.wake('n4');
  harness.deliver({ to: 'n1', type: 'status' });
  expect(harness.waiting({ type: 'decided' })).toHaveLength(count);
});
