/** One case for each rule and boundary of a request or command. */
import { describe, expect, test } from 'vitest';
import { decodeCommand, decodeResults, encodeCommand } from '../../src/store/commands.ts';
import { execute } from '../../src/store/execution.ts';
import { KvMachine } from '../../src/store/machine.ts';
import { arrange, lookUp, select } from '../../src/store/range.ts';
import { oldestRevisionOf, ResponseBuilder } from '../../src/store/responses.ts';
import { isReadOnly, validate } from '../../src/store/validation.ts';
import { bytes, del, finish, Machine, put, range, text, txn } from './harness.ts';

const QUOTA = 2 ** 40;
const grant = (id: bigint, quotaBytes = QUOTA) => ({ type: 'grant', id, ttlSeconds: 1, quotaBytes }) as const;
const pairsOf = (entries) => entries.map(({ key, value }) => text(key) + text(value)).join(' ');

/** The keys a to h with the values 1 to 8 at the revisions 2 to 9, in three leaves. Revision 10 deletes e, and b has lease 7. */
function filled() {
  const machine = new Machine();
  machine.apply(grant(7n));
  for (const [i, key] of [...'abcdefgh'].entries()) machine.run(put(key, `${i + 1}`, { lease: key === 'b' ? 7n : 0n }));
  machine.run(del('e'));
  return machine;
}

describe('a condition', () => {
  function holds([key, end = '']: string, field: string, operator: string, operand: unknown) {
    const compare = [{ key: bytes(key!), end: bytes(end), field, operator, operand }];
    const { succeeded, responses } = filled().run({ ...txn(range('a')), compare, failure: [put('a')] } as never);
    expect(responses).toMatchObject([{ type: succeeded ? 'range' : 'put' }]);
    return succeeded;
  }

  test.each([
    ['=', [false, true, false]],
    ['!=', [true, false, true]],
    ['<', [false, false, true]],
    ['>', [true, false, false]],
  ])('with %s compares numbers, leases and values', (operator, expected) => {
    const operands = { modRevision: [2, 3, 4], lease: [6n, 7n, 8n], value: ['1', '2', '3'].map(bytes) };
    for (const [field, each] of Object.entries(operands))
      expect(each.map((operand) => holds('b', field, operator, operand))).toEqual(expected);
  });

  test.each([
    ['the value of a deleted key', 'e', 'value', '!=', bytes('x'), false],
    ['the version of a deleted key', 'e', 'version', '=', 0, true],
    ['the version of a missing key', 'A', 'version', '=', 0, true],
    ['a range whose first key fails', 'az', 'modRevision', '>', 2, false],
    ['a range whose last key fails', 'az', 'modRevision', '<', 9, false],
    ['a range in which only a deleted key fails', 'az', 'modRevision', '!=', 6, true],
  ])('on %s', (_, keys, field, operator, operand, expected) =>
    expect(holds(keys, field, operator, operand)).toBe(expected),
  );
});

describe('a write', () => {
  test.each([
    [put('b', 'x'), 'x', 0n],
    [put('b', '', { keepValue: true }), '2', 0n],
    [put('b', 'x', { keepLease: true }), 'x', 7n],
    [txn(del('a', '\0'), put('b', '', { keepValue: true, keepLease: true })), '', 0n],
  ])('keeps only the requested parts of an existing key (%#)', (request, value, lease) => {
    const machine = filled();
    machine.run(request);
    expect(machine.run(range('b'))).toMatchObject({ entries: [{ value: bytes(value), lease }] });
  });

  test('returns the previous entries only on request', () => {
    const previousOf = (request) => filled().run(request).previous;
    expect([put('a'), put('z', '', { previous: true }), del('a')].map(previousOf)).toEqual([null, null, []]);
    expect(pairsOf([previousOf(put('a', '', { previous: true }))])).toBe('a1');
    expect(pairsOf(previousOf({ ...del('c', 'g'), previous: true }))).toBe('c3 d4 f6');
  });

  test.each([
    [put('z', '', { keepLease: true }), 'key-not-found'],
    [put('z', '', { keepValue: true, lease: 9n }), 'lease-not-found'],
    [txn(put('z', '', { keepValue: true, lease: 9n })), 'key-not-found'],
    [put(''), 'malformed'],
  ])('is refused for the first reason that applies (%#)', (request, refusal) =>
    expect(filled().run(request)).toBe(refusal),
  );

  test('may fill the quota exactly, and a delete needs no space', () => {
    for (const [request, size] of [
      [put('a', 'xyz'), 100],
      [put('a', '', { keepValue: true }), 98],
    ] as const) {
      const machine = filled();
      const { usedBytes } = machine.store;
      expect(machine.run(request, usedBytes + size - 1)).toBe('quota-exceeded');
      expect(machine.run(request, usedBytes + size)).toMatchObject({ revision: 11 });
      expect(machine.run(del('a'), 1)).toMatchObject({ deleted: 1 });
    }
  });

  test('reads nothing on a member that does not await it', () =>
    expect(execute(filled().store, txn(range('a'), { ...del('b'), previous: true }), QUOTA, false)).toMatchObject({
      outcomes: [{ type: 'skipped' }, { deleted: 1, previous: [] }],
    }));

  test('without a tag is never awaited', () => {
    const tags: number[] = [];
    const machine = new KvMachine({ awaiting: (tag) => void tags.push(tag), onChanged() {} });
    for (const tag of [0, 5])
      machine.apply([
        { index: 1, bytes: encodeCommand({ type: 'request', tag, quotaBytes: QUOTA, request: put('a') }) },
      ]);
    expect(tags).toEqual([5]);
  });
});

