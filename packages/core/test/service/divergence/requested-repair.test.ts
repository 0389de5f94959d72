import { expect, test } from 'vitest';
import { RepairRequests } from '../../../src/service/divergence/requested-repair.ts';
import { manualTime, peers, registryOf } from '../fakes.ts';

/** Compares the states of n1 to n3 with a timeout of 1 s, although a running member may need 10 s to report. */
async function compareWith(reporters) {
  const { clock, advance } = manualTime();
  const checksums = reporters.map((id) => ({ id, checksum: 'a', standing: 'independent' }));
  const context = {
    clock,
    hasStateChecks: true,
    node: { status: () => ({ members: { voters: peers('n1', 'n2', 'n3'), outgoing: null, learners: [] } }) },
    registry: () => ({ ...registryOf({ n1: {}, n2: {}, n3: {} }), checkIndex: 5, checksums }),
    settings: { timeoutMs: 1_000 },
    signal: new AbortController().signal,
    syncUntil: async () => true,
    system: async () => undefined,
  };

  const comparison = new RepairRequests(context, () => 10_000).compare({}).catch((error) => error);
  for (let ms = 0; ms <= 1_200; ms += 100) await advance(100);
  return comparison;
}

test('a comparison whose timeout ends before the wait for a silent member has the other reports', async () => {
  expect((await compareWith(['n1', 'n2'])).states).toEqual([
    { id: 'n1', checksum: 'a', standing: 'independent' },
    { id: 'n2', checksum: 'a', standing: 'independent' },
    { id: 'n3' },
  ]);
});

test('a comparison without any report times out', async () => {
  expect(await compareWith([])).toMatchObject({ code: 'timeout' });
});
