import type { Flushable } from '../flush.ts';
import type { Transport } from '../transport.ts';
import { holds, inbox, numbered, resolves, sendWhenPossible, settle, type TransportHarness } from './harness.ts';
import type { CaseDraft } from './suite.ts';

async function flush(
  harness: TransportHarness,
  transport: Transport,
  signal: AbortSignal = new AbortController().signal,
): Promise<boolean> {
  const flushing = (transport as Transport & Flushable).flushAndClose({ signal });
  holds(transport.send('b', numbered(0, 10)) === 'closed', 'send returns closed as soon as flushAndClose is called');
  holds(await resolves(harness, flushing), 'flushAndClose resolves');
  return flushing;
}

/** Conformance tests for `flushAndClose`. */
export const flushCases: readonly CaseDraft[] = [
  {
    name: 'flushAndClose delivers the queued frames of both lanes before it resolves to true',
    of: 'flushes',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const received = inbox(b);
      const size = Math.min(a.maxFrameBytes, b.maxFrameBytes, 100_000);
      for (let n = 0; n < 6; n++) {
        await sendWhenPossible(harness, a, 'b', numbered(n, size), n % 2 ? 'bulk' : 'control');
      }
      holds(await flush(harness, a), 'flushAndClose resolves to true if the peer reads');
      holds(received.length === 6, 'flushed frames have arrived', `got ${received.length} of 6`);
    },
  },
  {
    name: 'flushAndClose resolves to false at its deadline if the peer does not read',
    of: 'flushes',
    async run(harness) {
      const [a] = [await harness.open('a'), await harness.open('b')];
      await harness.stall!('b', true);
      await sendWhenPossible(harness, a, 'b', numbered(1, 10));
      const deadline = new AbortController();
      const [isFlushed] = await Promise.all([
        flush(harness, a, deadline.signal),
        settle(harness).then(() => deadline.abort()),
      ]);
      holds(!isFlushed, 'flushAndClose resolves to false if a frame has not arrived');
    },
  },
  {
    name: 'flushAndClose resolves to false if a frame was dropped for a disconnected peer',
    of: 'flushes',
    async run(harness) {
      const [a] = [await harness.open('a'), await harness.open('b')];
      await harness.cut!('a', 'b');
      const isQueued = a.send('b', numbered(1, 10)) === 'queued';
      const isFlushed = await flush(harness, a);
      holds(!(isQueued && isFlushed), 'either send or flushAndClose reports a frame for a disconnected peer');
    },
  },
];