describe('a range', () => {
  test.each([
    [{ minModRevision: 8, limit: 1 }, 'g7', true],
    [{ minCreateRevision: 8, limit: 2 }, 'g7 h8', false],
    [{ maxModRevision: 3 }, 'a1 b2', false],
    [{ maxCreateRevision: 3, keysOnly: true }, 'a b', false],
    [{ revision: 2 }, 'a1', false],
    [{ revision: 10, limit: 1 }, 'a1', true],
  ])('with %o returns "%s"', (options, pairs, more) => {
    const response = filled().run(range('a', 'z', options));
    expect([pairsOf(response.entries), response.more]).toEqual([pairs, more]);
  });

  test('is sorted before it is limited', () => {
    const machine = filled();
    machine.run(put('h', '0'));
    expect(pairsOf(machine.run(range('a', 'z', { sortBy: 'value', limit: 1 })).entries)).toBe('h0');
  });

  test.each([false, true])('is a prefix of the whole sorted range at every limit (descending: %s)', (descending) => {
    const machine = new Machine();
    for (const [i, value] of [...'314159265358'].entries()) machine.run(put(`k${i}`, value));
    const read = (limit: number) => machine.run(range('a', 'z', { sortBy: 'value', descending, limit }));
    for (let limit = 1; limit <= 12; limit++)
      expect(read(limit)).toMatchObject({ entries: read(0).entries.slice(0, limit), more: limit < 12 });
  });

  test('of one small entry has a shortcut with the same response, which no other range takes', () => {
    const machine = new Machine();
    for (const request of [put('a', 'x'.repeat(3_999)), put('b', 'x'.repeat(4_000)), put('c'), del('c')])
      machine.run(request);
    const single = (key: string, options = {}) => ({ type: 'range', key: bytes(key), ...options }) as const;
    for (const request of [single('a'), single('a', { keysOnly: true, limit: 1 }), single('c'), single('d')])
      expect(lookUp(machine.store, request)).toEqual(machine.run(request));
    expect(lookUp(machine.store, single('b'))).toBeNull();
    for (const options of [{ end: bytes('z') }, { revision: 1 }, { countOnly: true }, { minModRevision: 3 }])
      expect(lookUp(machine.store, single('a', options))).toBeNull();
  });

  test('counts whole leaves beyond its limit, and empty leaves, in one step each', () => {
    const machine = filled();
    expect(select(machine.store, range('a', 'z', { limit: 1 }))).toEqual({ slots: [1, 2], count: 7, steps: 5 });
    machine.run(del('a', 'd'));
    expect(select(machine.store, range('a', 'z'))).toMatchObject({ count: 4, steps: 6 });
  });

  test.each([
    ['filtering', { minModRevision: 1 }, 2],
    ['sorting', { sortBy: 'version' }, 6],
    ['finding the first 8 of', { sortBy: 'version', limit: 8 }, 2],
    ['finding the first 9 of', { sortBy: 'version', limit: 9 }, 6],
    ['returning', {}, 0],
  ])('pauses in proportion to the work of %s 4,096 keys', (_, options, pauses) =>
    expect([...arrange(filled().store.versions, range('a', 'z', options), Array(4_096).fill(1))]).toHaveLength(pauses),
  );

  test('is copied in slices of 512 KiB, and may reach the size limit exactly', () => {
    const machine = new Machine();
    for (const key of 'abcd') machine.store.put(bytes(key), new Uint8Array(2 ** 18 - 97), 0n);
    const outcome = execute(machine.store, range('a', 'z'), QUOTA, true) as never;
    const build = (maxBytes: number) => new ResponseBuilder(machine.store.versions, maxBytes).build(outcome);
    expect([...build(2 ** 20)]).toHaveLength(2);
    expect(() => finish(build(2 ** 20 - 1))).toThrow(/in pages/);
  });
});

