import { expect, test } from 'vitest';
import { settingsOf } from '../../src/driver/options.ts';

test("an undefined node option has the store's default, and not Raft's", () => {
  const resolved = (nodeOptions) => settingsOf({ name: 'kv', id: 'a', members: { a: 'a' }, nodeOptions }).nodeOptions;
  const unset = { electionTimeoutMs: undefined, heartbeatMs: undefined, snapshotAfterBytes: undefined };
  expect(resolved(unset)).toEqual(resolved({}));
  expect(resolved(unset).electionTimeoutMs).toEqual({ min: 1_000, max: 2_000 });
});
