import { expect, test } from 'vitest';
import { openKv } from '../../src/index.ts';
import { decodeCommand, encodeCommand } from '../../src/store/commands.ts';
import { virtualCluster } from '../virtual-cluster.ts';
import { Machine, put, txn } from './harness.ts';

const puts = (count: number) => txn(...Array.from({ length: count }, (_, i) => put(`key${i}`)));
const TOO_MANY = { code: 'too-many-operations' };

test.each([
  ['request', 128, null],
  ['request', 129, 'malformed'],
  ['large-txn', 10_240, null],
  ['large-txn', 10_241, 'malformed'],
] as const)('a %s command with %i operations has the refusal %s', (type, count, refusal) => {
  for (const request of [puts(count), txn(puts(count - 1))])
    expect(new Machine().apply({ type, tag: 0, quotaBytes: 2 ** 30, request }).refusal).toBe(refusal);
});

test('the encoding of a large-txn command is frozen', () => {
  const frozen = '020a076404000102000161016200';
  const command = { type: 'large-txn', tag: 7, quotaBytes: 100, request: txn(put('a', 'b')) } as const;
  expect(encodeCommand(command).toHex()).toBe(frozen);
  expect(decodeCommand(new Uint8Array(Buffer.from(frozen, 'hex')))).toMatchObject(command);
});

test('members with a lower maxTxnOperations apply and replay a large transaction', async () => {
  const { cluster, leader, a, finish } = await virtualCluster();
  const raised = await finish(cluster.restart(a.id, { maxTxnOperations: 300 }));
  await expect(leader.backend.execute(puts(129))).rejects.toMatchObject(TOO_MANY);
  await expect(raised.backend.execute(puts(301))).rejects.toMatchObject(TOO_MANY);
  await finish(raised.backend.execute(puts(300)));
  const lowered = await finish(cluster.restart(a.id, { maxTxnOperations: 128 }));
  expect(leader.status().keys).toBeGreaterThanOrEqual(300);
  expect(await finish(lowered.backend.hash())).toEqual(await finish(leader.backend.hash()));
});

test('a cluster accepts a large transaction as soon as it has started', async () => {
  const { a, finish } = await virtualCluster({ maxTxnOperations: 300 });
  await finish(a.backend.execute(puts(300)));
  expect(await finish(a.count({ prefix: 'key' }))).toBe(300);
});

test('a new store accepts a large transaction at once, but not 129 nested ones', async () => {
  await using kv = await openKv({ maxTxnOperations: 300 });
  await kv.backend.execute(puts(300));
  await kv.backend.execute(txn(...Array(128).fill(txn())));
  await expect(kv.backend.execute(txn(...Array(129).fill(txn())))).rejects.toThrow('128 nested');
});
