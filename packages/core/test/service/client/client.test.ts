/** A client's choice of member and its retries, against scripted members. */
import { describe, expect, test } from 'vitest';
import type { Log } from '../../../src/driver/telemetry/hooks.ts';
import { prefixed, RESULT_KIND } from '../../../src/replicated/log-format.ts';
import { refusal, type ServiceReply } from '../../../src/replicated/wire-format.ts';
import { startClient } from '../../../src/service/client/client.ts';
import { ClientRoutes } from '../../../src/service/client/client-routes.ts';
import { RequestFailed } from '../../../src/service/cluster/network.ts';
import type { Sender } from '../../../src/service/cluster/peer-queries.ts';
import { whenAborted } from '../../../src/service/deadline.ts';
import { decodeCommand } from '../../../src/sessions/commands.ts';
import { encodeResult } from '../../../src/sessions/results.ts';
import { encodeValue } from '../../../src/values/values.ts';
import { observed, peers, type Script, scriptedNetwork, UNKNOWN_VERSION, viewReply } from '../fakes.ts';

const result = (bytes: Uint8Array, isOnlyAttempt = true): ServiceReply => ({
  type: 'result',
  result: bytes,
  isOnlyAttempt,
  ticket: new Uint8Array(0),
});
const TWO = ['n1', 'n2'];

