/** Epoch changes in the core. Checkpoints are 4 slots apart. */
import { bytesOf } from '@dsys/scenario-kit';
import { MemoryDisk } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { signRequest } from '../../sim/symbolic.ts';
import { isStable } from '../../src/authentication/certificates.ts';
import { batchDigest } from '../../src/authentication/digest.ts';
import { encodeRecords } from '../../src/codec/records.ts';
import { type PbftMessage, pbft, type Request, type Transition, UNSIGNED } from '../../src/index.ts';
import { isValidViewChange } from '../../src/view-change/new-view.ts';
import { all, approved, type Epochs, keyOf, ROTATE_N2, started } from '../epochs.ts';
import { clusterOf } from '../samples.ts';

const ROTATE_N3 = { replaceReplica: { id: 'n3', publicKey: keyOf(13) } };

/** The same cluster after n2 has rotated its key. */
function rotated(): Epochs {
  const cluster = started();
  cluster.reconfigure('n3', ROTATE_N2);
  cluster.run();
  return cluster;
}

const isolate = (cluster: Epochs, id: string) => {
  cluster.isLost = ({ from, to }) => from === id || to === id;
};

test('a rotated key votes in the next epoch, which starts after the next checkpoint', () => {
  const cluster = rotated();
  expect(cluster.state('n1').transitions).toMatchObject([{ epoch: 0, checkpoint: { sequence: 4 } }]);
  expect(cluster.events('n4')).toMatchObject([{ type: 'reconfigured', epoch: 1 }]);
  cluster.stop('n4');
  cluster.ask('n1', 'b');
  cluster.run();
  expect(cluster.ledgers()).toEqual(all('a b', 3));
  expect(cluster.state('n2').lastExecuted).toBe(5);
});

test('a new replica takes the place of a dead one, fetches the state and completes the quorum', () => {
  const cluster = started();
  cluster.stop('n4');
  cluster.reconfigure('n1', { replaceReplica: { id: 'n4', newId: 'n5', publicKey: keyOf(5) } });
  cluster.run();
  cluster.start('n5', [keyOf(5)], cluster.state('n1').transitions);
  cluster.hold('n5', [keyOf(5)]);
  cluster.restart('n5'); // The history is in its log.
  cluster.stop('n3');
  cluster.ask('n1', 'b');
  cluster.run(900);
  expect(cluster.ledgers()).toEqual(all('a b', 3));
});

test('slots that are decided after the reconfiguration are never executed, and their requests are unknown', () => {
  const cluster = started();
  cluster.reconfigure('n1', ROTATE_N2);
  const refs = ['void 3', 'void 4', 'void 5'].map((text) => cluster.ask('n1', text));
  cluster.isLost = ({ message }) => message.type === 'finalCheckpoint';
  cluster.run(3_000);
  expect(cluster.state('n2').slots.get(5)?.decided).not.toBeNull();
  expect([cluster.state('n2').view, cluster.epochs()]).toEqual([0, all(0)]);
  cluster.isLost = () => false;
  cluster.run(300);
  cluster.ask('n1', 'b');
  cluster.run();
  expect(cluster.ledgers()).toEqual(all('a b'));
  expect(refs.map((ref) => cluster.answerTo(ref))).toEqual(all({ outcome: 'unknown' }, 3));
  for (const id of cluster.initial.ids) cluster.restart(id);
  cluster.askAll('c');
  cluster.run(900);
  expect(cluster.ledgers()).toEqual(all('a b c'));
});

test('a reconfiguration in the slot of a checkpoint ends the epoch there, without an ordinary checkpoint', () => {
  const cluster = started();
  for (const text of ['b', 'c']) cluster.ask('n1', text);
  cluster.reconfigure('n1', ROTATE_N2);
  const types = new Set<string>();
  cluster.isLost = ({ message }) => !types.add(message.type);
  cluster.run();
  expect(cluster.state('n4').cluster.start?.sequence).toBe(4);
  expect(types).not.toContain('checkpoint');
});

test('of two concurrent changes, only the first takes effect', () => {
  const cluster = started();
  cluster.reconfigure('n1', ROTATE_N2);
  cluster.reconfigure('n1', ROTATE_N3);
  cluster.run(3_000);
  expect(cluster.epochs()).toEqual(all(1));
  expect(cluster.state('n3').cluster.replicas.map(({ publicKey }) => publicKey)).toEqual([1, 12, 3, 4].map(keyOf));
});

