/** A command that succeeded on 0.11.10 must not lose its writes because a ring or sketch now refuses its call. */
import { HyperLogLog } from '@dsys/hll';
import { describe, expect, test } from 'vitest';
import { counter, PROTOCOLS, virtualCluster } from './virtual-cluster.js';

const withSketch = (use: () => unknown) => ({
  commands: {
    ...counter.commands,
    add(state, n: number) {
      use();
      return (state.count += n);
    },
  },
});
const ACCEPTED = withSketch(() => undefined);
const MISSPELT = withSketch(() => HyperLogLog.create({ precison: 10 } as never));
const REMOVED = withSketch(() => (HyperLogLog.create() as never as { copy(): void }).copy());
const UNCHECKED = { members: ['n1'], maxFormatLevel: 6, checkIntervalMs: 0 };

describe.each(PROTOCOLS)('on %s', (_, testCluster) => {
  test.each([
    ['an unknown option', MISSPELT],
    ['a removed method', REMOVED],
  ])('a replay that throws for %s refuses the start, and keeps the log', async (_, code) => {
    const { cluster, run, member } = await virtualCluster(testCluster, { ...UNCHECKED, ...ACCEPTED });
    await run(member('n1').call.add(10));

    await expect(run(cluster.restart('n1', code))).rejects.toMatchObject({
      cause: { code: 'replay-mismatch', message: expect.stringMatching(/"add".*would be lost.*allowReplayMismatch/) },
    });
    await run(cluster.restart('n1', ACCEPTED));
    expect(await run(member('n1').query.count())).toBe(10);
  });

  test('such an error does not stop a running member, and the option accepts its replay', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster, { ...UNCHECKED, ...MISSPELT });
    await expect(run(member('n1').call.add(10))).rejects.toMatchObject({ name: 'CommandFailed' });
    await run(cluster.restart('n1', { allowReplayMismatch: true }));
    expect(await run(member('n1').query.count())).toBe(0);
  });

  test('a running member names the command and the members that have its writes, once', async () => {
    const { logs, run, member } = await virtualCluster(testCluster, { ...UNCHECKED, ...MISSPELT });
    for (const n of [1, 2]) await expect(run(member('n1').call.add(n))).rejects.toThrow('precison');

    expect(logs.filter((line) => line.includes('stop the upgrade'))).toEqual([
      expect.stringMatching(/"add".*precison.*repair --from ID.* error$/),
    ]);
  });

  test.each([
    ['a later state check confirms the outcome', { checkIntervalMs: 200 }],
    ['the entry is a transaction', { maxFormatLevel: 7 }],
  ])('a replay starts if %s', async (_, options) => {
    const { cluster, run, advance, member } = await virtualCluster(testCluster, {
      ...UNCHECKED,
      ...MISSPELT,
      ...options,
    });
    await expect(run(member('n1').call.add(10))).rejects.toMatchObject({ name: 'CommandFailed' });
    await advance(2_000);
    await run(cluster.restart('n1'));
    expect(await run(member('n1').query.count())).toBe(0);
  });

  test("a replay starts after a command's own error", async () => {
    const { cluster, run, member } = await virtualCluster(testCluster, UNCHECKED);
    await expect(run(member('n1').call.addThenThrow())).rejects.toThrow('out of stock');
    await run(cluster.restart('n1'));
    expect(await run(member('n1').query.count())).toBe(1);
  });
});
