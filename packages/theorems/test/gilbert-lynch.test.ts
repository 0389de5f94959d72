import { raft as raftOf } from '@dsys/raft';
import { replay } from '@dsys/sim';
import { expect, test } from 'vitest';
import { raftSystem } from '../../raft/sim/cluster.ts';
import { primaryBackup, primaryBackupHasty } from '../../sim/test/systems/primary-backup.ts';
import { register } from '../../sim/test/systems/register.ts';
import { gilbertLynch } from '../src/index.ts';
import { cached, circle, hesitant } from './edge-case-registers.ts';
import { refusingRegister } from './majority-register.ts';

const plain = { write: 'write', read: 'read' };
const numbered = { write: 'write 1.1', read: 'read 2.1' };
const cluster = () => raftSystem({ protocol: raftOf({ cluster: 'theorems' }) });
const raft = { write: { f: 'write', key: 0, value: 7 }, read: { f: 'read', key: 0 }, clientTimeoutMs: 10_000 };

test.each([
  ['a majority register, written in the minority', register, { ...numbered, side: ['n1'] }, 'silent', 'answered'],
  ['a majority register, read in the minority', register, { ...numbered, side: ['n1', 'n2'] }, 'answered', 'silent'],
  ['a primary that waits for its backup', primaryBackup, { ...plain, side: ['primary'] }, 'silent', 'answered'],
  ['Raft, where the old leader is alone', cluster(), { ...raft, side: ['n1', 'n2'] }, 'answered', 'refused'],
])('%s leaves a request unanswered', (_name, system, options, write, read) => {
  const found = gilbertLynch(system, options);
  expect([found.write.outcome, found.read.outcome]).toEqual([write, read]);
  expect(found.broken).toBe(write === 'silent' || read === 'silent' ? 'unanswered' : null);
});

test('a primary that acknowledges before replicating causes a stale read, and the schedule replays', () => {
  const found = gilbertLynch(primaryBackupHasty, { ...plain, side: ['primary'] });
  expect(found).toMatchObject({
    broken: 'stale',
    write: { value: 1 },
    read: { node: 'backup', value: 0 },
    expected: 1,
  });
  const { violation } = replay(primaryBackupHasty, found.run, { strict: true });
  expect(violation).toMatchObject({ invariant: 'a later read sees at least as much' });
});

test("a client follows Raft's leader hint, and waits for a new leader if the old one is partitioned", () => {
  const [leader] = ['n1', 'n2', 'n3'].filter(
    (id) => gilbertLynch(cluster(), { ...raft, side: [id] }).write.outcome === 'silent',
  );
  const side = ['n1', 'n2', 'n3'].filter((id) => id !== leader);
  const found = gilbertLynch(cluster(), { ...raft, side });
  expect(found.write.outcome).toBe('answered');
  expect(side).toContain(found.write.node);
});

test.each([[['n1']], [['n1', 'n2']]])('a register that rejects requests is not refuted, partitioned at %j', (side) => {
  const found = gilbertLynch(refusingRegister, { ...plain, side });
  expect(found.broken).toBeNull();
  expect([found.write.outcome, found.read.outcome].sort()).toEqual(['answered', 'refused']);
});

test('a client escapes a cycle of hints by trying the other nodes', () => {
  const hint = ({ value }) => value;
  const found = gilbertLynch(circle, { ...plain, side: ['n1', 'n2', 'n3'], hint });
  expect(found).toMatchObject({
    broken: 'stale',
    write: { node: 'n3', outcome: 'answered' },
    read: { node: 'n4', value: 0 },
  });
});

test('a register with a cache is read until the write is visible', () => {
  expect(gilbertLynch(cached, { ...plain, side: ['n1'] })).toMatchObject({
    broken: 'stale',
    expected: 1,
    read: { value: 0 },
  });
});

test('a read with an unknown outcome is retried', () => {
  expect(gilbertLynch(hesitant, { ...plain, side: ['n1'] })).toMatchObject({
    broken: 'stale',
    read: { outcome: 'answered' },
  });
});

test('a side without a node that accepts clients is rejected', () => {
  const { workload } = primaryBackup;
  const closed = { ...primaryBackup, workload: { ...workload, acceptsClients: (id) => id === 'primary' } };
  expect(() => gilbertLynch(closed, { ...plain, side: ['primary'] })).toThrow(
    expect.objectContaining({ option: 'side' }),
  );
});

test('invalid options are rejected', () => {
  const side = ['primary'];
  const code = (value) => expect.objectContaining({ code: value });
  const blind = { write: 'read', read: 'read', side };
  expect(() => gilbertLynch(primaryBackup, blind)).toThrow(code('write-not-seen'));
  expect(() => gilbertLynch(cluster(), { ...raft, side: ['n1'], maxSteps: 50 })).toThrow(code('too-many-steps'));
  for (const wrong of [
    {},
    { ...plain, side: [] },
    { ...plain, side: ['x'] },
    { ...plain, side: ['primary', 'backup'] },
  ])
    expect(() => gilbertLynch(primaryBackup, wrong)).toThrow(code('bad-option'));
  expect(() => gilbertLynch({}, { ...plain, side })).toThrow(code('bad-option'));
});
