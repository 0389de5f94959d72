import { describe, expect, test } from 'vitest';
import { decodeCommand, decodeResults, encodeCommand } from '../../src/store/commands.ts';
import { ResponseBuilder } from '../../src/store/responses.ts';
import { hashOf, writeSnapshot } from '../../src/store/snapshot.ts';
import { validate } from '../../src/store/validation.ts';
import { bytes, del, finish, Machine, put, range, snapshotOf, text, txn } from './harness.ts';

const QUOTA = 2 ** 40;
const keysOf = ({ entries }) => entries.map(({ key }) => text(key));

describe('transactions', () => {
  test.each([
    ['a read at a future revision', range('a', '', { revision: 99 }), 'future-revision'],
    ['a read at a compacted revision', range('a', '', { revision: 1 }), 'compacted'],
    ['a put with an unknown lease', put('b', '', { lease: 7n }), 'lease-not-found'],
    ['a put that keeps the value of a missing key', put('b', '', { keepValue: true }), 'key-not-found'],
  ])('K1: %s refuses the whole transaction on every member', (_, request, refusal) => {
    for (const isCaller of [true, false]) {
      const machine = new Machine({ isCaller });
      machine.run(put('a', '1'));
      machine.apply({ type: 'compact', revision: 2 });
      const before = snapshotOf(machine.store);
      expect(machine.run(txn(put('a', '2'), txn(request)))).toBe(refusal);
      expect(snapshotOf(machine.store)).toEqual(before);
    }
  });

  test('a nested condition sees the state before the transaction, and a nested read sees its writes', () => {
    const compare = [{ key: bytes('a'), field: 'version', operator: '=', operand: 0 }] as const;
    const response = new Machine().run(
      txn(put('a', '1'), { type: 'txn', compare, success: [range('a')], failure: [] }),
    );
    expect(response).toMatchObject({ revision: 2, responses: [{}, { succeeded: true, responses: [{ count: 1 }] }] });
  });

  test.each([
    ['two puts of a key', txn(put('a'), put('a')), 'duplicate-key'],
    ['a put and a nested put', txn(put('a'), txn(put('a'))), 'duplicate-key'],
    ['a put inside a deleted range', txn(put('b'), del('a', 'c')), 'duplicate-key'],
    ['a put at the end of a deleted range', txn(put('c'), del('a', 'c')), null],
    ['a put in both nested branches', txn({ ...txn(put('a')), failure: [put('a')] }), null],
    ['an empty key in the branch that does not run', { ...txn(), failure: [put('')] }, 'empty-key'],
    ['128 operations', txn(...Array(128).fill(range('a'))), null],
    ['128 operations in a nested transaction', txn(txn(...Array(128).fill(range('a')))), 'too-many-operations'],
  ])('validation of %s', (_, request, problem) => expect(validate(request)).toBe(problem));

  test('a key that is put and deleted in one revision survives compaction and a snapshot', async () => {
    const [machine, copy] = [new Machine(), new Machine()];
    machine.run(put('b', 'old'));
    machine.run(txn(put('a', '1'), del('a', '\0'), put('b', 'new')));
    machine.apply({ type: 'compact', revision: 3 });
    await copy.restore(snapshotOf(machine.store));
    machine.store.reclaim(100);
    expect(snapshotOf(machine.store)).toEqual(snapshotOf(copy.store));
    expect(copy.run(range('\0', '\0'))).toMatchObject({ entries: [{ value: bytes('new'), version: 1 }] });
  });
});

test('a transaction cannot scan the store without limit', () => {
  const machine = new Machine({ leafSize: 256 });
  for (let i = 0; i < 1_000; i++) machine.store.put(bytes(`k${i}`), bytes(''), 0n);
  const nested = (inner) => txn(...Array(50).fill(inner));
  const all = { key: bytes('k'), end: bytes('l') };
  const compare = Array(50).fill({ ...all, field: 'version', operator: '=', operand: 1 });
  expect(machine.run(nested({ ...txn(), compare }))).toBe('too-many-operations');
  expect(() => machine.run(nested(nested({ type: 'range', ...all, sortBy: 'version', limit: 1 })))).toThrow(
    /too many keys/,
  );
});

