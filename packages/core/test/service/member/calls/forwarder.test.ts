/** The forwarder decides whether a member's call is `NotApplied` or `OutcomeUnknown`. */
import { describe, expect, test, vi } from 'vitest';
import { encodeEntry, HEADER_BYTES } from '../../../../src/replicated/log-format.ts';
import { Forwarder } from '../../../../src/service/member/calls/forwarder.ts';
import { manualTime, observed } from '../../fakes.ts';

/** The follower n1 and the leader n2. Frames wait in `sent`, and every proposal ends with `outcome`. */
function pair(outcome = 'applied') {
  const { clock, advance } = manualTime();
  function forwarderOf(self: string, origin: number) {
    const sent: Uint8Array[] = [];
    const node = { propose: vi.fn(async () => ({ outcome })), read: vi.fn(async () => ({})) };
    const channel = { self, send: (_: string, frame: Uint8Array) => sent.push(frame) && 'queued', receive: vi.fn() };
    const forwarder = new Forwarder(channel as never, {
      node: node as never,
      clock,
      origin,
      refusal: () => null,
      timeoutCause: () => null,
      isMigrationDue: () => false,
    });
    forwarder.setLeader('n2');
    const submit = (bytes = 1, atMs = 60_000) =>
      observed(forwarder.submit(new Uint8Array(bytes), { atMs, signal: undefined }));
    const receive = (frame: Uint8Array | undefined) => channel.receive.mock.calls[0]![0]('peer', frame);
    return { forwarder, channel, sent, node, submit, receive };
  }
  return { clock, advance, follower: forwarderOf('n1', 1), leader: forwarderOf('n2', 2) };
}

describe.each([
  ['not-leader', 'NotApplied closed'],
  ['busy', 'NotApplied closed'],
  ['unknown', 'OutcomeUnknown closed'],
])('after the outcome "%s", an interrupted call is %s', (outcome, expected) => {
  test.each(['leader', 'follower'] as const)('on the %s', async (role) => {
    const both = pair(outcome);
    const { advance, leader, follower } = both;
    const call = both[role].submit();
    await advance();
    follower.sent.forEach(leader.receive);
    await advance();
    leader.sent.forEach(follower.receive);
    both[role].forwarder.close();
    await advance();
    expect(call()).toBe(expected);
  });
});

test('an unanswered entry is sent again after 1 and 2 seconds, and at once to a new leader', async () => {
  const { advance, follower } = pair();
  follower.submit();
  const sentAfter = (ms: number) => advance(ms).then(() => follower.sent.length);
  expect([await sentAfter(980), await sentAfter(20), await sentAfter(1_980), await sentAfter(20)]).toEqual([
    1, 2, 2, 3,
  ]);
  follower.forwarder.setLeader('n2');
  expect(await sentAfter(20)).toBe(3);
  follower.forwarder.setLeader('n3');
  expect([await sentAfter(0), await sentAfter(20)]).toEqual([4, 4]);
});

describe('a large entry', () => {
  async function forwarded() {
    const { advance, follower, leader } = pair();
    const call = follower.submit(20_000);
    await advance();
    const sent = () => follower.sent.map(({ length }) => (length > 20_000 ? 'entry' : 'probe'));
    /** Commits the entry of a frame, and applies it on the follower. */
    async function commit(frame: number) {
      leader.receive(follower.sent[frame]);
      follower.forwarder.applied((leader.node.propose.mock.lastCall as unknown as [Uint8Array])[0], new Uint8Array(0));
      await advance();
    }
    return { advance, follower, call, sent, commit };
  }

  test('is followed by one probe a second, and is not sent again if it arrives before them', async () => {
    const { advance, sent, commit } = await forwarded();
    await advance(2_500);
    for (const frame of [0, 1, 2]) await commit(frame);
    await advance(2_000);
    expect(sent()).toEqual(['entry', 'probe', 'probe']);
  });

  test('is sent again once for the probes that have overtaken it', async () => {
    const { advance, sent, commit } = await forwarded();
    await advance(2_500);
    await commit(1);
    await advance(20);
    await commit(2);
    await advance(2_500);
    expect(sent()).toEqual(['entry', 'probe', 'probe', 'entry', 'probe']);
  });

  test('that was refused is sent again without a probe', async () => {
    const { advance, follower, leader } = pair('busy');
    follower.submit(20_000);
    await advance();
    leader.receive(follower.sent[0]);
    await advance();
    follower.receive(leader.sent[0]);
    await advance(20);
    expect(follower.sent.map(({ length }) => length > 20_000)).toEqual([true, true]);
  });

  test('goes to a new leader as soon as a probe shows that it is not in the log', async () => {
    const { advance, follower, sent, commit } = await forwarded();
    await advance(1_100);
    follower.forwarder.setLeader('n3');
    await advance(20);
    await commit(2);
    expect(sent()).toEqual(['entry', 'probe', 'probe', 'entry']);
  });
});

test('an entry goes to a new leader in the next turn', async () => {
  const { clock, advance, follower } = pair();
  follower.forwarder.setLeader('n3');
  expect(clock.pending.turns).toBe(0);
  follower.submit();
  await advance();
  follower.forwarder.setLeader('n2');
  await advance();
  expect(follower.sent.length).toBe(2);
});

test('a call whose leader is lost before it is sent is not applied, and leaves no timer', async () => {
  const { clock, advance, follower } = pair();
  const call = follower.submit(1, 100);
  follower.forwarder.setLeader(null);
  await advance();
  follower.submit(1, 100);
  expect(clock.pending.turns).toBe(0);
  await advance(100);
  expect([call(), follower.sent, clock.pending.wakers]).toEqual(['NotApplied timeout', [], 0]);
});

test('a call that was reported as not applied while it waited for its batch is never sent', async () => {
  const { clock, advance, follower } = pair();
  const call = follower.submit(1, 10);
  clock.stall(20);
  clock.fire();
  await advance();
  expect([call(), follower.sent]).toEqual(['NotApplied timeout', []]);
});

test.each([
  [1_024, 1, 1],
  [1_025, 1, 2],
  [2, 2 ** 14 - HEADER_BYTES, 1],
  [2, 2 ** 14, 2],
  [1, 2 ** 19, 1],
])('%i calls of %i bytes are sent in %i frames', async (count, bytes, frames) => {
  const { advance, follower } = pair();
  for (let i = 0; i < count; i++) follower.submit(bytes);
  await advance();
  expect(follower.sent.length).toBe(frames);
});

test.each([false, true])(
  'the leader announces the commit of a batch once, unless it has closed (%s)',
  async (isClosed) => {
    const { advance, follower, leader } = pair();
    for (let i = 0; i < 3; i++) follower.submit();
    await advance();
    leader.receive(follower.sent[0]);
    if (isClosed) leader.forwarder.close();
    await advance();
    expect(leader.node.read).toHaveBeenCalledTimes(isClosed ? 0 : 1);
  },
);

test('a malformed frame, an entry without a command and an entry of another version are not proposed', () => {
  const { leader } = pair();
  const valid = encodeEntry(1, 1, Uint8Array.of(1));
  leader.receive(Uint8Array.of(1, 99));
  for (const entry of [valid.subarray(0, HEADER_BYTES), valid.with(0, 2), valid])
    leader.receive(Uint8Array.of(1, 1, 1, entry.length, ...entry));
  expect(leader.node.propose).toHaveBeenCalledTimes(1);
});
