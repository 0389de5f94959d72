/** A member passes a leader-down hint to its node only with the leader's declaration that it serves no lease reads. */
import { expect, test, vi } from 'vitest';
import { campaignDelayMs } from '../../../../src/algorithms/campaign-delay.ts';
import { BackgroundTasks } from '../../../../src/service/member/background-tasks.ts';
import { runFailover } from '../../../../src/service/member/leadership/failover.ts';
import { manualTime } from '../../fakes.ts';

// Frozen samples of version 1. Never change them.
const QUERY = [1, 1, 1];
const LEASE_FREE_TERM = [1, 2, 1, 7];
const LEASE_FREE_BALLOT = [1, 2, 3, 0xac, 2, 1, 4];

/** The member n1, which follows n2. */
function start({ epoch = null as number[] | null, detectsLoss = true } = {}) {
  const { clock, advance } = manualTime();
  const stopping = new AbortController();
  const sent: unknown[] = [];
  const listeners = new Set<(peer: string) => void>();
  const onPeerLost = (listener: (peer: string) => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };
  const send = (to: string, frame: Uint8Array) => sent.push([to, [...frame]]);
  const channel = { self: 'n1', send, receive: vi.fn(), ...(detectsLoss && { onPeerLost }) };
  const status: { term?: number } = {};
  const tasks = new BackgroundTasks(clock, stopping.signal, expect.unreachable);
  const node = { on: vi.fn(), status: () => status, leaseFreeEpoch: () => epoch, hintLeaderDown: vi.fn() };
  const member = { node, tasks, signal: stopping.signal, leader: 'n2' as string | null };
  runFailover(member, channel as never);
  return {
    status,
    advance,
    stopping,
    sent,
    receive: (from: string, bytes: number[]) => channel.receive.mock.calls[0]![0](from, Uint8Array.from(bytes)),
    follow(leader: string | null) {
      member.leader = leader;
      node.on.mock.calls[0]![1]();
      tasks.wake();
    },
    hintsAfterLosing(peer: string) {
      for (const listener of listeners) listener(peer);
      return node.hintLeaderDown.mock.calls;
    },
  };
}

test('a follower queries each new leader at once, and again every second', async () => {
  const { advance, follow, sent } = start();
  for (const leader of [null, 'n1', 'n3']) follow(leader);
  await advance(1_000);
  expect(sent).toEqual(['n2', 'n3', 'n3'].map((to) => [to, QUERY]));
});

test('a follower stops querying once it has the declaration for its term, and resumes in a new term', async () => {
  const { advance, follow, receive, sent, status } = start();
  status.term = 7;
  receive('n2', LEASE_FREE_TERM);
  await advance(3_000);
  expect(sent).toHaveLength(1);

  status.term = 8;
  follow('n2');
  for (let i = 0; i < 3; i++) await advance(1_000);
  expect(sent).toHaveLength(5);
});

test('a follower keeps querying after the declaration of a ballot', async () => {
  const { advance, receive, sent } = start();
  receive('n2', LEASE_FREE_BALLOT);
  for (let i = 0; i < 3; i++) await advance(1_000);
  expect(sent).toHaveLength(4);
});

test.each([
  [[7], [['n3', LEASE_FREE_TERM]]],
  [[300, 1, 4], [['n3', LEASE_FREE_BALLOT]]],
  [null, []],
])('a node with the lease-free epoch %j responds with %j, also to a later release', (epoch, expected) => {
  for (const query of [QUERY, [1, 1, 2]]) {
    const { receive, sent } = start({ epoch, detectsLoss: false });
    receive('n3', query);
    expect(sent).toEqual(expected);
  }
});

test('only the loss of the declaring leader is a hint, also during the election', () => {
  const { receive, follow, hintsAfterLosing } = start();
  receive('n2', LEASE_FREE_BALLOT);
  follow(null);
  expect(hintsAfterLosing('n3')).toEqual([]);
  expect(hintsAfterLosing('n2')).toEqual([['n2', [300, 1, 4]]]);
});

test.each([
  ['a sender that does not lead', 'n3', LEASE_FREE_TERM],
  ['an unknown version', 'n2', [2, 2, 1, 7]],
  ['a truncated epoch', 'n2', [1, 2, 1]],
  ['an oversized epoch', 'n2', [1, 2, 4, 1, 1, 1, 1]],
])('a declaration with %s allows no hint', (_, from, frame) => {
  const { receive, hintsAfterLosing } = start();
  receive(from, frame);
  expect(hintsAfterLosing(from)).toEqual([]);
});

test('a stopped member gives no hint', () => {
  const { receive, stopping, hintsAfterLosing } = start();
  receive('n2', LEASE_FREE_TERM);
  stopping.abort();
  expect(hintsAfterLosing('n2')).toEqual([]);
});

test('voters campaign 30 ms apart, and the lost leader has no turn', () => {
  const voters = ['d', 'c', 'b', 'a'].map((id) => ({ id }));
  expect(['a', 'c', 'd'].map((id) => campaignDelayMs(voters, id, 'b'))).toEqual([10, 40, 70]);
});