describe('across a view change', () => {
  test('a reconfiguration that was only prepared is kept, and the new epoch can change views too', () => {
    const cluster = started();
    cluster.reconfigure('n1', ROTATE_N2);
    cluster.isLost = ({ message }) => message.type === 'commit';
    cluster.run();
    cluster.stop('n1');
    cluster.isLost = ({ message }) => message.type === 'commit' && message.vote.view === 0;
    cluster.run(3_000);
    expect(cluster.events('n3')).toContainEqual({ type: 'view', view: 1, primary: 'n2' });
    expect([cluster.epochs(), cluster.state('n3').view]).toEqual([all(1, 3), 0]);
    cluster.askAll('b');
    cluster.run(4_000);
    expect([cluster.ledgers(), cluster.state('n3').view]).toEqual([all('a b', 3), 1]);
  });

  test('a primary that ignores a reconfiguration is replaced', () => {
    const cluster = started();
    cluster.stop('n1');
    cluster.reconfigure('n3', ROTATE_N2);
    cluster.run(4_000);
    expect(cluster.epochs()).toEqual(all(1, 3));
  });

  test('a VIEW-CHANGE cannot claim a checkpoint before the start of the epoch, or another state at its start', () => {
    const { cluster } = rotated().state('n1');
    const viewChange = { view: 1, replica: 0, stable: cluster.start, prepared: [], signature: UNSIGNED };
    expect([
      isValidViewChange(cluster, viewChange),
      isValidViewChange(cluster, { ...viewChange, stable: null }),
    ]).toEqual([true, false]);
    expect(isStable(cluster, { ...cluster.start!, digest: 'ab'.repeat(32) })).toBe(false);
  });
});

describe('after a crash', () => {
  test('the signers still have the final state, even if only a faulty replica had formed the transition', () => {
    const cluster = started();
    cluster.reconfigure('n1', ROTATE_N2);
    cluster.isLost = ({ to, message: { type } }) =>
      type === 'transition' || (type === 'finalCheckpoint' && to !== 'n4');
    cluster.run();
    const [transition] = cluster.state('n4').transitions;
    cluster.stop('n4');
    cluster.isLost = () => false;
    for (const id of cluster.nodes.keys()) {
      cluster.hold(id, cluster.state(id).publicKeys!, [transition!]);
      cluster.restart(id);
    }
    cluster.askAll('b');
    cluster.run(600);
    expect(cluster.ledgers()).toEqual(all('a b', 3));
  });

  test('a replica signs the final checkpoint only after its record is durable', () => {
    const cluster = started();
    cluster.reconfigure('n1', ROTATE_N2);
    const isWriting = () => cluster.node('n2').writing.some(({ writes }) => writes.at(-1)?.type === 'finalSnapshot');
    while (!isWriting() && cluster.next());
    cluster.wake('n2');
    expect([isWriting(), cluster.waiting({ from: 'n2', type: 'finalCheckpoint' })]).toEqual([true, []]);
    cluster.flush('n2');
    expect(cluster.waiting({ from: 'n2', type: 'finalCheckpoint' })).toHaveLength(4);
  });

  test('votes of the new epoch survive a compaction, which rewrites the transitions after them', () => {
    const cluster = rotated();
    for (const text of ['b', 'c', 'd']) cluster.ask('n1', text);
    cluster.run();
    for (const text of ['e', 'f']) cluster.ask('n1', text);
    cluster.run();
    cluster.restart('n2');
    const { baseSnapshot, slots, cluster: configuration } = cluster.state('n2');
    expect([configuration.epoch, baseSnapshot?.stable.sequence, slots.get(9)?.prepared?.view]).toEqual([1, 8, 0]);
  });
});

test('replicas whose final snapshots differ complete the change after a restart with a correct state machine', () => {
  const cluster = started();
  for (const id of ['n3', 'n4']) cluster.node(id).applied.push(`bug of ${id}`);
  cluster.reconfigure('n1', ROTATE_N2);
  cluster.run(300);
  expect(cluster.epochs()).toEqual(all(0));
  for (const id of ['n3', 'n4']) cluster.restart(id);
  cluster.run(600);
  expect([cluster.epochs(), cluster.ledgers()]).toEqual([all(1), all('a')]);
});

