/** A caller that proposes all commands from one buffer. */
import { withBufferedSnapshots } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { MultiPaxosNode } from '../src/driver/index.ts';

test('a MultiPaxosNode whose caller overwrites the buffer applies the command, and survives a change of leader', async () => {
  const [clock, network, members] = [new ManualClock(), memoryNetwork(), [{ id: 'a' }, { id: 'b' }, { id: 'c' }]];
  const applied: number[][] = [];
  const failures: Error[] = [];
  const start = async ({ id }: { id: string }) => {
    const stateMachine = withBufferedSnapshots({
      apply: (entries) => entries.map(({ bytes }) => Uint8Array.of(applied.push([...bytes]))),
      snapshot: () => new Uint8Array(0),
      restore: () => undefined,
    });
    const parts = { transport: network.join(id), storage: openMemory(), stateMachine, clock };
    const node = await MultiPaxosNode.bootstrap({ cluster: 'notes', id, members, ...parts });
    node.on('failed', (error) => failures.push(error));
    return node;
  };
  const elapseSecond = async () => {
    for (let step = 0; step < 50; step++) {
      clock.advance(20);
      await clock.settle();
    }
  };

  const nodes = await Promise.all(members.map(start));
  onTestFinished(() => Promise.all([...nodes.map((node) => node.close()), elapseSecond()]));
  await elapseSecond();
  const leader = nodes.find((node) => node.status().role === 'leader')!;

  const buffer = Buffer.from([1, 2, 3]);
  const proposal = leader.propose(buffer);
  buffer.fill(7);
  await elapseSecond();
  expect(await proposal).toMatchObject({ outcome: 'applied' });
  expect(applied).toEqual(Array(3).fill([1, 2, 3]));

  buffer.fill(0);
  void leader.transferLeadership(nodes.find((node) => node !== leader)!.status().id);
  await elapseSecond();
  expect([leader.status().role, failures]).toEqual(['follower', []]);
});
