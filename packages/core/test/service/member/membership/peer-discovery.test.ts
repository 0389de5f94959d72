import type { Transport } from '@dsys/transport';
import { describe, expect, test } from 'vitest';
import { decodeReply, encodeRequest, type Introduction } from '../../../../src/replicated/wire-format.ts';
import { credentialRule } from '../../../../src/service/cluster/member-names.ts';
import type { Credential } from '../../../../src/service/cluster/network.ts';
import { allAddresses, askAll } from '../../../../src/service/cluster/peer-queries.ts';
import { UnlistedPeers } from '../../../../src/service/cluster/unlisted-peers.ts';
import type { DiscoveryContext } from '../../../../src/service/member/membership/peer-discovery.ts';
import { PeerDiscovery } from '../../../../src/service/member/membership/peer-discovery.ts';
import { listenerOf, type Responder } from '../../../../src/service/member/request-handler.ts';
import { scriptedNetwork, viewReply } from '../../fakes.ts';

const peers = (...ids: string[]) => ids.map((id) => ({ id, address: `${id}:7000` }));
const tls = { cert: '', key: '', ca: '' };
const SECRET = credentialRule('n3', {})({ isClient: false, names: null });
const CLIENT_SECRET = credentialRule('n3', {})({ isClient: true, names: null });
const certificate = (name: string, memberNames?: string | string[]) =>
  credentialRule('n3', { tls, memberNames })({ isClient: false, names: [name] });

/** The member n3 of n1, n2 and n3, which has applied 10 entries. n1 answers with a log of `lastIndex` entries. */
function staleMember(leader: string | null = null, lastIndex = 11) {
  const answer = viewReply(['n1', 'n4'], { clusterId: 'x', lastIndex });
  const { clock, sender, sent } = scriptedNetwork(({ to }) => (to === 'n1' ? answer : undefined));
  const logged: string[] = [];
  let connected: string[] = [];
  const setPeers: Transport['setPeers'] = (all) => {
    if ([...all.values()].includes('malformed')) throw new RangeError('malformed');
    connected = [...all.keys()].sort();
  };
  const unlistedPeers = new UnlistedPeers({ self: 'n3', setPeers } as Transport, []);
  unlistedPeers.transport.setPeers!(new Map(peers('n1', 'n2').map(({ id, address }) => [id, address])));
  const members = peers('n1', 'n2', 'n3');
  const settings = { name: 'shop', id: 'n3', members, log: (_: string, message: string) => logged.push(message) };
  const followers = [
    { id: 'n1', silentMs: 1_000 },
    { id: 'n2', silentMs: 999 },
  ];
  const node = { status: () => ({ lastIndex: 12, appliedIndex: 10, members: { voters: members }, followers }) };
  const replica = {
    id: 'n3',
    clusterId: 'x',
    leader,
    clock,
    settings,
    node,
    unlistedPeers,
    sender,
    quarantine: {},
  } as unknown as DiscoveryContext;
  const discovery = new PeerDiscovery(replica, () => []);
  const listener = listenerOf({
    settings,
    running: { replica, catchUp: {} },
    onIntroduction: discovery.receive.bind(discovery),
  } as Responder);
  const introduce = async (credential: Credential, changes: Partial<Introduction> = {}) => {
    const view = { clusterId: 'x', lastIndex: 11, members: peers('n2', 'n3', 'n4') };
    const request = { type: 'introduce', cluster: 'shop', to: 'n3', id: 'n4', ...view, ...changes } as const;
    return decodeReply(await listener(encodeRequest(request), credential));
  };
  return { sent, replica, clock, discovery, logged, introduce, connected: () => connected.join() };
}