/** n4 is writing a proposal for slot 5 of epoch 0 when it learns that the epoch has ended at slot 4. */
function withVoidProposal() {
  const cluster = started();
  isolate(cluster, 'n4');
  cluster.reconfigure('n1', ROTATE_N2);
  cluster.run();
  const propose = (text: string, epoch: number) => {
    const batch = [signRequest(cluster.initial, { client: 'c2', timestamp: 1, operation: bytesOf(text) })];
    const vote = { view: 0, sequence: 5, digest: batchDigest(cluster.initial, batch), replica: 0, signature: UNSIGNED };
    cluster.inject({ from: 'n1', to: 'n4', message: { type: 'prePrepare', vote, batch, epoch } });
  };
  propose('old', 0);
  cluster.inject({
    from: 'n1',
    to: 'n4',
    message: { type: 'transition', transition: cluster.state('n1').transitions[0]! },
  });
  return { cluster, propose };
}

test('a restart does not carry a proposal of the old epoch into the new one', () => {
  const { cluster } = withVoidProposal();
  cluster.flush('n4');
  cluster.restart('n4');
  expect([cluster.state('n4').cluster.epoch, cluster.state('n4').slots.size]).toEqual([1, 0]);
});

test('a write of the old epoch does not release a vote for the same slot in the new one', () => {
  const { cluster, propose } = withVoidProposal();
  propose('new', 1);
  cluster.flush('n4', 1);
  expect(cluster.waiting({ from: 'n4', type: 'prepare' })).toEqual([]);
  cluster.flush('n4');
  expect(cluster.waiting({ from: 'n4', type: 'prepare' })).toHaveLength(3);
});

describe('a lagging replica', () => {
  test('follows the chain through two epochs, fetches the state and votes again', () => {
    const cluster = started();
    isolate(cluster, 'n4');
    for (const change of [ROTATE_N2, ROTATE_N3]) {
      cluster.reconfigure('n1', change);
      cluster.run();
      cluster.ask('n1', 'b');
      cluster.run();
    }
    isolate(cluster, 'n2');
    cluster.run(3_600);
    cluster.ask('n1', 'c');
    cluster.run(600);
    expect([cluster.state('n4').cluster.epoch, cluster.applied('n4')]).toEqual([2, ['a', 'b', 'b', 'c']]);
  });

  test.each<[string, (transition: Transition) => Transition]>([
    ['too few signatures', (it) => ({ ...it, signatures: it.signatures.slice(1) })],
    ['a repeated signature', (it) => ({ ...it, signatures: all(it.signatures[0]!, 3) })],
    ['another change', (it) => ({ ...it, change: { ...it.change, removeClients: ['c1'] } })],
    ['another state', (it) => ({ ...it, checkpoint: { ...it.checkpoint, digest: 'ab'.repeat(32) } })],
    ['another slot', (it) => ({ ...it, checkpoint: { ...it.checkpoint, sequence: 8 } })],
    ['another epoch', (it) => ({ ...it, epoch: 1 })],
  ])('rejects a transition with %s', (_what, forge) => {
    const [transition] = rotated().state('n1').transitions;
    const cluster = started();
    const send = (it: Transition) => {
      cluster.inject({ from: 'n1', to: 'n4', message: { type: 'transition', transition: it } });
      return cluster.state('n4').cluster.epoch;
    };
    expect([send(forge(transition!)), send(transition!)]).toEqual([0, 1]);
  });

  test('whose corrupted log has lost a transition does not use the later checkpoint in the earlier epoch', () => {
    const cluster = rotated();
    for (const text of ['b', 'c', 'd', 'e', 'f']) cluster.ask('n1', text);
    cluster.run();
    const disk = new MemoryDisk();
    disk.open();
    disk.append(encodeRecords([{ type: 'checkpoint', stable: cluster.state('n4').stableCheckpoint!, epoch: 1 }]));
    disk.flush();
    disk.flushed();
    cluster.boot('n4', {}, disk);
    cluster.corrupt('n4', 1);
    expect(cluster.state('n4')).toMatchObject({
      transitions: [],
      stableCheckpoint: null,
      lastExecuted: 0,
      abstainReason: 'damaged',
    });
    cluster.run(900);
    expect(cluster.ledgers()).toEqual(all('a b c d e f'));
  });
});

