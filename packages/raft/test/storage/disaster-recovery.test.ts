/** Building a new cluster from one survivor after the permanent loss of a majority. */
import { expect, test } from 'vitest';
import { DamagedSurvivor, decodeRecord, type RaftCore, raft, recoverFromSurvivor, WrongDisk } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { append } from '../message-builders.ts';

const MEMBER = { id: 'n2', incarnation: 1, address: 'new' };
const TO = { cluster: 'second life' };

/** n2 has entries 1..4 and knows that 1..3 are committed. n1 has a fifth. */
function survivor(): Harness {
  const harness = new Harness(3);
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.settle();
  harness.propose('n1', 'b');
  harness.deliver(harness.take('n1', 'n2'));
  harness.flush('n2');
  harness.drop();
  harness.propose('n1', 'c');
  harness.drop();
  return harness;
}

const recordsOf = (harness: Harness) => harness.node('n2').records;

function start(records: readonly { position: number; bytes: Uint8Array }[], cluster = TO.cluster): RaftCore {
  const recovery = {
    id: 'n2',
    boot: 1,
    appliedIndex: 0,
    nextPosition: records.length + 1,
    snapshots: [],
    damage: null,
  };
  return raft({ cluster }).recover({ bootstrap: null }, recovery, records, 0).core as RaftCore;
}

test('reports the kept and the newly committed entries', () => {
  const survived = recoverFromSurvivor(recordsOf(survivor()), { to: TO, member: MEMBER, appliedIndex: 3 });
  expect(survived).toMatchObject({
    from: { cluster: 'test', id: 'n2' },
    formerConfiguration: { voters: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] },
    kept: { index: 4, term: 2 },
    newlyCommitted: { from: 4, to: 4 },
    wasDamaged: false,
    snapshot: null,
  });
});

test('the only voter of the new cluster becomes leader and applies all kept entries', () => {
  const { records } = recoverFromSurvivor(recordsOf(survivor()), { to: TO, member: MEMBER });
  const stored = raft(TO)
    .encodeRecords(records)
    .map((bytes, i) => ({ position: i + 1, bytes }));
  const core = start(stored);
  expect(core.state.configuration).toEqual({ voters: [MEMBER], outgoing: null, learners: [] });
  const applied: string[] = [];
  for (
    let now = core.deadline(), input: Parameters<RaftCore['step']>[0] | null = { type: 'timeout' };
    input !== null;
  ) {
    const outputs = core.step(input, now);
    input = null;
    for (const output of outputs) {
      if (output.type === 'persist') input = { type: 'persisted', id: output.id, position: 100 + output.id };
      if (output.type === 'apply') applied.push(...output.entries.map(({ bytes }) => new TextDecoder().decode(bytes)));
    }
  }
  expect(core.state.role).toBe('leader');
  expect(applied).toEqual(['a', 'b']);
});

test('each cluster rejects the other’s storage', () => {
  const harness = survivor();
  const { records } = recoverFromSurvivor(recordsOf(harness), { to: TO, member: MEMBER });
  const stored = raft(TO)
    .encodeRecords(records)
    .map((bytes, i) => ({ position: i + 1, bytes }));
  expect(() => start(stored, 'test')).toThrow(WrongDisk);
  expect(() => start(recordsOf(harness))).toThrow(WrongDisk);
  expect(() => recoverFromSurvivor(recordsOf(harness), { to: { cluster: 'test' }, member: MEMBER })).toThrow(
    'to.cluster must differ from "test"',
  );
});

test('entries in a snapshot count as committed', () => {
  const harness = survivor();
  harness.step('n2', { type: 'takeSnapshot' });
  harness.flush('n2');
  const { newlyCommitted, snapshot, records } = recoverFromSurvivor(recordsOf(harness), { to: TO, member: MEMBER });
  expect(snapshot).toMatchObject({ index: 3 });
  expect(newlyCommitted).toEqual({ from: 4, to: 4 });
  expect(records.map(({ type }) => type)).toEqual(['identity', 'hardState', 'snapshot', 'entries']);
});

test('a corrupted survivor is rejected without acceptDamage', () => {
  const harness = survivor();
  harness.damage('n2', 4);
  harness.flush('n2');
  const records = recordsOf(harness);
  expect(records.map(({ bytes }) => decodeRecord(bytes).type)).toContain('doubt');
  expect(() => recoverFromSurvivor(records, { to: TO, member: MEMBER })).toThrow(DamagedSurvivor);
  const survived = recoverFromSurvivor(records, { to: TO, member: MEMBER, acceptDamage: true });
  expect(survived).toMatchObject({ wasDamaged: true, kept: { index: 3 } });
  expect(survived.records.map(({ type }) => type)).not.toContain('doubt');
  expect(() => recoverFromSurvivor(records, { to: TO, member: MEMBER, isDamaged: true })).toThrow('acceptDamage');
});

test('a state machine that is ahead of the log is rejected', () => {
  const harness = survivor();
  harness.damage('n2', 3);
  harness.flush('n2');
  const options = { to: TO, member: MEMBER, acceptDamage: true };
  const { kept } = recoverFromSurvivor(recordsOf(harness), options);
  expect(recoverFromSurvivor(recordsOf(harness), { ...options, appliedIndex: kept.index }).newlyCommitted).toBeNull();
  expect(() => recoverFromSurvivor(recordsOf(harness), { ...options, appliedIndex: kept.index + 1 })).toThrow(
    'start with an empty one',
  );
});

test('rejects records without an identity, and an invalid member', () => {
  expect(() => recoverFromSurvivor([], { to: TO, member: MEMBER })).toThrow('no identity record');
  expect(() => recoverFromSurvivor([], { to: TO, member: { ...MEMBER, incarnation: 0 } })).toThrow('incarnation');
});

test('a node that has only the old configuration follows a later leader with an earlier incarnation', () => {
  const voters = ['n1', 'n2', 'n3'].map((id) => ({ id, incarnation: 2, address: id }));
  const harness = new Harness(3, { bootstrap: { voters, outgoing: null, learners: [] }, incarnation: 2 });
  const { lastIndex, lastTerm } = harness.state('n3').log;
  const term = lastTerm + 1;
  const requestVote = { type: 'requestVote', term, incarnation: 1, lastIndex, lastTerm, transfer: true } as const;
  harness.inject({ from: 'n2', to: 'n3', message: requestVote });
  expect(harness.state('n3').term).toBeLessThan(term);
  harness.inject({ from: 'n2', to: 'n3', message: append(term, lastIndex, lastTerm, [], { incarnation: 1 }) });
  expect(harness.state('n3').leader).toBe('n2');
});