test.each([
  [range('a'), 9],
  [put('a'), 10],
  [txn(put('a'), txn(range('a', '', { revision: 3 }))), 3],
])('a response pins the oldest revision that it reads (%#)', (request, revision) =>
  expect(oldestRevisionOf(execute(filled().store, request, QUOTA, true) as never)).toBe(revision),
);

describe('validation', () => {
  const otherwise = (...failure) => ({ ...txn(), failure });

  test.each([
    ['a value that is also kept', put('a', 'x', { keepValue: true }), 'value-provided'],
    ['a lease that is also kept', put('a', '', { keepLease: true, lease: 1n }), 'lease-provided'],
    ['a condition without a key', { ...txn(), compare: [{ key: bytes('') }] }, 'empty-key'],
    ['two puts in the failure branch', otherwise(put('a'), put('a')), 'duplicate-key'],
    ['two puts in a nested success branch', txn(txn(put('a'), put('a'))), 'duplicate-key'],
    ['two puts in a nested failure branch', txn(otherwise(put('a'), put('a'))), 'duplicate-key'],
    ['puts in two nested transactions', txn(txn(put('a')), txn(put('a'))), 'duplicate-key'],
    ['a delete of the middle of three puts', txn(put('a'), put('b'), put('c'), del('b')), 'duplicate-key'],
    ['a delete after all puts', txn(put('a'), put('b'), del('c')), null],
    ['a read of a key that is put', txn(put('a'), range('a')), null],
  ])('of %s', (_, request, problem) => expect(validate(request as never)).toBe(problem));

  test('a request is read-only unless some branch can write', () => {
    const reads = [range('a'), txn(txn(range('a'))), otherwise(range('a'))];
    expect([...reads, put('a'), del('a'), txn(put('a')), otherwise(del('a'))].filter(isReadOnly)).toEqual(reads);
  });

  test('decoding refuses an unknown kind of request, and more than 128 levels of nesting', () => {
    const nested = (depth: number) => {
      const request = Array.from({ length: depth }).reduce((inner) => txn(inner), txn());
      return encodeCommand({ type: 'request', tag: 0, quotaBytes: 0, request });
    };
    expect(decodeCommand(nested(128)).type).toBe('request');
    expect(() => decodeCommand(nested(129))).toThrow(/depth/);
    expect(() => decodeCommand(nested(0).with(4, 5))).toThrow(/request kind/);
  });
});

describe('a command', () => {
  test.each([
    [{ type: 'compact', revision: 11 }, 'future-revision', 10],
    [{ type: 'compact', revision: 4 }, 'compacted', 4],
    [grant(0n), 'malformed', 10],
    [grant(7n), 'lease-exists', 10],
    [{ type: 'revoke', id: 9n }, 'lease-not-found', 10],
    [{ type: 'revoke', id: 7n }, null, 11],
    [{ type: 'bump', by: 2 ** 50 - 10 }, null, 2 ** 50],
    [{ type: 'bump', by: 2 ** 50 - 9 }, 'malformed', 10],
  ] as const)('%o has the refusal %s', (command, refusal, revision) => {
    const machine = filled();
    machine.apply({ type: 'compact', revision: 4 });
    expect(machine.apply(command)).toEqual({ refusal, revision, deleted: 0 });
    expect(machine.machine.isFull).toBe(false);
  });

  test('a lease may fill the quota exactly, and the store is full only until its size changes', () => {
    const machine = new Machine();
    expect([1n, 2n].map((id) => machine.apply(grant(id, 256)).refusal)).toEqual([null, 'quota-exceeded']);
    machine.apply({ type: 'revoke', id: 1n });
    machine.apply(grant(2n, 256));
    expect(machine.machine.isFull).toBe(false);
  });

  test('full metadata accepts only updates and deletes', () => {
    const machine = new Machine();
    const set = (name: string, value: string | null) => machine.apply({ type: 'metadata', name, value }).refusal;
    for (let i = 0; i < 1_024; i++) set(`${i}`, '');
    expect([set('new', ''), set('0', 'x'), set('1', null), set('new', '')]).toEqual(['malformed', null, null, null]);
  });

  test('a truncated command of the latest version is malformed', () => {
    const [result] = new Machine().machine.apply([{ index: 1, bytes: Uint8Array.of(2, 9) }]);
    expect(decodeResults(result!)[0]!.refusal).toBe('malformed');
  });
});