describe('an introduction by an unlisted member', () => {
  test.each([
    ["the members' secret", SECRET, {}],
    ['a certificate that matches memberNames', certificate('n4', ['db-*', 'n*']), {}],
    ['the certificate of a listed member', certificate('n2'), { id: 'n2' }],
  ])('with %s, it admits the new member', async (_, credential, changes) => {
    const { introduce, connected } = staleMember();
    expect(await introduce(credential, changes)).toMatchObject({ type: 'view', clusterId: 'x', lastIndex: 12 });
    expect(connected()).toBe('n1,n2,n4');
  });

  const asClient = { id: 'web', members: peers('n3', 'web') };
  test.each([
    ["the clients' secret", CLIENT_SECRET, {}],
    ["a client's certificate", certificate('web'), asClient],
    ["a client's certificate and a listed member's ID", certificate('web'), { id: 'n2' }],
    ['a certificate that does not match memberNames', certificate('web', 'n*'), asClient],
    ['a certificate that matches only a part of memberNames', certificate('n3.web', 'n3'), { id: 'n3.web' }],
    ['a certificate that matches memberNames as a regular expression', certificate('n4', ['n3', 'n.']), {}],
    ['the ID of another cluster', SECRET, { clusterId: 'y' }],
    ["a removed member's log, which ends before the applied entries do", SECRET, { lastIndex: 10 }],
    ['a malformed address', SECRET, { members: [{ id: 'n4', address: 'malformed' }] }],
  ])('with %s, it admits no peer', async (_, credential, changes) => {
    const { introduce, connected, replica } = staleMember();
    await introduce(credential, changes);
    expect([connected(), replica.unlistedPeers.list()]).toEqual(['n1,n2', []]);
  });

  test('a member that has a leader admits no peer', async () => {
    const { introduce, connected } = staleMember('n1');
    await introduce(SECRET);
    expect(connected()).toBe('n1,n2');
  });

  test('without proof, the remedy is logged once, and reported until there is a leader', async () => {
    const { introduce, logged, discovery, replica } = staleMember();
    await introduce(certificate('n4'));
    await introduce(certificate('n4'));
    expect(logged).toEqual([expect.stringContaining('add it to the members option, or set memberNames')]);
    expect(discovery.warnings()).toEqual([{ code: 'unlisted-peer', detail: logged[0] }]);
    replica.leader = 'n1';
    expect(discovery.warnings()).toEqual([]);
  });

  test("an admission outlasts the protocol's changes, and expires unless the peer leads", async () => {
    const { introduce, connected, discovery, replica, clock } = staleMember();
    await introduce(SECRET, { members: peers('n3', 'n4', 'n5') });
    replica.unlistedPeers.transport.setPeers!(new Map([['n2', 'n2:7000']]));
    replica.leader = 'n4';
    await discovery.tick();
    expect(connected()).toBe('n2,n4,n5');
    clock.advance(5_000);
    await discovery.tick();
    expect(connected()).toBe('n2,n4');
  });
});

test.each([
  [{ memberNames: 'n*' }, 'omitted unless tls is set'],
  [{ tls, memberNames: 'db-*' }, `matches this member's ID, "n3"`],
  [{ tls, memberNames: /n/ as unknown as string }, "a pattern such as 'shop-*'"],
])('memberNames in %j is refused', (options, message) => {
  expect(() => credentialRule('n3', options)).toThrow(message);
});

test.each([
  [null, 11, 'n1:7000,n2:7000', 'n4'],
  [null, 10, 'n1:7000,n2:7000', ''],
  ['n3', 11, 'n1:7000', ''],
  ['n2', 11, '', ''],
])(
  'with the leader %s and a peer at index %i, n3 introduces itself to "%s" and admits "%s"',
  async (leader, lastIndex, asked, admitted) => {
    const { discovery, sent, replica } = staleMember(leader, lastIndex);
    await discovery.tick();
    expect(sent.join().replaceAll('introduce ', '')).toBe(asked);
    expect(
      replica.unlistedPeers
        .list()
        .map(({ id }) => id)
        .join(),
    ).toBe(admitted);
  },
);

test('the warning about an unlisted peer ends after 30 seconds', async () => {
  const { introduce, discovery, clock } = staleMember();
  await introduce(certificate('n4'));
  clock.advance(30_000);
  expect(discovery.warnings()).toEqual([]);
});

test('at most 100 peers are admitted, and their admission can still be extended', () => {
  const { unlistedPeers } = staleMember().replica;
  unlistedPeers.admit(peers(...Array.from({ length: 101 }, (_, i) => `m${i}`)), 0);
  unlistedPeers.admit(peers('m99', 'm100'), 1);
  unlistedPeers.expire(5_000, null);
  expect(unlistedPeers.list()).toEqual(peers('m99'));
});

test('only the secret of the members, or a matching certificate, proves membership', () => {
  const credentials = [
    credentialRule('n3', {})({ isClient: false, names: null }),
    credentialRule('n3', {})({ isClient: true, names: null }),
    certificate('n4', 'n*'),
    certificate('web', 'n*'),
  ];
  expect(credentials).toMatchObject([true, false, true, false].map((isMember) => ({ isMember, isClient: !isMember })));
});

test('discovery sleeps only on a follower whose admissions have expired', async () => {
  expect([null, 'n3', 'n1'].map((leader) => staleMember(leader).discovery.isPending())).toEqual([true, true, false]);

  const { replica, clock, discovery, introduce } = staleMember();
  await introduce(SECRET);
  Object.assign(replica, { leader: 'n1' });
  expect(discovery.isPending()).toBe(true);
  clock.stall(600_000);
  await discovery.tick();
  expect(discovery.isPending()).toBe(false);
});

test('a member is asked at the address in the options and at the one in the log, and its own answer counts', async () => {
  const view = viewReply(['n1'], { clusterId: 'x', lastIndex: 1 });
  const replies = { taken: { type: 'refused', reason: 'wrong-node', detail: '' }, current: view };
  const { sender, sent } = scriptedNetwork((_, address) => replies[address]);
  const lists = ['dead', 'taken', 'current', 'dead', 'older'].map((address) => [{ id: 'n1', address }]);

  const answers = await askAll(sender, allAddresses('n3', ...lists, peers('n3')), { type: 'describe' });
  expect(sent).toEqual(['describe dead', 'describe taken', 'describe current', 'describe older']);
  expect([...answers]).toMatchObject([['n1', { type: 'view' }]]);
});
