/** How long a member that refuses its replay keeps telling its peers. */
import { expect, test } from 'vitest';
import { ManualClock } from '../../../../src/driver/time/manual-clock.ts';
import { refusal } from '../../../../src/replicated/wire-format.ts';
import { Objections } from '../../../../src/service/divergence/replay/objections.ts';
import { peers, scriptedNetwork } from '../../fakes.ts';

const THREE = ['n1', 'n2', 'n3'];

// `upMs` has the times, from and until, between which a peer receives requests.
test.each([
  { voters: THREE, upMs: { n2: [0, 1] }, endMs: 0 },
  { voters: THREE, upMs: { n3: [3_000, 3_001] }, endMs: 3_000 },
  { voters: THREE, upMs: {}, endMs: 10_000 },
  { voters: THREE, upMs: {}, objector: 'n2', endMs: 0 },
  { voters: THREE, upMs: {}, stopMs: 500, endMs: 500 },
  { voters: ['n1', 'n2'], upMs: {}, endMs: 0 },
  { voters: [...THREE, 'n4', 'n5'], upMs: { n2: [0, 1], n3: [2_000, 2_001] }, endMs: 2_000 },
])('n1 objects until no majority can be unaware: %j', async ({ voters, upMs, objector, stopMs, endMs }) => {
  const clock = new ManualClock();
  const stopping = new AbortController();
  const { sender, sent } = scriptedNetwork(({ to }) => {
    const isUp = clock.now() >= upMs[to]?.[0] && clock.now() < upMs[to]?.[1];
    return isUp ? { type: 'repair', isAwaited: false } : refusal('unavailable', 'it is starting');
  });
  const node = { status: () => ({ members: { voters: peers(...voters), learners: [] } }) };
  const objections = new Objections({ id: 'n1', clock, node, sender, signal: stopping.signal } as never);
  if (objector !== undefined) objections.receive(objector);

  let outcome: object | undefined;
  void objections.announceRefusal().then((isAwaited) => (outcome = { isAwaited, endMs: clock.now() }));
  for (await clock.settle(); outcome === undefined && clock.now() < 11_000; await clock.settle()) {
    clock.advance(50);
    if (clock.now() === stopMs) stopping.abort();
  }
  expect(outcome).toEqual({ isAwaited: false, endMs });
  expect(sent).toHaveLength((voters.length - 1) * (Math.min(endMs, 10_000) / 50 + 1));
});

test('a member need not refuse if one peer knows of a repair that waits for it', async () => {
  const { clock, sender } = scriptedNetwork(({ to }) => ({ type: 'repair', isAwaited: to === 'n3' }));
  const node = { status: () => ({ members: { voters: peers(...THREE), learners: [] } }) };
  const objections = new Objections({ id: 'n1', clock, node, sender, signal: sender.signal } as never);
  expect(await objections.announceRefusal()).toBe(true);
});
