/** An unknown option in a transaction is an error, because ignoring it could weaken a condition or widen a deletion. */
import { expect, test } from 'vitest';
import { virtualInstances } from '../virtual-instances.ts';

test.each<[string, object]>([
  ['txn condition: unknown option "revision"', { if: [{ key: 'k', exists: true, revision: 7 }] }],
  ['txn list: unknown option "limit"', { do: [{ list: { prefix: '' }, limit: 1 }] }],
  ['txn list: unknown option "max"', { do: [{ list: { prefix: '', max: 1 } }] }],
  ['txn count: unknown option "revision"', { do: [{ count: { prefix: '' }, revision: 1 }] }],
  ['txn count: unknown option "limit"', { do: [{ count: { prefix: '', limit: 1 } }] }],
  ['txn delete: unknown option "limit"', { do: [{ delete: { prefix: 'k' }, limit: 1 }] }],
])('a transaction is rejected with: %s', async (message, transaction) => {
  const { store, finish } = await virtualInstances();
  await expect(finish(store.txn(transaction))).rejects.toThrow(message);
});
