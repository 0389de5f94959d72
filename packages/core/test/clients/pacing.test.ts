/** The congestion window and the attempt timer. `tests/service/test/slow-calls.test.ts` runs them in clusters. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { portOf } from '@dsys/machine-kit/ports';
import { describe, expect, onTestFinished, test } from 'vitest';
import { AttemptTimer } from '../../src/clients/attempt-timer.ts';
import { openClient } from '../../src/clients/client.ts';
import { CongestionWindow } from '../../src/clients/congestion-window.ts';
import { httpTransport } from '../../src/clients/http.ts';
import { ManualClock } from '../../src/driver/time/manual-clock.ts';

describe('the congestion window', () => {
  const BYTES = 50_000;

  /** Keeps the window full for 30 s. Returns the share of the link used in the last 10 s, and the last call's queueing. */
  function saturate(bytesPerMs: (nowMs: number) => number, roundTripMs: number, hangsEvery = Number.POSITIVE_INFINITY) {
    const clock = new ManualClock();
    const window = new CongestionWindow(clock);
    let [calls, freeAtMs, busyMs, queuedMs] = [0, 0, 0, 0];
    const fill = (): void => {
      while (window.isOpen) {
        const [position, now] = [window.enter(BYTES), clock.now()];
        queuedMs = Math.max(0, freeAtMs - now);
        freeAtMs = now + queuedMs + BYTES / bytesPerMs(now);
        if (now >= 20_000) busyMs += BYTES / bytesPerMs(now);
        if (++calls % hangsEvery === 0) continue;
        clock.wakeAfter(freeAtMs - now + roundTripMs, () => {
          window.leave(BYTES, position);
          fill();
        });
      }
    };
    fill();
    clock.advance(30_000);
    return { usage: busyMs / 10_000, queuedMs };
  }

  test.each<[string, ...Parameters<typeof saturate>]>([
    ['a link of 10 Mbit/s', () => 1_250, 10],
    ['a link with a long round trip', () => 2_500, 600],
    ['a link that becomes slower', (nowMs) => (nowMs < 2_000 ? 12_500 : 1_250), 10],
    ['a link that was slow for a while', (nowMs) => (nowMs < 10_000 ? 125 : 5_000), 100],
    ['a link on which every fifth call hangs', () => 1_250, 10, 5],
  ])('fills %s, and keeps its queue short', (_, ...link) => {
    const { usage, queuedMs } = saturate(...link);
    expect(usage).toBeGreaterThan(0.95);
    expect(queuedMs).toBeLessThan(400 + link[1] / 2);
  });

  test('stays open for one large call, and small calls neither enlarge it nor acknowledge large ones', () => {
    const window = new CongestionWindow(new ManualClock());
    window.leave(10, window.enter(10));
    window.enter(200_000);
    expect(window.isOpen).toBe(true);
    window.leave(10, window.enter(10));
    window.enter(10);
    expect(window.isOpen).toBe(false);
  });
});

