import type { Lane, SendResult, Transport } from '../transport.ts';
import { holds, inbox, numbered, resolves, sendWhenPossible, settle, type TransportHarness, until } from './harness.ts';
import type { CaseDraft } from './suite.ts';

const RESULTS: readonly SendResult[] = ['queued', 'full', 'unknown-peer', 'too-large', 'wrong-type', 'closed'];

/** Calls `send`, and fails the case when it throws. */
export function sent(transport: Transport, to: string, frame: Uint8Array, lane?: Lane): SendResult {
  let result: SendResult;
  try {
    result = transport.send(to, frame, lane);
  } catch (error) {
    holds(false, 'send never throws', `it threw ${String(error)}`);
  }
  holds(RESULTS.includes(result), 'send synchronously returns a SendResult', `it returned ${String(result)}`);
  return result;
}

/** Sends in both directions and on both lanes, between two nodes whose connection is cut. */
export async function sendDuringCut(
  harness: TransportHarness,
  a: Transport,
  b: Transport,
  frame: Uint8Array,
): Promise<void> {
  // A transport may change its state while it tries to reconnect, so this sends more than once.
  for (let round = 0; round < 3; round++) {
    for (const lane of ['control', 'bulk'] as const) {
      sent(a, b.self, frame, lane);
      sent(b, a.self, frame, lane);
    }
    await harness.pass();
  }
}

/** Conformance tests for receivers, unknown peers and closing. */
export const lifecycleCases: readonly CaseDraft[] = [
  {
    name: 'a second receiver is rejected, and the first keeps receiving',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const received = inbox(b);
      let isRefused = false;
      try {
        b.receive(() => undefined);
      } catch {
        isRefused = true;
      }

      holds(isRefused, 'receive throws when there is a receiver');
      await sendWhenPossible(harness, a, 'b', numbered(1, 10));
      await until(harness, () => received.length === 1, 'the first receiver still receives frames');
    },
  },
  {
    name: 'a removed receiver is not called, and frames are dropped while there is no receiver',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      let late = 0;
      let isIn = true;
      const stop = b.receive(() => {
        if (!isIn) late++;
      });
      for (let n = 0; n < 50; n++) await sendWhenPossible(harness, a, 'b', numbered(n, 100));
      isIn = false;
      stop();
      await settle(harness);
      holds(late === 0, 'a removed receiver is not called', `it was called ${late} times`);
      await sendWhenPossible(harness, a, 'b', numbered(60, 100));
      await settle(harness);

      const received = inbox(b);
      stop();
      await settle(harness);
      await sendWhenPossible(harness, a, 'b', numbered(61, 100));
      await until(harness, () => received.length > 0, 'a new receiver receives later frames');
      holds(
        received.join() === 'a 61/100',
        'frames that came while there was no receiver are dropped',
        `got ${received.join()}`,
      );
    },
  },
  {
    name: 'sending to an unknown peer or to the node itself returns unknown-peer, and writable does not wait',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const [receivedByA, receivedByB] = [inbox(a), inbox(b)];
      for (const id of ['nobody', 'a', '', '__proto__', 'constructor', 'b ', 'x'.repeat(300)]) {
        for (const lane of ['control', 'bulk'] as const) {
          holds(sent(a, id, numbered(1, 10), lane) === 'unknown-peer', `${JSON.stringify(id)} is unknown-peer`);
          holds(await resolves(harness, a.writable(id, lane)), 'writable resolves for an unknown peer');
        }
      }
      await settle(harness);
      holds(receivedByA.length + receivedByB.length === 0, 'frames for unknown peers are not delivered');
    },
  },
  {
    name: 'send never throws in any state',
    async run(harness) {
      const [a, b, c] = [await harness.open('a'), await harness.open('b'), await harness.open('c')];
      sent(a, 'b', numbered(1, 10)); // b has no receiver yet
      let inside: SendResult | null = null;
      b.receive((from) => {
        inside = sent(b, from, numbered(2, 10));
      });
      await settle(harness);
      sent(a, 'b', numbered(3, 10));
      await until(harness, () => inside !== null, 'a receiver may send');
      sent(a, 'b', new Uint8Array(0), 'bulk');
      sent(a, 'b', new Uint8Array(Math.min(a.maxFrameBytes + 1, 2 ** 30)));
      await b.close();

      for (let i = 0; i < 10; i++) {
        sent(a, 'b', numbered(i, 10));
        sent(a, 'b', numbered(i, 10), 'bulk');
        await harness.pass();
      }

      if (harness.cut !== undefined) {
        await harness.cut('a', 'c');
        await sendDuringCut(harness, a, c, numbered(4, 10));
      }

      await a.close();
      holds(sent(a, 'b', numbered(1, 10)) === 'closed', 'send returns closed after close');
    },
  },
  {
    name: 'after close nothing is sent or received, and close may be called again',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      let late = 0;
      let isClosed = false;
      b.receive(() => {
        if (isClosed) late++;
      });
      a.receive(() => undefined);
      for (let n = 0; n < 50; n++) await sendWhenPossible(harness, a, 'b', numbered(n, 100));

      const closing = b.close();
      isClosed = true;
      holds(sent(b, 'a', numbered(1, 10)) === 'closed', 'send returns closed as soon as close is called');
      holds(await resolves(harness, closing), 'close resolves');
      await settle(harness);
      holds(late === 0, 'a closed transport delivers nothing', `it delivered ${late} frames`);
      holds(await resolves(harness, b.writable('a')), 'writable of a closed transport resolves');
      holds(await resolves(harness, b.close()), 'close may be called again');
      holds(await resolves(harness, Promise.all([a.close(), a.close()])), 'close may be called while closing');
    },
  },
];
