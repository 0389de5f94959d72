/** The sessions and the window of a caller. */
import { expect, test } from 'vitest';
import { Admission } from '../../../src/service/client/admission.ts';
import { Caller, type Submitted } from '../../../src/service/client/caller.ts';
import { decodeCommand } from '../../../src/sessions/commands.ts';
import { encodeResult, type SessionResult } from '../../../src/sessions/results.ts';
import { manualTime, observed } from '../fakes.ts';

const APPLIED = { outcome: 'applied', result: Uint8Array.of(1) } as const;
const EXPIRED = { outcome: 'session-expired' } as const;

/** `submitted` has `open`, or a command's session and sequence number. `reply` answers the one at a position. */
function callerOf() {
  const { clock, advance } = manualTime();
  const submitted: string[] = [];
  const resolvers: ((reply: Submitted) => void)[] = [];
  function submit(bytes: Uint8Array): Promise<Submitted> {
    const { type, session, sequence } = decodeCommand(bytes) as { type: string; session: number; sequence: number };
    submitted.push(type === 'open' ? type : `${session}.${sequence}`);
    return new Promise((resolve) => resolvers.push(resolve));
  }
  const caller = new Caller({ submit }, new Admission(clock), { maxBytes: 10, explanation: '' });
  const call = (atMs = 1_000) => observed(caller.call(new Uint8Array(10), { atMs, signal: undefined }));
  function reply(position: number, result: SessionResult, isOnlyAttempt = true) {
    resolvers[position]!({ result: encodeResult(result), isOnlyAttempt });
    return advance();
  }
  return { caller, advance, submitted, call, reply };
}

test('calls whose session has expired share one new session, and a retried call is not repeated', async () => {
  const { submitted, call, reply } = callerOf();
  const calls = [call(), call(), call()];
  await reply(0, { outcome: 'opened', session: 5 });
  await reply(1, EXPIRED);
  await reply(4, { outcome: 'opened', session: 6 });
  await reply(2, EXPIRED);
  await reply(3, EXPIRED, false);
  expect(submitted).toEqual(['open', '5.1', '5.2', '5.3', 'open', '6.1', '6.2']);
  expect(calls.map((outcome) => outcome())).toEqual(['pending', 'pending', 'OutcomeUnknown session-expired']);
});

test('calls beyond the window wait for the oldest call, in order, and are not applied if they time out', async () => {
  const { advance, submitted, call, reply } = callerOf();
  call();
  await reply(0, { outcome: 'opened', session: 5 });
  for (let i = 1; i < 1_000; i++) call();
  const waiting = [call(10), call(), call(), call()];
  await advance(10);
  await reply(1_000, APPLIED);
  expect(submitted.at(-1)).toBe('5.1000');
  for (const position of [1, 2]) await reply(position, APPLIED);
  expect(submitted.at(-1)).toBe('5.1002');
  for (const position of [1_001, 1_002]) await reply(position, APPLIED);
  expect(waiting.map((outcome) => outcome())).toEqual([
    'NotApplied timeout',
    APPLIED.result,
    APPLIED.result,
    'pending',
  ]);
});

test('after close, the calls that wait for a session are not applied', async () => {
  const { caller, advance, call } = callerOf();
  call();
  const before = call();
  caller.close();
  await advance();
  const after = call();
  await advance();
  expect([before(), after()]).toEqual(['NotApplied closed', 'NotApplied closed']);
});

test('each call of a batch counts towards the window', async () => {
  const { caller, submitted, reply } = callerOf();
  for (let i = 0; i < 20; i++) void caller.call(new Uint8Array(1), { atMs: 1_000, signal: undefined }, { calls: 64 });
  await reply(0, { outcome: 'opened', session: 5 });
  expect(submitted.at(-1)).toBe('5.16');
  await reply(1, APPLIED);
  expect(submitted.at(-1)).toBe('5.17');
});

test('internal calls use the reserved sequence numbers, and then get free ones before the backlog', async () => {
  const { caller, submitted, call, reply } = callerOf();
  for (let i = 0; i < 1_100; i++) call();
  await reply(0, { outcome: 'opened', session: 5 });
  const internal = Array.from({ length: 25 }, () =>
    observed(caller.call(new Uint8Array(1), { atMs: 1_000, signal: undefined }, { isInternal: true })),
  );
  expect(submitted.at(-1)).toBe('5.1024');
  await reply(1, APPLIED);
  await reply(1_025, APPLIED);
  expect([submitted.at(-1), internal[24]!()]).toEqual(['5.1025', APPLIED.result]);
});

test('a session is replaced once it has had no result for 30 minutes', async () => {
  const { advance, submitted, call, reply } = callerOf();
  call();
  await reply(0, { outcome: 'opened', session: 5 });
  for (const idleMs of [1_799_999, 1_799_999, 1_800_000]) {
    await reply(submitted.length - 1, APPLIED);
    await advance(idleMs);
    call(Number.POSITIVE_INFINITY);
  }
  expect(submitted).toEqual(['open', '5.1', '5.2', '5.3', 'open']);
});

test('a command whose result was dropped is never repeated, and its session stays in use', async () => {
  const { submitted, call, reply } = callerOf();
  const outcome = call();
  await reply(0, { outcome: 'opened', session: 5 });
  await reply(1, { outcome: 'acknowledged' });
  call();
  expect([outcome(), submitted]).toEqual(['OutcomeUnknown session-expired', ['open', '5.1', '5.2']]);
});
