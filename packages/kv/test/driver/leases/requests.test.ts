/** Renewals on their way to a leader whose answers the test scripts. */
import { ManualClock } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { memoryNetwork, multiplex } from '@dsys/transport';
import { describe, expect, test, vi } from 'vitest';
import { LeaseRequests } from '../../../src/driver/leases/lease-requests.ts';
import type { LeaseAnswer } from '../../../src/driver/leases/lease-timers.ts';
import { track, virtualCluster } from '../../virtual-cluster.ts';

const ALIVE = { type: 'alive', ttlSeconds: 9, remainingSeconds: 9 } as const;

/** Starts a renewal on a member, with a timeout of 4 s. */
function renewOn(sender: string, leader: string | null = 'leader') {
  const [clock, network, stopping] = [new ManualClock(), memoryNetwork(), new AbortController()];
  const received: { id: bigint; atMs: number; reply(answer: LeaseAnswer): void }[] = [];
  const timers = { answer: (id) => new Promise((reply) => received.push({ id, atMs: clock.now(), reply })) };
  function start(id: string) {
    const [channels, events] = [multiplex(network.join(id)), new shared.Emitter(['leader'])];
    const admission = { timeoutCause: () => null };
    const replica = { id, leader, clock, signal: stopping.signal, channels, events, admission };
    return { replica, requests: new LeaseRequests(replica as never, timers as never, 1) };
  }
  const members = { leader: start('leader'), follower: start('follower') };
  const { replica, requests } = members[sender];
  const renew = (id: bigint, timeoutMs = 4_000) => track(requests.send(id, true, shared.deadlineIn(clock, timeoutMs)));
  const renewal = renew(7n);
  function elect(id: string | null) {
    replica.leader = id;
    replica.events.emit('leader', () => ({ leader: id }));
  }
  async function elapse(ms: number) {
    const endMs = clock.now() + ms;
    for (await clock.settle(); clock.now() < endMs; await clock.settle()) clock.advance(20);
  }
  return { clock, renew, elect, renewal, received, elapse, stopping, times: () => received.map(({ atMs }) => atMs) };
}

describe.each(['leader', 'follower'])('a renewal on a %s', (sender) => {
  test('is sent again at doubling intervals, and accepts a late reply to its first attempt', async () => {
    const { renewal, received, elapse, times } = renewOn(sender);
    await elapse(3_600);
    expect(times()).toEqual([0, 500, 1_500, 3_500]);
    received[0]!.reply(ALIVE);
    await elapse(0);
    expect(renewal.value).toEqual(ALIVE);
  });

  test('is sent again 20 ms after a refusal, and fails when the member stops', async () => {
    const { renewal, received, elapse, stopping, times } = renewOn(sender);
    await elapse(0);
    received[0]!.reply({ type: 'retry' });
    await elapse(100);
    expect(times()).toEqual([0, 20]);
    stopping.abort();
    await elapse(20);
    expect(renewal.error).toMatchObject({ name: 'NotApplied', code: 'closed' });
  });

  test('pauses longer after each refusal, and not at all once the leader changes', async () => {
    const { received, elapse, elect, times } = renewOn(sender);
    for (const pauseMs of [0, 20, 80, 320, 500]) {
      await elapse(pauseMs);
      received.at(-1)!.reply({ type: 'retry' });
    }
    await elapse(100);
    elect('leader');
    await elapse(0);
    expect(times()).toEqual([0, 20, 100, 420, 920, 1_020]);
  });

  test('waits for a leader with a single timer, and is sent as soon as there is one', async () => {
    const { clock, elapse, elect, times } = renewOn(sender, null);
    const wakeAfter = vi.spyOn(clock, 'wakeAfter');
    await elapse(3_000);
    expect(wakeAfter).not.toHaveBeenCalled();
    elect('leader');
    await elapse(0);
    expect(times()).toEqual([3_000]);
  });

  test('that waits for a leader fails at its deadline, or when the member stops', async () => {
    const { renewal, renew, elapse, stopping } = renewOn(sender, null);
    const later = renew(8n, 9_000);
    await elapse(4_000);
    stopping.abort();
    await elapse(0);
    expect([renewal.error, later.error]).toMatchObject([{ code: 'timeout' }, { code: 'closed' }]);
  });

  test('is not sent again while the leader is answering earlier ones', async () => {
    const { renew, received, elapse } = renewOn(sender);
    renew(8n);
    await elapse(400);
    received[0]!.reply(ALIVE);
    await elapse(580);
    expect(received.map(({ id }) => id)).toEqual([7n, 8n]);
    await elapse(20);
    expect(received.map(({ id }) => id)).toEqual([7n, 8n, 8n]);
  });

  test('is sent again on time if the leader has answered a later one', async () => {
    const { renew, received, elapse } = renewOn(sender);
    renew(8n);
    await elapse(400);
    received[1]!.reply(ALIVE);
    await elapse(100);
    expect(received.map(({ id }) => id)).toEqual([7n, 8n, 7n]);
  });
});

test('a reply that arrives after the next renewal has started counts from the start of its own', async () => {
  const { clock, a, leader, client, finish, until } = await virtualCluster();
  const starts: number[] = [];
  const kv = client({
    async renewLease(id) {
      if (starts.push(clock.now()) > 1) return new Promise(() => {});
      const ttlSeconds = await a.backend.renewLease(id);
      await shared.pause(clock, 1_500);
      return ttlSeconds;
    },
  });
  const { signal } = await finish(kv.lease({ ttlSeconds: 3 }));
  await until(() => signal.aborted);
  expect(starts[1]! - starts[0]!).toBeLessThan(1_500);
  expect(clock.now() - starts[0]!).toBe(2_700);
  expect(leader.status().leases).toBe(1);
});

test.each(['it answers one', 'the leader changes'])(
  'a refusing leader gets 32 renewals at a time until %s',
  async (event) => {
    const { renew, received, elapse, elect } = renewOn('follower');
    const leases = () => new Set(received.map(({ id }) => id)).size;
    for (let id = 101n; id < 200n; id++) renew(id);
    await elapse(0);
    for (const { reply } of received) reply({ type: 'retry' });
    await elapse(100);
    expect(received).toHaveLength(2 * 32); // Each place is used again after its pause.

    if (event === 'it answers one') {
      received.at(-1)!.reply(ALIVE);
    } else {
      elect('leader');
    }
    await elapse(100);
    expect(leases()).toBe(100);
  },
);

test.each([
  [128, 128],
  [129, 1],
])(
  'of %i renewals, a silent leader gets %i again, and the others once it has answered a copy',
  async (count, copies) => {
    const { renew, received, elapse } = renewOn('follower');
    for (let i = 1; i < count; i++) renew(BigInt(100 + i));
    await elapse(900);
    expect(received).toHaveLength(count + copies);

    received.at(-1)!.reply(ALIVE);
    const before = received.length;
    await elapse(200);
    expect(received.length - before).toBe(count - copies);
  },
);
