/** Admission control. The view change timeout is 2 s, so a period has 500 ms. */
import { expect, test } from 'vitest';
import { Admission, type Call, MIN_WINDOW, workOf } from '../../src/driver/admission.ts';
import { requestOf } from '../rules/replica.ts';

/** Admission for calls of which four fill the minimum window. */
class Endpoint {
  now = 0;
  view = 0;
  readonly running: Call[] = [];
  readonly admission = new Admission({ viewChangeTimeoutMs: 2_000, now: () => this.now, view: () => this.view });

  get clients(): string {
    return this.running.map(({ client }) => client).join('');
  }

  /** Submits one call per letter, which names its client. */
  submit(clients: string): Call[] {
    return [...clients].map((client) => {
      const call: Call = { client, work: MIN_WINDOW / 4, start: () => this.running.push(call) };
      this.admission.submit(call);
      return call;
    });
  }

  finish(count: number, { isApplied = false, eachMs = 0 } = {}): void {
    for (let i = 0; i < count; i++) {
      this.now += eachMs;
      this.admission.finish(this.running.shift()!, isApplied);
    }
  }

  /** Completes a backlog at this rate, and returns the number of calls that are then admitted. */
  windowAt(callsPerPeriod: number): number {
    this.submit('abcd'.repeat(150));
    this.finish(400, { isApplied: true, eachMs: 500 / callsPerPeriod });
    return this.running.length;
  }
}

test('calls beyond the window wait, and their clients take turns', () => {
  const endpoint = new Endpoint();
  endpoint.submit('wxyzaaabbc');
  expect([endpoint.clients, endpoint.admission.queued]).toEqual(['wxyz', 6]);
  endpoint.finish(4);
  expect(endpoint.clients).toBe('abca');
});

test('one client gets only half of the window', () => {
  const endpoint = new Endpoint();
  endpoint.submit('aaaab');
  expect(endpoint.clients).toBe('aab');
});

test('a canceled call never starts, but keeps its place if it was admitted', () => {
  const endpoint = new Endpoint();
  const calls = endpoint.submit('abcdef');
  for (const i of [0, 4]) endpoint.admission.cancel(calls[i]!);
  expect(endpoint.clients).toBe('abcd');
  endpoint.finish(1);
  expect([endpoint.clients, endpoint.admission.queued]).toEqual(['bcdf', 0]);
});

test('the window follows the throughput, but stays above a quarter of its peak until the view changes', () => {
  const endpoint = new Endpoint();
  expect([40, 20, 1].map((rate) => endpoint.windowAt(rate))).toEqual([44, 24, 14]);
  endpoint.view++;
  expect([1, 40].map((rate) => endpoint.windowAt(rate))).toEqual([5, 44]);
});

test('canceling one call leaves the other calls of its client queued', () => {
  const endpoint = new Endpoint();
  endpoint.admission.cancel(endpoint.submit('aaaa')[2]!);
  expect(endpoint.admission.queued).toBe(1);
});

test.each([
  [true, 6],
  [false, 4],
])('after one period with isApplied %s, the window holds %i calls', (isApplied, calls) => {
  const endpoint = new Endpoint();
  endpoint.submit('abcd'.repeat(4));
  endpoint.finish(5, { isApplied, eachMs: 100 });
  expect(endpoint.running).toHaveLength(calls);
});

test('work counts the signature, the requests and their size', () => {
  const [small, large] = [requestOf('a'), requestOf('a'.repeat(65_536))];
  expect([[small], [small, small], [large]].map(workOf)).toEqual([9, 10, 25]);
});
