/** A command that succeeded on 0.11.10 must not lose its writes because a ring or sketch now refuses its call. */

import { FormatRange } from '@dsys/core/service/internal';
import { HyperLogLog } from '@dsys/hll';
import { describe, expect, test } from 'vitest';
import { AT_LEVEL_6 } from './old-level.ts';
import { counter, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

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
const UNCHECKED = { members: ['n1'], checkIntervalMs: 0 };

describe.each(PROTOCOLS)('on %s', (_, testCluster) => {
  /** Starts a cluster at level 6. `upgrade` restarts it on this release, which replays its log. */
  async function oldCluster(options: object = {}) {
    const started = await virtualCluster(testCluster, { ...UNCHECKED, ...AT_LEVEL_6, ...options });
    function upgrade(changes: object = {}) {
      return started.run(started.cluster.restart('n1', { ...changes, maxFormatLevel: undefined }));
    }
    return { ...started, upgrade };
  }

  test.each([
    ['an unknown option', MISSPELT],
    ['a removed method', REMOVED],
  ])('a replay that throws for %s refuses the start, and keeps the log', async (_, code) => {
    const { run, member, upgrade } = await oldCluster(ACCEPTED);
    await run(member('n1').call.add(10));

    await expect(upgrade(code)).rejects.toMatchObject({
      cause: { code: 'replay-mismatch', message: expect.stringMatching(/"add".*would be lost.*allowReplayMismatch/) },
    });
    await upgrade(ACCEPTED);
    expect(await run(member('n1').query.count())).toBe(10);
  });

  test('the option accepts the replay of such an error', async () => {
    const { run, member, upgrade } = await oldCluster(MISSPELT);
    await expect(run(member('n1').call.add(10))).rejects.toMatchObject({ name: 'CommandFailed' });
    await upgrade({ allowReplayMismatch: true });
    expect(await run(member('n1').query.count())).toBe(0);
  });

  test('a replay starts if a later state check confirms the outcome', async () => {
    const { run, advance, member, upgrade } = await oldCluster({ ...MISSPELT, checkIntervalMs: 200 });
    await expect(run(member('n1').call.add(10))).rejects.toMatchObject({ name: 'CommandFailed' });
    await advance(2_000);
    await upgrade();
    expect(await run(member('n1').query.count())).toBe(0);
  });

  test('a replay starts if the entry is a transaction', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster, {
      ...UNCHECKED,
      ...MISSPELT,
      maxFormatLevel: new FormatRange(7),
    });
    await expect(run(member('n1').call.add(10))).rejects.toMatchObject({ name: 'CommandFailed' });
    await run(cluster.restart('n1'));
    expect(await run(member('n1').query.count())).toBe(0);
  });

  test("a replay starts after a command's own error, and keeps that command's change", async () => {
    const { run, member, upgrade } = await oldCluster();
    await expect(run(member('n1').call.addThenThrow())).rejects.toThrow('out of stock');
    await upgrade();
    expect(await run(member('n1').query.count())).toBe(1);
  });
});
