/** Faulty clients fill the backup n2 with replays, and the Byzantine n4 vouches for them. */
import { expect, test } from 'vitest';
import { symbolic } from '../../sim/symbolic.ts';
import { vouchText } from '../../src/authentication/statement.ts';
import { UNSIGNED } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { isolating, settleWith } from '../view-change/timeouts.ts';

test('a backlog of vouched replays at one backup causes no suspicion of an honest primary', () => {
  const harness = new Harness({}, { viewChangeTimeoutMs: 1_200 });
  const clients = Array.from({ length: 8 }, (_, i) => `c${i}`);
  for (const client of clients) harness.ask('n1', 'latest', { client, timestamp: 9_999 });
  harness.settle();
  let timestamp = 0;
  for (const count of [120, 4, 4, 4, 4, 4, 4]) {
    // Each round of new replays uses a part of the primary's quota, so it rejects some of the relayed ones.
    for (let i = 0; i < count; i++)
      for (const client of clients) harness.ask('n2', 'x', { client, timestamp: ++timestamp });
    for (const { digest, vouches } of [...harness.state('n2').pendingRequests.values()]) {
      if (vouches.length > 0) continue;
      const vouch = { digest, replica: 3, signature: UNSIGNED };
      const signature = symbolic('n4', vouchText(harness.cluster, vouch));
      const message = { type: 'vouch', vouches: [{ ...vouch, signature }], requests: [] } as const;
      harness.step('n2', { type: 'receive', from: 'n4', message });
    }
    harness.now += 300;
    for (const id of ['n1', 'n2']) harness.step(id, { type: 'timeout' });
    settleWith(harness, isolating('n4'));
  }
  expect(harness.events('n2')).toEqual([]);
});
