import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork, requestReply } from '@dsys/transport';
import { expect, test, vi } from 'vitest';
import { PbftClient } from '../../src/clients/index.ts';
import { encodeReply, encodeResults } from '../../src/clients/wire-format.ts';
import { BUNDLE_VERSION } from '../../src/codec/limits.ts';
import { encodeOutcome } from '../../src/reply-cache/results.ts';
import { bytes, clusterOf, keyOf } from '../node-parts.ts';

const resultOf = (result: Uint8Array) => encodeReply({ type: 'result', view: 0, bytes: result });

test('a bundle whose replies take 20 s is neither abandoned nor signed again', async () => {
  const [clock, network, cluster, key] = [new ManualClock(), memoryNetwork(), clusterOf(4), keyOf(100)];
  const executed = encodeOutcome({ outcome: 'executed', result: bytes('done') });
  const bundles = new Map<string, number>();
  for (const { id } of cluster.replicas)
    requestReply(network.join(id), {
      boot: 1,
      async onRequest(body) {
        if (body[0] !== BUNDLE_VERSION) return resultOf(encodeOutcome({ outcome: 'passed-over', last: 0 }));
        bundles.set(id, (bundles.get(id) ?? 0) + 1);
        if (bundles.get(id)! > 1) return encodeReply({ type: 'later', view: 0, reason: 'too-many-open' });
        await new Promise<void>((resolve) => clock.wakeAfter(20_000, resolve));
        return resultOf(encodeResults([executed, executed]));
      },
    });
  const sign = vi.spyOn(key, 'sign');
  const client = PbftClient.open({ cluster, key, clock, transport: network.join('client') });
  const results = Promise.all(['a', 'b'].map((text) => client.propose(bytes(text))));
  for (let second = 0; second < 31; second++) {
    await clock.settle();
    clock.advance(1_000);
  }
  expect(await results).toMatchObject([{ outcome: 'applied' }, { outcome: 'applied' }]);
  expect([sign.mock.calls.length, bundles.get('n1')]).toEqual([2, 2]); // The other signature is the probe's.
  await client.close();
});