describe('a retired key', () => {
  test('does not vote, until its replica restarts with the new key', () => {
    const cluster = started();
    cluster.hold('n2', [keyOf(2)]);
    cluster.restart('n2');
    cluster.reconfigure('n1', ROTATE_N2);
    cluster.run();
    expect(cluster.events('n2')).toContainEqual({ type: 'abstains', reason: 'replaced' });
    cluster.stop('n4');
    cluster.ask('n1', 'b');
    cluster.run(600);
    expect(cluster.ledgers()).toEqual(all('a', 3));
    cluster.hold('n2', [keyOf(12)]);
    cluster.restart('n2');
    cluster.run(600);
    expect(cluster.ledgers()).toEqual(all('a b', 3));
  });

  test('cannot complete a quorum of the new epoch', () => {
    const cluster = rotated();
    cluster.stolen.set('n2', keyOf(2));
    cluster.stop('n4');
    cluster.ask('n1', 'b');
    cluster.run(600);
    expect(cluster.applied('n1')).toEqual(['a']);
  });

  test('cannot vote with a message of its own epoch', () => {
    const cluster = rotated();
    const vote = { view: 0, sequence: 5, digest: 'ab'.repeat(32), replica: 1, signature: UNSIGNED };
    cluster.inject({ from: 'n2', to: 'n3', message: { type: 'commit', vote } });
    expect(cluster.state('n3').slots.size).toBe(0);
  });
});

describe('a faulty primary cannot order a change with', () => {
  const REMOVE = { removeClients: ['c9'] };
  test.each<[string, (cluster: Epochs) => Request, number]>([
    ['valid approvals (control)', (it) => approved(it.state('n1').cluster, REMOVE), 2],
    ['too few approvals', (it) => approved(it.state('n1').cluster, REMOVE, [0, 1]), 1],
    ['a repeated approval', (it) => approved(it.state('n1').cluster, REMOVE, [0, 0, 0]), 1],
    ['a forged approval', (it) => approved(it.state('n1').cluster, REMOVE, [0, 1, 2], { 2: keyOf(1) }), 1],
    ['the approval of a retired key', (it) => approved(it.state('n1').cluster, REMOVE, [0, 1, 2], { 1: keyOf(2) }), 1],
    ['approvals of an earlier epoch', (it) => approved(it.initial, REMOVE, [0, 2, 3]), 1],
    ['replayed approvals, relabeled', (it) => ({ ...approved(it.initial, REMOVE, [0, 2, 3]), timestamp: 1 }), 1],
    [
      'an unknown replica',
      (it) => approved(it.state('n1').cluster, { replaceReplica: { id: 'n9', publicKey: keyOf(9) } }),
      1,
    ],
    [
      'the key of another member',
      (it) => approved(it.state('n1').cluster, { replaceReplica: { id: 'n3', publicKey: keyOf(4) } }),
      1,
    ],
  ])('%s', (_what, requestOf, epoch) => {
    const cluster = rotated();
    const batch = [requestOf(cluster)];
    const vote = { view: 0, sequence: 5, digest: batchDigest(cluster.initial, batch), replica: 0, signature: UNSIGNED };
    const message: PbftMessage = { type: 'prePrepare', vote, batch, epoch: 1 };
    for (const to of ['n2', 'n3', 'n4']) cluster.inject({ from: 'n1', to, message });
    cluster.run();
    const { cluster: configuration, slots } = cluster.state('n3');
    expect([configuration.epoch, slots.size]).toEqual([epoch, 0]);
  });
});

test('a request that was verified before its client was removed is not ordered', () => {
  const cluster = started();
  cluster.reconfigure('n1', { removeClients: ['c2'] });
  cluster.run();
  const ref = cluster.ask('n1', 'b', 'c2');
  cluster.run();
  expect([cluster.answerTo(ref), cluster.applied('n1')]).toEqual([{ outcome: 'unknown' }, ['a']]);
});

test('the primary fills the slots up to a requested checkpoint, but not again immediately', () => {
  const cluster = started();
  const stableAfterRequest = (sequence: number) => {
    cluster.step('n3', { type: 'requestCheckpoint', sequence });
    cluster.run();
    return cluster.state('n3').baseSnapshot?.stable.sequence;
  };
  expect([stableAfterRequest(100), stableAfterRequest(1)]).toEqual([undefined, 4]);
  cluster.ask('n1', 'b');
  cluster.run();
  expect(stableAfterRequest(5)).toBe(4);
  cluster.now += 10_000;
  expect(stableAfterRequest(5)).toBe(8);
});

test('pbft can be used as a map callback', () => {
  expect([clusterOf(4)].map(pbft)).toMatchObject([{ name: 'pbft' }]);
});
