import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { expect, test } from 'vitest';
import { PbftClient } from '../../src/clients/index.ts';
import { bytes, clusterOf, keyOf } from '../node-parts.ts';

test('pending and later requests of a closed client name the client, and not the replicas', async () => {
  const transport = memoryNetwork().join('client');
  const client = PbftClient.open({ cluster: clusterOf(4), key: keyOf(100), clock: new ManualClock(), transport });
  const pending = client.propose(bytes('a'));
  await client.close();
  expect([await pending, await client.propose(bytes('b'))]).toEqual([
    { outcome: 'unknown', reason: 'the client is closed' },
    { outcome: 'failed', reason: 'the client is closed' },
  ]);
});
