import { expect, test } from 'vitest';
import { setUp } from './tcp-cluster.ts';

test.each([
  { before: { checkpointSlots: 128 }, after: {}, stored: 128 },
  { before: { checkpointSlots: 100 }, after: { checkpointSlots: 1_024 }, stored: 100 },
  { before: {}, after: { checkpointSlots: 128 }, stored: 1_024 },
])('if the file changes from $before to $after, a member names its interval, and starts with it', async (row) => {
  const { cluster, start } = await setUp();
  const { checkpointSlots: _, ...file } = cluster;
  const startWith = (fields: object) => start('n1', { cluster: { ...file, ...fields } });
  await (await startWith(row.before)).close();

  await expect(startWith(row.after)).rejects.toThrow(`Set "checkpointSlots": ${row.stored} in`);
  await expect(startWith({ ...row.after, batchRequests: 7 })).rejects.toThrow('different replicas, keys or limits');
  const { node } = await startWith({ checkpointSlots: row.stored });
  expect(node.configuration().checkpointSlots).toBe(row.stored);
});
