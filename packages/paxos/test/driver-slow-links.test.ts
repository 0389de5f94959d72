import { seededRandom } from '@dsys/core';
import { ManualTime } from '@dsys/scenario-kit/manual-time';
import { mbits, narrowed } from '@dsys/scenario-kit/narrow-links';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { replicateIn } from '../src/service-testing.ts';

test.each([
  ['no election if the transport reports activity', true, [false, false]],
  ['elections only the first time on other transports', false, [true, false]],
])('a call that takes longer than the election timeout completes, with %s', async (_, reportsActivity, expected) => {
  const time = new ManualTime();
  const { clock } = time;
  const network = memoryNetwork();
  const start = (id: string, i: number) => {
    const transport = narrowed(network.join(id), clock, { bytesPerMs: mbits(1), lanes: 1, reportsActivity });
    return replicateIn(
      { id, transport, storage: openMemory(), clock, random: seededRandom(i + 1) },
      { state: {}, commands: { measure: (_state, bytes: Uint8Array) => bytes.length } },
    );
  };
  const members = await time.during(Promise.all(['n1', 'n2', 'n3'].map(start)));
  let roleChanges = 0;
  for (const { node } of members) node.on('role', () => roleChanges++);
  const causesElection = async (): Promise<boolean> => {
    const before = roleChanges;
    const leader = members.find(({ id, leader }) => id === leader)!;
    expect(await time.during(leader.call.measure(new Uint8Array(90_000)))).toBe(90_000);
    return roleChanges > before;
  };
  expect([await causesElection(), await causesElection()]).toEqual(expected);
  await time.during(Promise.all(members.map((member) => member.close())));
});
