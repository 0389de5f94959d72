/** Checkpoints (PBFT §4.3), log compaction and state transfer. */
import { bytesOf, snapshotInfo } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { batchDigest } from '../../src/authentication/digest.ts';
import { CHUNK_BYTES } from '../../src/checkpoints/checkpoints.ts';
import { readDisk, StateDiverged } from '../../src/index.ts';
import { only, Replica, requestOf, stableOf } from './replica.ts';

const [SECOND, FOURTH] = [stableOf(2), stableOf(4, 'a\nb\nc\nd')];
const LARGE = 'x'.repeat(CHUNK_BYTES + 1);

/** Returns a replica that has executed one slot per letter. */
function executed(names: string, replica = new Replica()): Replica {
  for (const [i, name] of [...names].entries()) replica.decided(i + 1, name);
  return replica;
}

/** Returns a replica whose snapshot of slot 2 is stable and durable. */
function stable(): Replica {
  const replica = executed('ab');
  replica.checkpoints(SECOND, 0, 1);
  replica.persist();
  return replica;
}

const snapshotCount = (replica: Replica): number => replica.node('n4').snapshots.size;

const offer = (replica: Replica, from: number, checkpoint = SECOND) =>
  replica.receive(from, { type: 'stable', stable: checkpoint });

const fetchState = (replica: Replica, from: number, sequence: number, offset = 0) =>
  replica.receive(from, { type: 'fetchState', sequence, offset });

function chunk(replica: Replica, from: number, snapshot: string, offset = 0, sequence = 2): string[] {
  const { checksum } = snapshotInfo('', bytesOf(snapshot));
  const bytes = bytesOf(snapshot.slice(offset, offset + CHUNK_BYTES));
  return replica.receive(from, { type: 'state', sequence, checksum, offset, bytes });
}

/** Runs the timers up to this time, and returns the replicas that were asked for a chunk. */
function askedUntil(replica: Replica, atMs: number): unknown[] {
  replica.runTo(atMs);
  return replica.last.filter(({ message }) => message.type === 'fetchState').map(({ to }) => to);
}

test('a checkpoint is stable with a quorum for one digest and size', () => {
  const replica = executed('a');
  expect(replica.decided(2, 'b')).toEqual(['checkpoint 2']);
  replica.checkpoints({ ...SECOND, bytes: 9 }, 0);
  replica.checkpoints(stableOf(2, 'a\nc'), 1);
  replica.checkpoints(SECOND, 2);
  expect([replica.s.stableCheckpoint, replica.eventsOf('stateDiverged')]).toEqual([null, []]);
  replica.checkpoints(SECOND, 0);
  expect([replica.s.stableCheckpoint?.sequence, replica.s.checkpointVotes.size]).toEqual([2, 0]);
});

test('divergence is reported for the latest checkpoint at which f + 1 replicas differ', () => {
  const replica = executed('abcd');
  for (const sequence of [2, 4]) {
    replica.checkpoints(stableOf(sequence, 'x'), 0);
    for (const _ of ['first', 'duplicate']) replica.checkpoints(stableOf(sequence, 'y'), 2);
  }
  expect(replica.eventsOf('stateDiverged')).toMatchObject(
    [2, 4].map((sequence) => ({ sequence, replicas: ['n1', 'n3'] })),
  );
});

test.each([
  ['digest', stableOf(2, 'a\nc')],
  ['size', { ...SECOND, bytes: 9 }],
])('a replica stops if the stable checkpoint has another %s than its snapshot', (_, checkpoint) => {
  const replica = executed('ab');
  expect(() => offer(replica, 0, checkpoint)).toThrow(StateDiverged);
});

test('a replica keeps all checkpoint votes in its window, and only the latest of each replica beyond it', () => {
  const replica = new Replica();
  for (const sequence of [6, 2, 4]) replica.checkpoints(stableOf(sequence), 0, 1);
  expect([...replica.s.checkpointVotes.keys()]).toEqual([6, 2, 4]);
  replica.checkpoints(stableOf(8), 0);
  expect([...replica.s.checkpointVotes.keys()]).toEqual([6, 2, 4, 8]);
  replica.checkpoints(stableOf(8), 1);
  replica.checkpoints(stableOf(2), 2);
  expect([...replica.s.checkpointVotes.keys()]).toEqual([4, 8]);
});

