/** The real driver must behave like the simulator: it also delivers the messages that a node sends to itself. */
import { Driver } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { paxos } from './systems/paxos.ts';

test('the simulated Paxos also decides on a real driver, with one of three nodes stopped', async () => {
  const network = memoryNetwork();
  const [n1, n2] = await Promise.all(
    ['n1', 'n2'].map((id) =>
      Driver.start({ id, protocol: paxos.protocol, options: {}, transport: network.join(id), storage: openMemory() }),
    ),
  );
  expect(await n1.ask((ref) => ({ type: 'ask', ref, op: 'ours' }))).toEqual({ outcome: 'ok', value: 'ours' });
  expect(await n2.ask((ref) => ({ type: 'ask', ref, op: 'theirs' }))).toEqual({ outcome: 'ok', value: 'ours' });
  await Promise.all([n1.close(), n2.close()]);
});