describe('ranges', () => {
  const machine = new Machine();
  for (const [key, value] of ['c2', 'a3', 'd1', 'b2', 'a3']) machine.run(put(key!, value));

  test.each([
    [{ descending: true, limit: 3 }, 'dcb'],
    [{ sortBy: 'createRevision' }, 'cadb'],
    [{ sortBy: 'modRevision', descending: true, limit: 2 }, 'ab'],
    [{ sortBy: 'value', descending: true }, 'abcd'],
    [{ sortBy: 'version' }, 'bcda'],
    [{ minModRevision: 4, maxCreateRevision: 4 }, 'ad'],
    [{ countOnly: true }, ''],
  ])('%o returns "%s", and counts all keys', (options, expected) => {
    const response = machine.run(range('\0', '\0', options));
    expect([keysOf(response).join(''), response.count]).toEqual([expected, 4]);
  });

  test('a response above the limit is refused', () => {
    const outcome = { type: 'delete', revision: 1, deleted: 2, previous: [1, 2] } as const;
    expect(() => finish(new ResponseBuilder(machine.store.versions, 100).build(outcome))).toThrow(/in pages/);
  });
});

describe('leases and the quota', () => {
  const withLease = () => {
    const machine = new Machine();
    machine.apply({ type: 'grant', id: 7n, ttlSeconds: 1, quotaBytes: QUOTA });
    machine.run(put('a', '', { lease: 7n }));
    return machine;
  };
  const expiry = { type: 'expire', term: 1, leases: [{ id: 7n, grantIndex: 1 }] } as const;

  test('K2: an expiry takes effect only in the term of the leader that decided it', () => {
    const machine = withLease();
    machine.apply(expiry, 2);
    expect(machine.store.keyCount).toBe(1);
    machine.apply(expiry, 1);
    expect(machine.store.keyCount).toBe(0);
  });

  test('K3: an expiry spares a newer lease with the same ID', () => {
    const machine = withLease();
    machine.apply({ type: 'revoke', id: 7n });
    machine.apply({ type: 'grant', id: 7n, ttlSeconds: 1, quotaBytes: QUOTA });
    machine.apply(expiry);
    expect(machine.store.leases.size).toBe(1);
  });

  test('a full store refuses puts and leases, accepts deletes, and has space after a compaction', () => {
    const machine = new Machine();
    machine.run(put('a', 'x'.repeat(800)), 1_000);
    expect(machine.run(put('b', 'x'.repeat(200)), 1_000)).toBe('quota-exceeded');
    expect(machine.apply({ type: 'grant', id: 1n, ttlSeconds: 1, quotaBytes: 1_000 }).refusal).toBe('quota-exceeded');
    expect(machine.run(del('a'), 1_000)).toMatchObject({ deleted: 1 });
    expect(machine.machine.isFull).toBe(true);
    machine.apply({ type: 'compact', revision: 3 });
    expect([machine.machine.isFull, machine.store.usedBytes]).toEqual([false, 0]);
  });
});

describe('memory', () => {
  test('overwrites reuse the slots of compacted versions', () => {
    const machine = new Machine();
    for (let i = 0; i < 5_000; i++) {
      machine.run(i % 7 === 0 ? del(`k${i % 10}`) : put(`k${i % 10}`, 'value'));
      if (i % 50 === 0) machine.apply({ type: 'compact', revision: machine.store.revision });
      machine.store.reclaim(10);
    }
    expect(machine.store.versions.slotLimit).toBeLessThan(100);
  });

  test('K4: a snapshot is unaffected by compaction and slot reuse while it is read', () => {
    const machine = new Machine({ leafSize: 256 });
    machine.run(put('a', 'x'.repeat(70_000)));
    machine.run(txn(put('b'), put('c')));
    machine.run(del('b'));
    machine.run(put('c', '2'));
    machine.apply({ type: 'compact', revision: 5 });
    const expected = snapshotOf(machine.store);
    const parts = [];
    for (const frame of writeSnapshot(machine.store)) {
      parts.push(frame);
      if (parts.length < 4) continue;
      machine.store.reclaim(100);
      for (let i = 0; i < 3; i++) machine.run(put('c', 'later'));
      machine.apply({ type: 'compact', revision: machine.store.revision });
    }
    expect(Buffer.concat(parts).equals(expected)).toBe(true);
    expect(machine.store.pins.size).toBe(0);
  });
});