test('a relayed checkpoint vote counts if the replica has none from its signer', () => {
  const replica = new Replica();
  for (const each of SECOND.signatures) replica.receive(0, { type: 'checkpoint', checkpoint: { ...SECOND, ...each } });
  expect(replica.s.stableCheckpoint?.sequence).toBe(2);
});

test('a snapshot that finishes after its checkpoint is stable is kept, and not announced', () => {
  const replica = new Replica();
  replica.slow.add('n4');
  executed('ab', replica).checkpoints(SECOND, 0, 1, 2);
  expect([replica.during(() => replica.node('n4').finishSnapshots()), replica.pending]).toEqual([[], []]);
  expect(replica.during(() => replica.node('n4').finishSnapshots())).toEqual([]);
  expect(replica.pending).toEqual(['identity', 'stable']);
});

test('snapshots are hashed one at a time, and one that cannot be read is taken again', () => {
  const replica = new Replica();
  const node = replica.node('n4');
  replica.slow.add('n4');
  executed('abcd', replica);
  node.finishSnapshots();
  expect(node.outputs.filter(({ type }) => type === 'readSnapshot')).toHaveLength(1);
  node.snapshots.delete([...node.snapshots.keys()][1]!);
  replica.slow.clear();
  expect(replica.during(() => node.finishSnapshots())).toEqual(['checkpoint 2']);
  expect(only('checkpoint', replica.runTo(3_000))).toEqual(['checkpoint 4']);
});

test('an idle replica takes no snapshot at a stable checkpoint or between checkpoints', () => {
  const replica = stable();
  replica.runTo(1_000);
  replica.decided(3, 'c');
  replica.runTo(2_000);
  expect(snapshotCount(replica)).toBe(1);
});

test('a stable checkpoint removes older snapshots, and all but one interval of older slots', () => {
  const replica = stable();
  for (const [i, name] of [...'cdef'].entries()) replica.decided(i + 3, name);
  replica.checkpoints(stableOf(6, 'a\nb\nc\nd\ne\nf'), 0, 1);
  expect([snapshotCount(replica), [...replica.s.slots.keys()]]).toEqual([3, [5, 6]]);
  replica.persist();
  expect(snapshotCount(replica)).toBe(1);
  expect([replica.status(3), replica.status(4)]).toEqual([['stable 6'], ['decided 5', 'decided 6']]);
});

test('compaction keeps the view, the NEW-VIEW and the votes after the checkpoint', () => {
  const replica = executed('ab');
  replica.newView(1);
  replica.persist();
  const { nextPosition } = replica.node('n4').disk.status();
  for (const sequence of [4, 3]) {
    replica.prePrepare(1, sequence, 'c');
    replica.persist();
  }
  replica.leaveFor(2);
  replica.persist();
  replica.checkpoints(SECOND, 0, 1);
  expect(replica.pending).toEqual(['identity', 'view', 'newView', 'stable']);
  expect(replica.node('n4').writing).toMatchObject([{ compactTo: nextPosition }]);
  replica.persist();
  replica.reboot();
  expect(replica.applied('n4')).toEqual(['a', 'b']);
  const slots = { last: 4, prepared: 0, decided: 0 };
  expect(readDisk(replica.node('n4').records)).toMatchObject({ view: 2, stable: 2, slots });
});

test('a restart removes the snapshots that are not stable', () => {
  const replica = stable();
  replica.decided(3, 'c');
  replica.decided(4, 'd');
  replica.reboot();
  expect([snapshotCount(replica), replica.applied('n4')]).toEqual([1, ['a', 'b']]);
});

test('a lagging replica installs a fetched snapshot once it is durable, and fails its pending requests', () => {
  const replica = new Replica();
  const answer = replica.submit(requestOf('a'));
  expect([offer(replica, 1), replica.last[0]!.to]).toEqual([['fetchState 2@0'], 'n2']);
  replica.decided(6, 'f');
  replica.decided(3, 'c');
  expect(only('status', replica.runTo(100))).toEqual(['status 3']);
  expect([chunk(replica, 1, 'a\nb'), replica.applied('n4')]).toEqual([[], []]);
  replica.persist();
  expect([replica.applied('n4'), answer(), replica.s.slots.has(6)]).toEqual([
    ['a', 'b', 'c'],
    { outcome: 'unknown' },
    true,
  ]);
});

