import type { StoredRecord } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { encodeConfiguration, type RaftCore, type RaftRecord, raft, WrongDisk } from '../../src/index.ts';

const MEMBERS = ['n1', 'n2', 'n3'].map((id) => ({ id, incarnation: 1, address: '' }));
const OPTIONS = { bootstrap: { voters: MEMBERS, outgoing: null, learners: [] } };

function stored(...records: readonly RaftRecord[]): StoredRecord[] {
  const encoded = raft({ cluster: 'c' }).encodeRecords(records);
  return encoded.map((bytes, i) => ({ position: i + 1, bytes }));
}
const recover = (...how: Parameters<typeof start>) => {
  const { core, outputs } = start(...how);
  return { state: (core as RaftCore).state, outputs };
};
function start(records: readonly StoredRecord[], more: { appliedIndex?: number; cluster?: string; id?: string } = {}) {
  const { cluster = 'c', ...rest } = more;
  const recovery = {
    id: 'n1',
    boot: 2,
    appliedIndex: 0,
    nextPosition: records.length + 1,
    snapshots: [],
    damage: null,
    ...rest,
  };
  return raft({ cluster }).recover(OPTIONS, recovery, records, 0);
}
const identity: RaftRecord = {
  type: 'identity',
  identity: { cluster: 'c', group: 0, id: 'n1', incarnation: 1 },
};
const entries = (from: number, ...terms: readonly number[]): RaftRecord => ({
  type: 'entries',
  entries: terms.map((term, i) => ({
    index: from + i,
    term,
    kind: 'noop',
    timeMs: 0,
    bytes: new Uint8Array(0),
  })),
});
const term = (of: number, votedFor: string | null = null): RaftRecord => ({ type: 'hardState', term: of, votedFor });

describe('a starting node', () => {
  test('writes the initial configuration entry to empty storage', () => {
    const { state, outputs } = recover([]);
    expect(state.log.at(1)).toMatchObject({ term: 1, kind: 'configuration' });
    expect(outputs.find(({ type }) => type === 'persist')).toMatchObject({
      id: 1,
      writes: [{ type: 'identity' }, { type: 'hardState', term: 1 }, { type: 'entries' }],
    });
  });

  test('bootstraps again after a crash at any record of its first write (R19)', () => {
    const whole = recover([]).state.log.at(1);
    for (const torn of [stored(identity), stored(identity, term(1))])
      expect(recover(torn).state.log.at(1)).toEqual(whole);
  });

  test('recovers its initial configuration even if the disk was full when it bootstrapped and voted (R19)', () => {
    const { core, outputs } = start([]);
    const [first] = outputs.filter((output) => output.type === 'persist');
    const request = {
      type: 'requestVote',
      term: 2,
      incarnation: 1,
      lastIndex: 1,
      lastTerm: 1,
      transfer: true,
    } as const;
    core.step({ type: 'receive', from: 'n2', message: request }, 1);
    core.step({ type: 'refused', id: first!.id }, 2);
    const [again] = core.step({ type: 'timeout' }, 62).filter((output) => output.type === 'persist');
    expect([first, again]).toMatchObject([{ essential: true }, { essential: true }]);
    const written = stored(...again!.writes);
    for (let torn = 1; torn <= written.length; torn++)
      expect(recover(written.slice(0, torn)).state.log.at(1)).toMatchObject({ kind: 'configuration' });
    expect(recover(written).state).toMatchObject({ term: 2, votedFor: 'n2' });
  });

  test('recovers its term, vote and log, but not the commit index', () => {
    const { state, outputs } = recover(stored(identity, term(3, 'n2'), entries(1, 1, 2, 3)));
    expect(state).toMatchObject({ role: 'follower', term: 3, votedFor: 'n2', commitIndex: 0 });
    expect(state.log.lastIndex).toBe(3);
    expect(outputs).toEqual([]); // The log has no configuration, so there is no peers output either.
  });

  test('replays truncations', () => {
    const { state } = recover(
      stored(identity, term(3), entries(1, 1, 1, 1), { type: 'truncate', fromIndex: 2 }, entries(2, 3)),
    );
    expect(state.log.slice(1, 2).map((entry) => entry.term)).toEqual([1, 3]);
    expect(state.log.lastIndex).toBe(2);
  });

  test('does not reapply entries that a durable state machine has', () => {
    const { state } = recover(stored(identity, term(1), entries(1, 1, 1, 1)), { appliedIndex: 2 });
    expect(state).toMatchObject({ commitIndex: 2, applyingIndex: 2, appliedIndex: 2 });
  });

  test('rejects a state machine that is ahead of its log', () => {
    expect(() => recover(stored(identity, term(1), entries(1, 1)), { appliedIndex: 5 })).toThrow(
      'appliedIndex must be at most 1',
    );
  });

  test('rejects storage of another node or cluster, and names its owner', () => {
    const records = stored(identity, term(1));
    expect(() => recover(records, { id: 'n2' })).toThrow(WrongDisk);
    expect(() => recover(records, { cluster: 'other' })).toThrow(
      'belongs to node n1 (incarnation 1) of cluster c, group 0, but was given to node n1 (incarnation 1) of cluster other',
    );
  });

  test('advises the stored cluster name only if nothing else differs', () => {
    const records = stored(identity, term(1));
    expect(() => recover(records, { cluster: 'other' })).toThrow('start the node with the name "c"');
    expect(() => recover(records, { cluster: 'other', id: 'n2' })).toThrow('Give this node its own disk');
  });

  test.each([
    ['a gap', [identity, term(1), entries(1, 1), entries(3, 1)], 'entry 3 of term 1 after 1 of 1'],
    ['a decreasing term', [identity, term(4), term(3)], 'term 3 after 4'],
    ['a missing log prefix', [identity, term(1), entries(5, 1)], 'the log starts at 5'],
    ['no identity', [term(1), entries(1, 1)], 'no identity record'],
  ] as const)('rejects records with %s', (_, records, message) => {
    expect(() => recover(stored(...records))).toThrow(message);
  });
});

test('a long log that is committed at once is applied completely and in order over many steps', {
  tags: 'extended',
}, () => {
  const bytes = encodeConfiguration({ voters: MEMBERS.slice(0, 1), outgoing: null, learners: [] });
  const log = Array.from({ length: 50_000 }, (_, i) =>
    i === 0
      ? { index: 1, term: 1, kind: 'configuration' as const, timeMs: 0, bytes }
      : { index: i + 1, term: 1, kind: 'command' as const, timeMs: 0, bytes: new Uint8Array(0) },
  );
  const { core, outputs } = start(stored(identity, term(1), { type: 'entries', entries: log }));
  const handed: number[][] = [];
  let now = 0;
  let waiting = [...outputs];
  for (;;) {
    const output = waiting.shift();
    if (output?.type === 'persist')
      waiting.push(...core.step({ type: 'persisted', id: output.id, position: 100 + output.id }, now));
    else if (output?.type === 'apply') {
      handed.push(output.entries.map(({ index }) => index));
      const results = output.entries.map(() => new Uint8Array(0));
      waiting.push(...core.step({ type: 'applied', index: output.index, entries: output.entries, results }, now));
    } else if (output === undefined && handed.length > 0) break;
    else if (output === undefined) waiting = core.step({ type: 'timeout' }, (now = core.deadline()!));
  }
  expect(handed.flat()).toEqual(log.slice(1).map(({ index }) => index));
  expect(Math.max(...handed.map(({ length }) => length))).toBeLessThan(5000);
});
