/** The renewals of a client, against scripted servers, on a clock that the test advances. */
import { ManualClock } from '@dsys/core/driver';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Caller, READ } from '../../../src/etcd/client/caller.ts';
import { Failure } from '../../../src/etcd/client/failure.ts';
import { clientSettingsOf } from '../../../src/etcd/client/options.ts';
import { Renewals } from '../../../src/etcd/client/renewals.ts';
import { type ScriptedCall, scriptedEtcd, until } from '../scripted-etcd.ts';

/** Starts a server that answers at once, or when the test says so. */
async function server(answers: boolean) {
  const received: { call: ScriptedCall<'LeaseKeepAlive'>; answer(): void }[] = [];
  const { url } = await scriptedEtcd({
    LeaseKeepAlive(call, { ID }) {
      received.push({ call, answer: () => call.send({ ID, TTL: 9 }) });
      if (answers) received.at(-1)!.answer();
    },
  });
  return { url, received, streams: () => new Set(received.map(({ call }) => call)).size };
}

function clientOf(...servers: { url: string }[]) {
  const clock = new ManualClock();
  const caller = new Caller(
    clientSettingsOf({ endpoints: servers.map(({ url }) => url), timeoutMs: 60_000, log() {} }),
    clock,
  );
  onTestFinished(() => {
    caller.close();
    return clock.settle();
  });
  const renewals = new Renewals(caller);
  return { clock, caller, renew: (id: number, options?) => renewals.renew(BigInt(id), options) };
}

test('renewals reuse streams, and an unused stream ends after 500 ms', async () => {
  const member = await server(true);
  const { clock, renew } = clientOf(member);
  expect(await Promise.all(Array.from({ length: 100 }, (_, i) => renew(i)))).toEqual(Array(100).fill(9));
  expect(member.streams()).toBeLessThanOrEqual(32);

  clock.advance(500);
  await until(() => member.received.every(({ call }) => call.stream.readableEnded));
  const streams = member.streams();
  expect([await renew(1), member.streams()]).toEqual([9, streams + 1]);
});

test('a renewal does not wait behind another on its stream', async () => {
  const member = await server(false);
  const { renew } = clientOf(member);
  const renewed = [renew(1), renew(2)];
  await until(() => member.received.length === 2);
  for (const { answer } of member.received) answer();
  expect([await Promise.all(renewed), member.streams()]).toEqual([[9, 9], 2]);
});

test('a renewal leaves a silent member after a second', async () => {
  const [silent, other] = [await server(false), await server(true)];
  const { clock, renew } = clientOf(silent, other);
  const renewed = renew(1);
  await until(() => silent.received.length === 1);
  clock.advance(1_000);
  expect([await renewed, other.received.length]).toEqual([9, 1]);
});

test('a renewal stays with a member that is answering others', async () => {
  const [busy, other] = [await server(false), await server(true)];
  const { clock, renew } = clientOf(busy, other);
  const renewed = [renew(1), renew(2)];
  await until(() => busy.received.length === 2);
  busy.received[0]!.answer();
  await Promise.race(renewed);

  clock.advance(1_000);
  busy.received[1]!.answer();
  expect([await Promise.all(renewed), other.received]).toEqual([[9, 9], []]);
});

test('a renewal that has tried all members stays with the last, and later renewals go elsewhere', async () => {
  const [first, last] = [await server(false), await server(false)];
  const { clock, renew } = clientOf(first, last);
  const renewed = renew(1);
  for (const { received } of [first, last]) {
    await until(() => received.length === 1);
    clock.advance(1_000);
  }

  const later = renew(2);
  await until(() => first.received.length === 2);
  for (const { received } of [first, last]) received.at(-1)!.answer();
  expect(await Promise.all([renewed, later])).toEqual([9, 9]);
});

test('the answer for another lease renews nothing', async () => {
  const member = await scriptedEtcd({ LeaseKeepAlive: (call) => call.send({ ID: 2n, TTL: 9 }) });
  await expect(clientOf(member).renew(1)).rejects.toThrow('the server answered for another lease');
});

test('a late answer to an abandoned renewal is not taken for that of the next one', async () => {
  const member = await server(false);
  const { renew } = clientOf(member);
  const abandoning = new AbortController();
  const abandoned = renew(1, { signal: abandoning.signal });
  await until(() => member.received.length === 1);
  abandoning.abort();
  await expect(abandoned).rejects.toMatchObject({ code: 'aborted' });

  const next = renew(1);
  await until(() => member.received.length === 2);
  member.received[0]!.answer();
  member.received[1]!.call.send({ ID: 1n, TTL: 0 });
  expect(await next).toBe(0);
});

test('renewals that wait for their turn end at their timeout, and when the client closes', async () => {
  const member = await server(false);
  const { clock, caller, renew } = clientOf(member);
  const codeOf = (options?) => renew(1, options).catch(({ code }) => code);
  const others = Array.from({ length: 33 }, () => codeOf());
  const brief = codeOf({ timeoutMs: 5 });
  await until(() => member.received.length === 32);

  clock.advance(5);
  expect(await brief).toBe('timeout');
  caller.close();
  expect(await Promise.all(others)).toEqual(Array(33).fill('closed'));
});