test('a replica that has reached a stable checkpoint fetches nothing', () => {
  expect(offer(executed('ab'), 0)).toEqual([]);
});

test('a request for a chunk is repeated every resendMs, and goes to the next peer after four', () => {
  const replica = new Replica();
  offer(replica, 2);
  expect([askedUntil(replica, 399), askedUntil(replica, 400)]).toEqual([['n3', 'n3', 'n3'], ['n1']]);
  expect(askedUntil(replica, 800).at(-1)).toBe('n2');
});

test('only a stalled source is replaced by another replica that offers a checkpoint', () => {
  const replica = new Replica();
  offer(replica, 0);
  replica.now = 399;
  expect(offer(replica, 1, FOURTH)).toEqual([]);
  replica.now = 400;
  expect([offer(replica, 0), offer(replica, 1), replica.last[0]!.to]).toEqual([[], ['fetchState 2@0'], 'n2']);
});

test('a transfer continues at the next chunk, and only a new chunk counts as progress', () => {
  const replica = new Replica();
  offer(replica, 0, stableOf(2, LARGE));
  replica.runTo(50);
  expect([chunk(replica, 0, LARGE), offer(replica, 0, FOURTH)]).toEqual([[`fetchState 2@${CHUNK_BYTES}`], []]);
  expect(askedUntil(replica, 149)).toEqual([]);
  expect(chunk(replica, 0, LARGE)).toEqual([`fetchState 2@${CHUNK_BYTES}`]);
  // A full chunk may take 4,096 ms on a slow link.
  expect(askedUntil(replica, 4_200)).toEqual([...new Array(40).fill('n1'), 'n2']);
  chunk(replica, 1, LARGE, CHUNK_BYTES);
  replica.persist();
  expect(replica.s.lastExecuted).toBe(2);
});

test('a snapshot with another digest is discarded, and the next peer is asked at once', () => {
  const replica = new Replica();
  offer(replica, 0);
  expect([chunk(replica, 0, 'a\nc'), replica.last[0]!.to]).toEqual([['fetchState 2@0'], 'n2']);
  expect([replica.pending, snapshotCount(replica)]).toEqual([[], 0]);
});

test('a transfer is abandoned once the replica has executed its slots', () => {
  const replica = new Replica();
  offer(replica, 0);
  replica.slow.add('n4');
  chunk(replica, 0, 'a\nb');
  replica.slow.clear();
  executed('ab', replica).persist();
  replica.node('n4').finishSnapshots();
  expect([replica.pending, snapshotCount(replica)]).toEqual([[], 1]);
  expect([askedUntil(replica, 100), replica.s.stateTransfer]).toEqual([[], null]);
});

test('a request for a discarded snapshot gets the newer checkpoint, and one for a future snapshot nothing', () => {
  const replica = stable();
  expect([1, 2, 4].map((sequence) => fetchState(replica, 0, sequence))).toEqual([['stable 2'], ['state 2@0'], []]);
  expect([3, 4].map((offset) => fetchState(replica, 0, 2, offset))).toEqual([['state 2@3'], []]);
  expect(fetchState(new Replica(), 0, 2)).toEqual([]);
});

test('replicas that request the same chunk share one read', () => {
  const replica = stable();
  replica.slow.add('n4');
  for (const [from, offset] of [0, 1, 0].entries()) fetchState(replica, from, 2, offset);
  expect(replica.during(() => replica.node('n4').finishSnapshots())).toEqual(['state 2@0', 'state 2@1']);
  expect(replica.last.map(({ to }) => to)).toEqual([['n1', 'n3'], ['n2']]);
  replica.node('n4').snapshots.clear();
  replica.slow.clear();
  expect(fetchState(replica, 0, 2)).toEqual([]);
});