test.each([
  ['node:http', {}],
  ['fetch', { fetch }],
])('over %s, a part of a reply is reported before its end', async (_, options) => {
  let response: ServerResponse;
  const server = createServer((_request, own) => {
    response = own;
    response.write('a');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const [url, { signal }] = [`http://127.0.0.1:${portOf(server)}/`, new AbortController()];
  const result = await httpTransport(undefined, options).request('n1', url, Uint8Array.of(1), signal, () =>
    response.end(),
  );
  expect(result.type).toBe('reply');
});

describe('an attempt with a timeout of 2 s', () => {
  function setUp() {
    const clock = new ManualClock();
    const timer = new AttemptTimer(clock, 2_000);
    function start(bytes: number, id = 'n1') {
      const [attempt, sinceMs] = [timer.start(id, bytes, 15_000), clock.now()];
      let expiredMs = 0;
      const cancel = attempt.expireAfter(2_000, sinceMs + 30_000, () => {
        expiredMs = clock.now() - sinceMs;
        attempt.end(false);
      });
      return {
        onProgress: attempt.onProgress,
        answer() {
          cancel();
          attempt.end(true);
        },
        expiry() {
          clock.advance(60_000);
          return expiredMs;
        },
      };
    }
    return { clock, start };
  }

  test.each([
    [10, 2_000],
    [125_000, 4_000],
    [1_000_000, 15_000],
  ])('of %i bytes expires after %i ms on a new link', (bytes, ms) => {
    expect(setUp().start(bytes).expiry()).toBe(ms);
  });

  test('gets no more time on a link that was fast, until an attempt has expired', () => {
    const { start } = setUp();
    start(1_000_000).answer();
    expect([start(1_000_000).expiry(), start(1_000_000).expiry()]).toEqual([2_000, 8_000]);
  });

  test('gets no more time on a fast link after an outage in which requests expired', () => {
    const { clock, start } = setUp();
    start(100_000).answer();
    start(100_000);
    clock.advance(2_000);

    const [delayed] = [start(100_000, 'n2'), start(100_000)];
    clock.advance(1_900);
    delayed.answer();
    clock.advance(5_000); // The other request expires only now.
    expect(start(1_000_000).expiry()).toBe(2_000);
  });

  test('keeps its extra time on a link that has become slow', () => {
    const { clock, start } = setUp();
    start(100_000).answer();
    start(100_000);
    clock.advance(2_000);

    const slow = start(100_000);
    clock.advance(2_500);
    slow.answer();
    expect(start(125_000).expiry()).toBe(8_000);
  });

  test('gets no more time on a fast link after many requests have met one outage', () => {
    const { clock, start } = setUp();
    start(100_000).answer();
    const delayed = Array.from({ length: 20 }, () => start(20_000));
    clock.advance(1_900);
    for (const attempt of delayed) attempt.answer();
    expect(start(1_000_000).expiry()).toBe(2_000);
  });

  test.each([
    ['lasts for a while', 59_999, false, 8_000],
    ['ends after an idle minute', 60_000, false, 4_000],
    ['ends with a fast request', 0, true, 2_000],
  ])('gets more time from a low estimate, which %s', (_, idleMs, hasFastRequest, ms) => {
    const { clock, start } = setUp();
    const slow = start(20_000);
    clock.advance(1_900);
    slow.answer();
    clock.advance(idleMs);
    if (hasFastRequest) start(20_000).answer();
    expect(start(125_000).expiry()).toBe(ms);
  });

  test.each([
    ['waits for a large one ahead of it', [124_000, 'n1'], 10, 4_000],
    ['ignores a large one to another node', [124_000, 'n2'], 10, 2_000],
    ['expires with a small one ahead of it', [10, 'n1'], 1_000_000, 2_000],
  ] as const)('%s', (_, [aheadBytes, id], bytes, ms) => {
    const { start } = setUp();
    start(aheadBytes, id);
    expect(start(bytes).expiry()).toBe(ms);
  });

  test.each([
    [5, 6_500],
    [40, 30_000],
  ])('behind a reply that arrives for %i s expires after %i ms', (seconds, ms) => {
    const { clock, start } = setUp();
    const [ahead, attempt] = [start(10), start(10)];
    for (let i = 0; i < seconds; i++) {
      clock.advance(1_000);
      ahead.onProgress();
    }
    expect(attempt.expiry()).toBe(ms);
  });

  test.each([
    [100, 2_000],
    [1_000, 3_500],
  ])('that later ones of %i ms overtake expires after %i ms', (latencyMs, ms) => {
    const { clock, start } = setUp();
    const attempt = start(10);
    while (clock.now() < 10_000) {
      const later = start(10);
      clock.advance(latencyMs);
      later.answer();
    }
    expect(attempt.expiry()).toBe(ms);
  });
});

test.each([
  [['n1'], [0]],
  [
    ['n1', 'n2', 'n3'],
    [0, 5_000],
  ],
  [
    ['n1', 'n2', 'n3', 'n4', 'n5'],
    [0, 5_000, 7_500],
  ],
])('a first large request of openClient tries a majority of the silent nodes %j', async (ids, expected) => {
  const clock = new ManualClock();
  const startsMs: number[] = [];
  async function request(_id: string, _url: string, _bytes: Uint8Array, signal: AbortSignal) {
    // The rounding removes the random pauses between attempts.
    startsMs.push(500 * Math.floor(clock.now() / 500));
    await once(signal, 'abort');
    return { type: 'lost', reason: 'no response' } as const;
  }

  const nodes = Object.fromEntries(ids.map((id) => [id, '']));
  const client = openClient({ nodes, clock, transport: { request, isAuthenticated: false } });
  const reading = client.read(new Uint8Array(500_000));
  while (clock.now() <= 10_000) {
    await clock.settle();
    clock.advance(100);
  }
  await reading;
  expect(startsMs).toEqual(expected);
});
