/** The clients that a caller or a member keeps for the shards. */
import { expect, test } from 'vitest';
import { pause } from '../../src/service/deadline.ts';
import { Connections } from '../../src/shards/connections.ts';
import { manualTime } from '../service/fakes.ts';

test('close closes the client of each shard, and then what they share', async () => {
  const { clock, advance } = manualTime();
  const closed: string[] = [];
  const dial = async (shard: number) =>
    ({ close: () => pause(clock, 10).then(() => closed.push(`shard ${shard}`)) }) as never;
  const connections = new Connections(2, clock, 1_000, dial, async () => void closed.push('shared'));
  await advance();
  await Promise.all([connections.close(), advance(10)]);
  expect(closed).toEqual(['shard 0', 'shard 1', 'shared']);
});