test('a superseded snapshot is retained for 16 intervals after a replica last requested it', () => {
  const replica = stable();
  fetchState(replica, 0, 2);
  replica.decided(3, 'c');
  replica.decided(4, 'd');
  replica.checkpoints(FOURTH, 0, 1);
  replica.persist();
  expect([fetchState(replica, 1, 4), fetchState(replica, 0, 2)]).toEqual([['state 4@0'], ['state 2@0']]);
  fetchState(replica, 1, 4);
  replica.runTo(1_599);
  expect(snapshotCount(replica)).toBe(2);
  replica.runTo(1_600);
  expect(snapshotCount(replica)).toBe(1);
});

test('a snapshot is hashed only once it is written, and a failed one does not discard another', () => {
  const replica = new Replica();
  const node = replica.node('n4');
  replica.slow.add('n4');
  executed('ab', replica).slow.clear();
  node.snapshotSpace = 0;
  replica.decided(3, 'c');
  expect(replica.decided(4, 'd')).toEqual([]);
  expect(replica.during(() => node.finishSnapshots())).toEqual(['checkpoint 2']);
});

test('each superseded snapshot is removed once', () => {
  const replica = stable();
  replica.decided(3, 'c');
  replica.decided(4, 'd');
  replica.checkpoints(FOURTH, 0, 1);
  replica.persist();
  expect(replica.node('n4').outputs.filter(({ type }) => type === 'removeSnapshot')).toHaveLength(1);
  expect(replica.s.obsoleteSnapshots).toEqual([]);
});

test('a compaction is a write of its own, and the other records of a step share one', () => {
  const replica = executed('ab');
  replica.newView(1, { stable: SECOND, prepared: [replica.certificate(0, 4, 'd')] });
  const writes = replica
    .node('n4')
    .writing.map(({ writes, compactTo }) => [writes.at(-1)!.type, compactTo !== undefined]);
  expect(writes).toEqual([
    ['newView', false],
    ['stable', true],
    ['proposal', false],
  ]);
});

test('the disk summary counts prepared and decided slots', () => {
  const replica = executed('a');
  for (const sequence of [2, 3, 4]) replica.prePrepare(0, sequence, 'b');
  replica.votes('prepare', 0, 2, 'b', 1, 2);
  replica.persist();
  expect(readDisk(replica.node('n4').records).slots).toEqual({ last: 4, prepared: 1, decided: 1 });
  expect(() => readDisk({} as never)).toThrow(/an array of records/);
});

test('a chunk that is written after its transfer was abandoned has no effect', () => {
  const replica = new Replica();
  offer(replica, 0, stableOf(2, LARGE));
  replica.slow.add('n4');
  chunk(replica, 0, LARGE);
  executed('ab', replica).runTo(100);
  expect(replica.during(() => replica.node('n4').finishSnapshots())).toEqual([]);
});

test('during a transfer, STATUS requests a decided slot whose batch is missing', () => {
  const replica = new Replica();
  offer(replica, 0);
  replica.votes('commit', 0, 3, 'c', 0, 1, 2);
  expect(only('status', replica.runTo(100))).toEqual(['status 2']);
});

test('a chunk of another snapshot or offset is not hashed into a checkpoint', () => {
  const replica = new Replica();
  replica.slow.add('n4');
  executed('ab', replica).node('n4').finishSnapshots();
  const read = {
    type: 'snapshotRead',
    name: replica.s.unstableSnapshots[0]!.name,
    offset: 0,
    bytes: bytesOf('x'),
    isLast: true,
  } as const;
  for (const fields of [{ name: 'other' }, { offset: 1 }])
    expect(
      replica
        .core('n4')
        .clone()
        .step({ ...read, ...fields }, 0),
    ).toEqual([]);
});

test('the latest diverged checkpoint is reported, even if the votes for it arrived first', () => {
  const replica = new Replica();
  for (const sequence of [4, 2]) replica.checkpoints(stableOf(sequence, 'x'), 0, 1);
  executed('abcd', replica);
  expect(replica.eventsOf('stateDiverged')).toMatchObject([{ sequence: 2 }, { sequence: 4 }]);
});

