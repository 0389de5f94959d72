import { bytesOf } from '@dsys/machine-kit/diary';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../running.ts';

test('a member that starts late applies the bytes that a reused buffer had at each proposal', async () => {
  const cluster = new Cluster();
  onTestFinished(() => cluster.close());
  for (const id of ['n1', 'n2']) await cluster.bootstrap(id);
  const leader = await cluster.leader();

  const buffer = new Uint8Array(3);
  for (const word of ['one', 'two']) {
    buffer.set(bytesOf(word));
    await cluster.during(leader.propose(buffer));
  }

  await cluster.bootstrap('n3');
  await cluster.until(() => cluster.diaries.get('n3')!.lines.length === 2);
  expect(cluster.diaries.get('n3')!.lines).toEqual(['one', 'two']);
});
