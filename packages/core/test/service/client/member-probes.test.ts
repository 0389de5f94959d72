/** A client's first large request, against five scripted members. The client starts at n1. */
import { expect, onTestFinished, test } from 'vitest';
import { prefixed, RESULT_KIND } from '../../../src/replicated/log-format.ts';
import { decodeRequest, refusal } from '../../../src/replicated/wire-format.ts';
import { startClient } from '../../../src/service/client/client.ts';
import { MemberProbes } from '../../../src/service/client/member-probes.ts';
import type { Requester } from '../../../src/service/cluster/network.ts';
import { pause } from '../../../src/service/deadline.ts';
import { encodeValue } from '../../../src/values/values.ts';
import { observed, peers, scriptedNetwork, viewReply } from '../fakes.ts';

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];
const NEVER_MS = 1e6;

/** The time that a member takes to answer each type of request. */
const DELAYS_MS = {
  frozen: { query: NEVER_MS, ping: NEVER_MS },
  leaderless: { query: NEVER_MS },
  slow: { query: 12_000, ping: 2_000 },
};
type Conditions = Record<string, keyof typeof DELAYS_MS>;

function membersIn(conditions: Conditions, canFork = true) {
  const { sender, clock, ...scripted } = scriptedNetwork(({ type }, id) => {
    if (type === 'describe') return viewReply(IDS);
    if (type === 'ping' && conditions[id] === 'leaderless') return refusal('not-leader');
    const result = prefixed(RESULT_KIND.value, encodeValue(id));
    return { type: 'result', result, isOnlyAttempt: true, ticket: new Uint8Array(0) };
  });

  const request: Requester['request'] = async (to, body, signal) => {
    const delayMs = DELAYS_MS[conditions[to.id]]?.[decodeRequest(body).type];
    if (delayMs !== undefined) await pause(clock, delayMs, signal);
    signal.throwIfAborted();
    return sender.network.request(to, body);
  };
  const forks = new Set<Requester>();
  function fork() {
    const forked = { request, close: async () => void forks.delete(forked) };
    forks.add(forked);
    return forked;
  }

  const network = { ...sender.network, request, ...(canFork && { fork }) };
  return { ...scripted, clock, forks, sender: { ...sender, network } };
}

test.each<[string, Conditions, boolean, string, number]>([
  ['leaves a frozen member', { n1: 'frozen' }, true, 'n2', 3_750],
  ['leaves a member without a leader', { n1: 'leaderless' }, true, 'n2', 3_750],
  ['leaves two failed members', { n1: 'frozen', n2: 'leaderless' }, true, 'n3', 7_500],
  ['stays with a slow member that accepts pings', { n1: 'slow' }, true, 'n1', 12_000],
  ['reaches the third member without a second connection', { n1: 'frozen', n2: 'frozen' }, false, 'n3', 23_000],
])('a first large request %s', async (_, conditions, canFork, answeredBy, ms) => {
  const { sender, clock, advance, forks } = membersIn(conditions, canFork);
  const client = await startClient({ ...sender, members: peers(...IDS), random: () => 0, timeoutMs: 30_000 });
  onTestFinished(() => client.close());

  const outcome = observed(client.query.find(new Uint8Array(500_000)));
  while (outcome() === 'pending') await advance(250);
  expect([outcome(), clock.now(), forks.size]).toEqual([answeredBy, ms, 0]);
});

test('the calls to a member share a probe, which ends with the last of them, and starts again for the next', async () => {
  const { sender, clock, advance, forks, sent } = membersIn({});
  const [probes, [member]] = [new MemberProbes(sender), peers('n1')];
  const [first, second] = [probes.watch(member), probes.watch(member)];
  await advance(500);
  first.stop();
  await advance(500);
  expect([sent, second.silentMs(), forks.size]).toEqual([['ping n1', 'ping n1'], 0, 1]);

  second.stop();
  await advance();
  expect([clock.pending.wakers, forks.size]).toEqual([0, 0]);

  probes.watch(member);
  await advance(500);
  expect(sent).toHaveLength(3);
});