describe('format version 1', () => {
  const compare = [
    { key: bytes('a'), end: bytes('b'), field: 'value', operator: '!=', operand: bytes('x') },
    { key: bytes('a'), field: 'lease', operator: '<', operand: 0n },
    { key: bytes('a'), field: 'version', operator: '>', operand: -1 },
  ] as const;
  const success = [put('c', '3', { previous: true }), del('b'), range('a', 'z', { sortBy: 'value', limit: 2 })];
  const requestOf = (request) => ({ type: 'request', tag: 5, quotaBytes: QUOTA, request }) as const;
  const COMMANDS = [
    { type: 'bump', by: 10 },
    { type: 'grant', id: -7n, ttlSeconds: 60, quotaBytes: QUOTA },
    requestOf(put('a', '1', { lease: -7n })),
    requestOf(put('b', '2')),
    requestOf({ type: 'txn', compare, success, failure: [] }),
    requestOf(put('a', '4', { keepLease: true })),
    { type: 'metadata', name: 'urls', value: 'http://a' },
    { type: 'compact', revision: 13 },
    { type: 'expire', term: 9, leases: [{ id: -7n, grantIndex: 2 }] },
    { type: 'revoke', id: 1n },
  ] as const;
  // These samples are frozen. A new field needs a new format version.
  const FROZEN_COMMANDS = [
    'AQcK',
    'AQP5/////////zyAgICAgCA=',
    'AQEFgICAgIAgAgEBYQEx+f////////8=',
    'AQEFgICAgIAgAgABYgEy',
    'AQEFgICAgIAgBAMBYQFiAgQBeAFhAAMFAAAAAAAAAAABYQAEAQAAAAAAAPC/AwICAWMBMwMBYgAAAQFhAXoAAgUAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=',
    'AQEFgICAgIAgAggBYQE0',
    'AQYEdXJscwEIaHR0cDovL2E=',
    'AQIN',
    'AQUJAfn/////////Ag==',
    'AQQBAAAAAAAAAA==',
  ];
  const FROZEN_SNAPSHOT =
    'BAAAAAEBDw0LAAAAAvn/////////PAIPAAAAAwR1cmxzCGh0dHA6Ly9hMQAAAAQHAWEBMQwMAQ/5/////////wQBNA8MAvn/////////AwFiATINDQEOAQFjATMODgEFAAAABQYIBwQBAAAABg==';
  const snapshot = Buffer.from(FROZEN_SNAPSHOT, 'base64');

  test('commands and the snapshot keep their bytes', () => {
    const machine = new Machine();
    for (const command of FROZEN_COMMANDS) machine.apply(decodeCommand(Buffer.from(command, 'base64')));
    expect(COMMANDS.map((command) => Buffer.from(encodeCommand(command)).toString('base64'))).toEqual(FROZEN_COMMANDS);
    expect(snapshotOf(machine.store)).toEqual(snapshot);
  });

  test('a batch keeps its bytes, and its requests have separate revisions and results', () => {
    const command = Uint8Array.of(1, 8, 0xe8, 7, 2, 0, 1, 97, 1, 49, 2, 4, 1, 98, 0, 3, 1, 97, 0, 0);
    const requests = [put('a', '1'), put('b', '', { keepValue: true }), del('a')];
    expect(encodeCommand({ type: 'batch', quotaBytes: 1_000, requests })).toEqual(command);
    expect(decodeResults(new Machine().machine.apply([{ index: 1, bytes: command }])[0]!)).toEqual([
      { refusal: null, revision: 2, deleted: 0 },
      { refusal: 'key-not-found', revision: 2, deleted: 0 },
      { refusal: null, revision: 3, deleted: 1 },
    ]);
  });

  test('the frozen snapshot restores its keys, history, lease and metadata', async () => {
    const machine = new Machine();
    await machine.restore(snapshot, 1);
    expect(keysOf(machine.run(range('a', 'z', { revision: 13 })))).toEqual(['a', 'b']);
    expect(keysOf(machine.run(range('a', 'z')))).toEqual(['a', 'c']);
    expect(machine.store.keysOf(machine.store.leases.get(-7n)!)).toEqual([bytes('a')]);
    expect(machine.store.metadata.get('urls')).toBe('http://a');
  });

  test('a truncated snapshot is refused, and a corrupt one is refused or usable', async () => {
    for (let at = 0; at < snapshot.length; at++) {
      await expect(new Machine().restore(snapshot.subarray(0, at))).rejects.toMatchObject({ name: 'DecodeError' });
      const [machine, corrupt] = [new Machine(), Uint8Array.from(snapshot)];
      corrupt[at]! ^= 1 << (at % 8);
      const error = await machine.restore(corrupt).catch((thrown) => thrown);
      if (error === undefined) finish(hashOf(machine.store, machine.store.revision));
      else expect([error.name, machine.store.revision]).toEqual(['DecodeError', 1]);
    }
  });

  test('a malformed command has no effect, and one of a newer format stops the member', () => {
    const { machine } = new Machine();
    const command = encodeCommand(COMMANDS[4]);
    for (let at = 0; at < command.length; at++) machine.apply([{ index: at + 1, bytes: command.subarray(0, at) }]);
    expect(machine.store.revision).toBe(1);
    expect(() => machine.apply([{ index: 999, bytes: Uint8Array.of(4, 1) }])).toThrow(/version/);
  });
});