describe('routes', () => {
  type Replies = Record<string, ReturnType<Script>>;

  /** Connects to n1 and n2. */
  async function routesTo(first: Replies) {
    let replies = first;
    const network = scriptedNetwork((_, address) => replies[address]);
    const routes = new ClientRoutes(network.sender, peers(...TWO), 0, (address) => address !== 'forbidden');
    const connected = observed(routes.connect({ atMs: 200, signal: undefined }));
    await network.advance();
    async function refresh(next: Replies) {
      replies = next;
      await routes.refresh();
      return `${routes.clusterId} ${routes.current.address} of ${routes.count}`;
    }
    return { ...network, routes, connected, refresh };
  }
  const own = viewReply(TWO);
  const other = viewReply(TWO, { clusterId: 'other' });
  const starting = viewReply(TWO, { isReady: false });

  test.each<[string, Replies, unknown]>([
    ['one is ready', { n1: starting, n2: own }, undefined],
    ['one is too old, and one is ready', { n1: UNKNOWN_VERSION, n2: own }, undefined],
    ['none is ready', { n1: starting, n2: refusal('unavailable') }, 'NotApplied timeout'],
    ['none is reachable', {}, 'NotApplied timeout'],
    ['all reject the secret', { n1: 'unauthorized', n2: refusal('unauthorized') }, 'StartupFailed wrong-secret'],
    ['only one rejects the secret', { n1: 'unauthorized', n2: refusal('wrong-cluster') }, 'NotApplied timeout'],
    [
      'all have another name',
      { n1: refusal('wrong-cluster'), n2: refusal('wrong-cluster') },
      'StartupFailed wrong-cluster',
    ],
  ])('connecting to members of which %s', async (_, replies, expected) => {
    const { connected, advance } = await routesTo(replies);
    for (let i = 0; i < 2; i++) await advance(100);
    expect(connected()).toBe(expected);
  });

  test('a failure to connect names the members that are not ready, and where to find their reason', async () => {
    const network = scriptedNetwork((_, address) =>
      address === 'n1' ? starting : refusal('unavailable', 'it is closing'),
    );
    const routes = new ClientRoutes(network.sender, peers(...TWO), 0, () => true);
    const message = routes.connect({ atMs: 100, signal: undefined }).catch((error) => error.message);
    for (const ms of [0, 100, 100]) await network.advance(ms);
    expect(await message).toMatch(
      /is ready \(n2: it is closing; n1: it is not ready; a member's log or health status has/,
    );
  });

  test('a client that has never reached its cluster does not suggest that the members were replaced', async () => {
    const { routes } = await routesTo({});
    expect(routes.outage).toContain('unreachable');
    expect(routes.outage).not.toContain('replaced');
  });

  const moved = viewReply([], { members: [{ id: 'n1', address: 'new' }], isReady: false });
  test.each<[string, Replies, string]>([
    ['leaves a member that is not ready', { n1: starting, n2: own }, 'c n2 of 2'],
    ['leaves an address of another cluster', { n1: other, n2: own }, 'c n2 of 2'],
    ['adopts a cluster that has all addresses', { n1: other, n2: other }, 'other n1 of 2'],
    ['follows the latest view', { n1: own, n2: viewReply(['n2'], { lastIndex: 2 }) }, 'c n2 of 1'],
    ['uses a new member once it answers', { n1: viewReply(['n3', 'n4']), n3: viewReply(['n3', 'n4']) }, 'c n3 of 1'],
    ['keeps its members if no new one answers', { n1: viewReply(['n3']) }, 'c n1 of 2'],
    ['skips an address that it may not dial', { n1: viewReply(['n1', 'forbidden']), forbidden: own }, 'c n1 of 1'],
    [
      'follows a member to a new address',
      { n2: moved, new: { ...moved, isReady: true } as ServiceReply },
      'c new of 2',
    ],
    [
      'learns a new ID at a known address',
      { n1: viewReply([], { members: [{ id: 'n9', address: 'n1' }] }) },
      'c n1 of 1',
    ],
  ])('a client %s', async (_, replies, expected) => {
    const { refresh } = await routesTo({ n1: own, n2: own });
    expect(await refresh(replies)).toBe(expected);
  });

  test.each([
    ['silent', undefined, 'other'],
    ['answering', own, 'c'],
  ])('if the own cluster has been %s for 5 seconds, the cluster ID is right', async (_, n2, expected) => {
    const { refresh, routes, clock } = await routesTo({ n1: own });
    const ids: string[] = [];
    for (const ms of [5_000, 4_999, 1]) {
      clock.stall(ms);
      await refresh({ n1: other, n2 });
      ids.push(routes.clusterId);
    }
    expect(ids).toEqual(['c', 'c', expected]);
  });

  test('concurrent failures move on once, and a learned member stays usable while it is down', async () => {
    const three = viewReply([...TWO, 'n3']);
    const { routes, refresh } = await routesTo({ n1: three, n2: three, n3: three });
    const first = routes.current;
    routes.failed(first);
    expect(await refresh({ n1: three, n2: three })).toBe('c n2 of 3');
    routes.failed(routes.current);
    routes.failed(first);
    expect(routes.current.id).toBe('n3');
  });

  test('each member is asked once per refresh, every 10 seconds, until the client closes', async () => {
    const { routes, sent, advance, stopping } = await routesTo({ n1: own, n2: own });
    await Promise.all([routes.refresh(), routes.refresh()]);
    await advance(10_000);
    stopping.abort();
    await advance(10_000);
    expect(sent).toEqual([1, 2, 3].flatMap(() => ['describe n1', 'describe n2']));
  });
});

describe('a command', () => {
  const applied = result(encodeResult({ outcome: 'applied', result: prefixed(RESULT_KIND.value, encodeValue(7, '')) }));
  const expired = (isOnlyAttempt: boolean) => result(encodeResult({ outcome: 'session-expired' }), isOnlyAttempt);

  /** Its attempts get these replies, and then find all members unreachable. */
  async function attempts(replies: ReturnType<Script>[]) {
    const targets: string[] = [];
    const { sender, advance } = scriptedNetwork((request, address) => {
      if (request.type !== 'submit') return viewReply(TWO);
      if ((decodeCommand(request.command) as { type: string }).type === 'open')
        return result(encodeResult({ outcome: 'opened', session: 1 }));
      targets.push(`${address}/${request.clusterId}`);
      return replies[targets.length - 1];
    });
    const parts = { ...sender, members: peers(...TWO), random: () => 0, timeoutMs: 100 };
    const client = await startClient<{ add(state: object): number }, object>(parts);
    const outcome = observed(client.call.add());
    await advance();
    await advance(100);
    return { client, outcome: outcome(), targets: targets.join(' ') };
  }

  test.each<[string, ReturnType<Script>[], unknown, string]>([
    ['is rejected by a member that is too old', [UNKNOWN_VERSION], 'NotApplied rejected', 'n1/c'],
    ['is not repeated if it is malformed', [refusal('bad-request')], 'NotApplied rejected', 'n1/c'],
    ['is not applied by another cluster', [viewReply([])], 'NotApplied timeout', 'n1/c n2/c'],
    ["is unknown after a member's timeout", [{ type: 'unknown' }], 'OutcomeUnknown timeout', 'n1/c n2/c'],
    ['gets a new session if its only attempt found none', [expired(true), applied], 7, 'n1/c n1/c'],
    ['gets no new session after a retry by the member', [expired(false)], 'OutcomeUnknown session-expired', 'n1/c'],
    ['gets no new session after a lost reply', ['lost', expired(true)], 'OutcomeUnknown session-expired', 'n1/c n2/c'],
  ])('%s', async (_, replies, outcome, targets) => {
    expect(await attempts(replies)).toMatchObject({ outcome, targets });
  });

  test.each([
    ['without a session', false],
    ['in a session', true],
  ])('that times out %s quotes the members, which have another name', async (_, hasSession) => {
    let isRestored = false;
    const { sender, advance } = scriptedNetwork((request) => {
      if (isRestored) return refusal('wrong-cluster', 'it is in the cluster "next"');
      if (request.type !== 'submit') return viewReply(TWO);
      const isOpen = (decodeCommand(request.command) as { type: string }).type === 'open';
      return isOpen ? result(encodeResult({ outcome: 'opened', session: 1 })) : applied;
    });
    const parts = { ...sender, members: peers(...TWO), random: () => 0, timeoutMs: 300 };
    const client = await startClient<{ add(state: object): number }, object>(parts);
    if (hasSession) await Promise.all([client.call.add(), advance()]);
    isRestored = true;
    const message = client.call.add().catch((error: Error) => error.message);
    for (let i = 0; i < 5; i++) await advance(100);
    expect(await message).toBe(
      'The call timed out: no member serves this client (n1: it is in the cluster "next"; n2: it is in the cluster "next"; after a restore, connect with the new name).',
    );
  });

  test('that reaches none of the known members says what to do if all have been replaced', async () => {
    let isReplaced = false;
    const { sender, advance } = scriptedNetwork(() => {
      if (isReplaced) throw new RequestFailed('unreachable', 'connection refused');
      return viewReply(TWO);
    });
    const parts = { ...sender, members: peers(...TWO), random: () => 0, timeoutMs: 300 };
    const client = await startClient<{ add(state: object): number }, object>(parts);
    isReplaced = true;
    const message = client.call.add().catch((error: Error) => error.message);
    for (let i = 0; i < 5; i++) await advance(100);
    expect(await message).toMatch(/connection refused.*have been replaced, connect again with the new ones/);
  });

  test.each([
    [false, 7, { ready: true, warnings: [{ code: 'cluster-replaced' }] }],
    [
      undefined,
      'NotApplied rejected',
      { ready: false, reasons: [{ code: 'cluster-replaced' }, { code: 'unreachable' }] },
    ],
  ])('to a replaced cluster, with pinCluster: %s, has the outcome %s', async (pinCluster, expected, health) => {
    let clusterId = 'c';
    const { sender, advance } = scriptedNetwork((request) => {
      if (request.type !== 'submit' || request.clusterId !== clusterId) return viewReply(TWO, { clusterId });
      const isOpen = (decodeCommand(request.command) as { type: string }).type === 'open';
      return isOpen ? result(encodeResult({ outcome: 'opened', session: 1 })) : applied;
    });
    const errors: unknown[] = [];
    const log: Log = (level, _, fields) => void (level === 'error' && errors.push(fields));
    const parts = { ...sender, members: peers(...TWO), random: () => 0, timeoutMs: 1_000, pinCluster, log };
    const client = await startClient<{ add(state: object): number }, object>(parts);
    async function add() {
      const outcome = observed(client.call.add());
      for (let i = 0; i < 4; i++) await advance(100);
      return outcome();
    }
    clusterId = 'empty';
    expect([await add(), await add()]).toEqual([expected, expected]);
    expect(client.health()).toMatchObject(health);
    expect(errors).toEqual([{ code: 'cluster-replaced', from: 'c', to: 'empty' }]);
    await advance();
    clusterId = 'c';
    expect(await add()).toBe(7);
  });

  test('that the old cluster may have applied has an unknown outcome for a pinned client', async () => {
    let clusterId = 'c';
    const { sender, advance } = scriptedNetwork((request) => {
      if (request.type !== 'submit' || request.clusterId !== clusterId) return viewReply(TWO, { clusterId });
      if ((decodeCommand(request.command) as { type: string }).type === 'open')
        return result(encodeResult({ outcome: 'opened', session: 1 }));
      clusterId = 'empty';
      return 'lost';
    });
    const parts = { ...sender, members: peers(...TWO), random: () => 0, timeoutMs: 500 };
    const client = await startClient<{ add(state: object): number }, object>(parts);
    const outcome = observed(client.call.add());
    for (let i = 0; i < 7; i++) await advance(100);
    expect(outcome()).toBe('OutcomeUnknown timeout');
  });

  test('goes to a newly found member, not to a silent one again, after all known members have timed out', async () => {
    const silent = new Set<string>();
    let members = TWO;
    const { sender, advance } = scriptedNetwork((request) => {
      if (request.type !== 'submit') return viewReply(members);
      const isOpen = (decodeCommand(request.command) as { type: string }).type === 'open';
      return isOpen ? result(encodeResult({ outcome: 'opened', session: 1 })) : applied;
    });
    const network: Sender['network'] = {
      ...sender.network,
      async request(peer, body, signal) {
        if (!silent.has(peer.id)) return sender.network.request(peer, body);
        await whenAborted(signal);
        throw new RequestFailed('lost', 'no reply');
      },
    };
    const parts = { ...sender, network, members: peers(...TWO), random: () => 0, timeoutMs: 7_000 };
    const client = await startClient<{ add(state: object): number }, object>(parts);
    silent.add('n1').add('n2');
    const outcome = observed(client.call.add());
    for (let i = 0; i < 30; i++) await advance(100);
    members = ['n1', 'n3'];
    silent.delete('n2');
    for (let i = 0; i < 40; i++) await advance(100);
    expect(outcome()).toBe(7);
  });

  test('is not sent by await, JSON.stringify or a symbol', async () => {
    const { call } = (await attempts([applied])).client;
    for (const name of ['then', 'toJSON', Symbol.iterator]) expect(Reflect.get(call, name)).toBeUndefined();
  });
});