test('a replica that is far behind keeps its unexecuted slots, unless they exceed 256 MiB', () => {
  for (const [bytes, isKept] of [
    [1, true],
    [256 << 20, false],
  ] as const) {
    const replica = new Replica();
    replica.decided(2, 'b');
    // Only the length is read, so the operation need not be allocated.
    Object.defineProperty(replica.s.slots.get(2)!.bodies[0]!.batch[0]!.operation, 'length', { value: bytes });
    replica.checkpoints(stableOf(6), 0, 1, 2);
    expect(replica.s.slots.has(2)).toBe(isKept);
  }
});

test('a snapshot that is being fetched retains no other one, and has its own reads', () => {
  const replica = stable();
  fetchState(replica, 0, 2);
  for (const [sequence, snapshot] of [
    [4, 'a\nb\nc'],
    [6, 'a\nb\nc\nc'],
  ] as const) {
    replica.decided(sequence - 1, '');
    replica.decided(sequence, 'c');
    replica.checkpoints(stableOf(sequence, snapshot), 0, 1);
    replica.persist();
  }
  expect(snapshotCount(replica)).toBe(2);
  replica.slow.add('n4');
  fetchState(replica, 0, 2);
  fetchState(replica, 1, 6);
  expect(replica.during(() => replica.node('n4').finishSnapshots())).toEqual(['state 2@0', 'state 6@0']);
});

/** Executes empty slots up to `last`, and makes each checkpoint stable. */
function follow(replica: Replica, last: number, onSlot: (sequence: number) => unknown): void {
  for (let sequence = 1; sequence <= last; sequence++) {
    onSlot(sequence);
    replica.decided(sequence, '');
    if (sequence % 2 === 0) replica.checkpoints(stableOf(sequence, ''), 0, 1);
  }
}

test('a disk that is slower than the checkpoints gets a bounded queue, and skips to the latest checkpoint', () => {
  const replica = new Replica();
  follow(replica, 40, (sequence) => replica.prePrepare(0, sequence, ''));
  const { writesInFlight, queuedWrites, deferredWrites } = replica.s;
  expect(writesInFlight.length + queuedWrites.length + deferredWrites.length).toBeLessThan(16);
  replica.prePrepare(0, 41, 'a');
  expect(only('prepare', replica.persist())).toEqual(['prepare 0.41 a']);
  expect(replica.node('n4').snapshots.size).toBe(1);
  expect([only('prepare', replica.reboot()), replica.s.baseSnapshot?.stable.sequence]).toEqual([
    ['prepare 0.41 a'],
    40,
  ]);
});

test('a replica that receives no proposals does not accumulate deferred writes', () => {
  const replica = new Replica();
  follow(replica, 40, () => replica.persist());
  expect(replica.s.deferredWrites.length).toBeLessThan(4);
});

test('a snapshot of several chunks is hashed as a whole', () => {
  const replica = new Replica();
  const batch = [requestOf(LARGE)];
  const certificate = { ...replica.certificate(0, 1, ''), digest: batchDigest(replica.cluster, batch) };
  replica.receive(0, { type: 'decided', certificate, batch });
  replica.decided(2, '');
  expect(replica.last).toMatchObject([{ message: { checkpoint: { digest: stableOf(2, LARGE).digest } } }]);
});

test('a replica does not install its own snapshot, at a checkpoint or on a state machine that is past it', () => {
  const replica = stable();
  const { outputs, records, snapshots } = replica.node('n4');
  const recovery = { id: 'n4', boot: 2, appliedIndex: 2_048, nextPosition: 9, snapshots: [...snapshots.keys()] };
  const recovered = replica.protocol.recover({}, { ...recovery, damage: null }, records, 0);
  expect([...outputs, ...recovered.outputs].filter(({ type }) => type === 'install')).toEqual([]);
});

test('a read of another snapshot answers no request for a chunk', () => {
  const replica = stable();
  replica.slow.add('n4');
  fetchState(replica, 0, 2);
  replica.core('n4').step({ type: 'snapshotRead', name: 'other', offset: 0, bytes: null, isLast: false }, 0);
  expect(replica.during(() => replica.node('n4').finishSnapshots())).toEqual(['state 2@0']);
});
