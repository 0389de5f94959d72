/** The leases that writes with a TTL create, in the state machine. */
import { expect, test } from 'vitest';
import type { KvRequest } from '../../src/model.ts';
import { type Command, decodeResults, encodeCommand } from '../../src/store/commands.ts';
import { LEASE_BYTES } from '../../src/store/leases.ts';
import { withLease } from '../../src/with-lease.ts';
import { del, Machine, put, snapshotOf, txn } from './harness.ts';

/** It has room for two emptied leases. */
const QUOTA = 200 * LEASE_BYTES;

const withTtl = (id: bigint, request: KvRequest, quotaBytes = QUOTA): Command => ({
  type: 'writes',
  quotaBytes,
  writes: [{ tag: 0, lease: { id, ttlSeconds: 60 }, request: withLease(request, id) }],
});
const idsOf = ({ store }: Machine) => [...store.leases.keys()];

function overwrite(machine: Machine, ...ids: bigint[]) {
  for (const id of ids) machine.apply(withTtl(id, put('k')));
}

test('only the most recently emptied leases stay', () => {
  const machine = new Machine();
  overwrite(machine, 1n, 2n, 3n, 4n, 5n);
  expect(idsOf(machine)).toEqual([3n, 4n, 5n]);
  machine.run(del('k'), QUOTA);
  expect(idsOf(machine)).toEqual([4n, 5n]);
});

test('an eighth of the emptied leases is removed when they exceed their share', () => {
  const machine = new Machine();
  const sizes = Array.from({ length: 18 }, (_, i) => {
    machine.apply(withTtl(BigInt(i + 1), put('k'), 8 * QUOTA));
    return machine.store.leases.emptied.size;
  });
  expect(sizes.slice(-2)).toEqual([16, 14]);
});

test.each([
  ['is used again after a deletion', [del('a'), put('z', '', { lease: 1n })]],
  ['is kept by an overwrite', [put('a', '', { keepLease: true })]],
  ['has another key', [put('z', '', { lease: 1n }), del('a')]],
  ['moves to another key in a transaction that empties many', [txn(del('a', 'e'), put('z', '', { lease: 1n }))]],
])('a lease stays if it %s', (_, requests) => {
  const machine = new Machine();
  for (const [i, key] of [...'abcd'].entries()) machine.apply(withTtl(BigInt(i + 1), put(key)));
  for (const request of requests) machine.run(request, QUOTA);
  overwrite(machine, 5n, 6n, 7n, 8n);
  expect(machine.store.leases.get(1n)?.slots).toHaveLength(1);
});

test("a granted lease never ends early, and a client's implicit one only after it has had a key", () => {
  const machine = new Machine();
  for (const [i, type] of (['grant', 'implicit-grant', 'implicit-grant'] as const).entries())
    machine.apply({ type, id: BigInt(i + 1), ttlSeconds: 60, quotaBytes: QUOTA });
  machine.run(txn(put('a', '', { lease: 1n }), put('b', '', { lease: 2n })), QUOTA);
  machine.run(del('a', 'c'), QUOTA);
  overwrite(machine, 5n, 6n, 7n);
  expect(idsOf(machine)).toEqual([1n, 3n, 5n, 6n, 7n]);
});

test.each([
  ['takes the other branch', withTtl(2n, { ...txn(), failure: [put('a')] }), null],
  ['has room for its key, but not for its lease', withTtl(2n, put('a'), 2 * LEASE_BYTES), 'quota-exceeded'],
  ['has an ID that is in use', withTtl(1n, put('a')), 'lease-exists'],
  ['has the ID 0', withTtl(0n, put('a')), 'malformed'],
])('a write that %s leaves no lease', (_, command, refusal) => {
  const machine = new Machine();
  overwrite(machine, 1n);
  expect(machine.apply(command)).toMatchObject({ refusal, revision: 2 });
  expect(idsOf(machine)).toEqual([1n]);
});

test('a member that was restored from a snapshot removes the same leases', async () => {
  const [original, restored] = [new Machine(), new Machine()];
  for (const [i, key] of [...'fedcba'].entries()) original.apply(withTtl(BigInt(i + 1), put(key)));
  for (const request of [del('a', 'd'), del('d'), del('e', 'g')]) {
    await restored.restore(snapshotOf(original.store));
    for (const machine of [original, restored]) machine.run(request, QUOTA);
    expect(snapshotOf(restored.store)).toEqual(snapshotOf(original.store));
  }
  expect(idsOf(restored)).toEqual([1n, 2n]);
});

// These samples are frozen. A new field needs a new format version.
const COMMANDS: Command[] = [
  withTtl(1n, put('k')),
  { type: 'implicit-grant', id: 2n, ttlSeconds: 60, quotaBytes: QUOTA },
  { type: 'clocked-checkpoint', clockMs: 9, term: 1, sequence: 1, leases: [{ id: 1n, grantIndex: 1, idleMs: 5 }] },
];

test('the commands and their snapshot keep the bytes of format version 3', async () => {
  const machine = new Machine();
  for (const command of COMMANDS) machine.apply(command);
  machine.run(del('k'));
  const snapshot = snapshotOf(machine.store);
  const samples = [...COMMANDS.map((command) => Buffer.from(encodeCommand(command))), snapshot];
  expect(samples.map((sample) => sample.toString('hex'))).toMatchInlineSnapshot(`
    [
      "030b809003000101000000000000003c0201016b000100000000000000",
      "030c02000000000000003c809003",
      "030d0901010101000000000000000105",
      "060000000103030001091f0000000201000000000000003c0105010901010002000000000000003c02000001000100000003110000000407016b00020201030100000000000000030000000502030100000006",
    ]
  `);
  await machine.restore(snapshot);
  expect(snapshotOf(machine.store)).toEqual(snapshot);
});

test.each(COMMANDS)('the kind of $type is still malformed in format version 2', (command) => {
  const [result] = new Machine().machine.apply([{ index: 1, term: 1, bytes: encodeCommand(command).with(0, 2) }]);
  expect(decodeResults(result!)[0]!.refusal).toBe('malformed');
});