test('a renewal that the other members have refused still leaves a silent one', async () => {
  const [refusing, silent] = [await server(false), await server(false)];
  const { clock, renew } = clientOf(refusing, silent);
  const renewed = renew(1);
  await until(() => refusing.received.length === 1);
  refusing.received[0]!.call.refuse(14, 'etcdserver: no leader');
  await until(() => silent.received.length === 1);

  // A second of silence, and the pause after a round.
  for (const ms of [1_000, 50]) {
    clock.advance(ms);
    await clock.settle();
  }
  (await until(() => refusing.received[1])).answer();
  expect(await renewed).toBe(9);
});

/** Starts a renewal that leaves its first member after a second, and waits until the second one has it. */
async function movedRenewal() {
  const members = [await server(false), await server(false)];
  const { clock, renew } = clientOf(...members);
  const renewed = renew(1);
  const first = await until(() => members[0]!.received[0]);
  clock.advance(1_000);

  // The client resets a stream in a later turn of its clock.
  const closed = ({ call }) => until(() => clock.settle().then(() => call.stream.closed));
  return { renewed, closed, attempts: [first, await until(() => members[1]!.received[0])] };
}

test.each([0, 1])(
  'a renewal that has moved on takes the answer of member %i, and cancels its other call',
  async (i) => {
    const { renewed, closed, attempts } = await movedRenewal();
    attempts[i]!.answer();
    expect(await renewed).toBe(9);
    await closed(attempts[1 - i]);
    expect(attempts[i]!.call.stream.closed).toBe(false);
  },
);

test('a late refusal from the member that a renewal has left does not end its current attempt', async () => {
  const { renewed, closed, attempts } = await movedRenewal();
  attempts[0]!.call.refuse(14, 'etcdserver: no leader');
  await closed(attempts[0]);
  attempts[1]!.answer();
  expect(await renewed).toBe(9);
});

test('a renewal that has waited for a second per member stays, although its busy member falls silent', async () => {
  const [slow, other] = [await server(false), await server(true)];
  const { clock, renew } = clientOf(slow, other);
  const renewed = [renew(1), renew(2)];
  await until(() => slow.received.length === 2);
  slow.received[0]!.answer();
  await Promise.race(renewed);

  for (let i = 0; i < 2; i++) clock.advance(1_000);
  slow.received[1]!.answer();
  expect([await Promise.all(renewed), other.received.length]).toEqual([[9, 9], 0]);
});

/** Starts 100 renewals, and lets a second pass. Every attempt fails at once, because no stream can be opened. */
async function duringOutage() {
  const { clock, caller, renew } = clientOf(await server(false));
  const connection = await caller.run(READ, {}, async (attempt) => attempt.connection);
  let attempts = 0;
  connection.request = (_, headers) => {
    if (String(headers[':path']).endsWith('LeaseKeepAlive')) attempts++;
    throw new Failure('unavailable', 'no leader');
  };

  async function attemptsIn(ms: number) {
    const [before, endMs] = [attempts, clock.now() + ms];
    for (await clock.settle(); clock.now() < endMs; await clock.settle()) clock.advance(20);
    return attempts - before;
  }

  const lease = new AbortController();
  for (let i = 0; i < 100; i++) renew(i, i === 0 ? { signal: lease.signal } : {}).catch(() => undefined);
  return { lease, attemptsIn, first: await attemptsIn(1_000) };
}

test('during an outage, the window stays small, and one renewal retries every 100 ms', async () => {
  const { first, attemptsIn } = await duringOutage();
  expect(first).toBeLessThan(32 + 12);
  expect(await attemptsIn(1_000)).toBe(10);
});

test('once a lease ends during an outage, the other renewals no longer wait for their turn', async () => {
  const { lease, attemptsIn } = await duringOutage();
  lease.abort();
  expect(await attemptsIn(200)).toBeGreaterThanOrEqual(32);
});

test('renewals and queued calls of a closed client name the client', async () => {
  const { caller, renew } = clientOf(await server(false));
  const calls = Array.from({ length: 513 }, () => caller.queued('Range', {}, READ));
  caller.close();
  const messages = await Promise.all([...calls, renew(1)].map((call) => call.catch(({ message }) => message)));
  expect(new Set(messages)).toEqual(new Set(['The client was closed.']));
});

test('after a member was silent, the window grows only to 96 until a renewal ends', async () => {
  const [silent, slow] = [await server(false), await server(false)];
  const { clock, caller, renew } = clientOf(silent, slow);
  const run = vi.spyOn(caller, 'run');
  const renewed = renew(1);
  await until(() => silent.received[0]);
  clock.advance(1_000);
  await until(() => slow.received[0]);

  for (let id = 2; id <= 99; id++) renew(id).catch(() => undefined);
  async function admitted() {
    for (let step = 0; step < 10; step++) await clock.settle().then(() => clock.advance(10));
    return run.mock.calls.length;
  }
  expect(await admitted()).toBe(96);

  slow.received[0]!.answer();
  await renewed;
  expect(await admitted()).toBe(99);
});
