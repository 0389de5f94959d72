import type { Transport } from '@dsys/transport';
import { describe, expect, test } from 'vitest';
import { ManualClock } from '../src/driver/manual-clock.js';
import { credentialRule } from '../src/service/member-names.js';
import type { Credential } from '../src/service/network.js';
import { PeerDiscovery } from '../src/service/peer-discovery.js';
import type { Sender } from '../src/service/peer-queries.js';
import type { Replica } from '../src/service/replica.js';
import { listenerOf, type Responder } from '../src/service/request-handler.js';
import { UnlistedPeers } from '../src/service/unlisted-peers.js';
import { decodeReply, encodeRequest, type Introduction } from '../src/service/wire-format.js';

const peers = (...ids: string[]) => ids.map((id) => ({ id, address: `${id}:7000` }));
const tls = { cert: '', key: '', ca: '' };
const SECRET = credentialRule('n3', {})({ isClient: false, names: null });
const CLIENT_SECRET = credentialRule('n3', {})({ isClient: true, names: null });
const certificate = (name: string, memberNames?: string | string[]) =>
  credentialRule('n3', { tls, memberNames })({ isClient: false, names: [name] });

/** The member n3 of n1, n2 and n3, which has applied 10 entries. */
function staleMember(leader: string | null = null) {
  const clock = new ManualClock(0);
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
  const node = { status: () => ({ lastIndex: 12, appliedIndex: 10, members: { voters: members }, followers: [] }) };
  const replica = { id: 'n3', clusterId: 'x', leader, clock, settings, node, unlistedPeers } as unknown as Replica;
  const discovery = new PeerDiscovery(replica, {} as Sender, () => []);
  const listener = listenerOf({ settings, replica, onIntroduction: discovery.receive.bind(discovery) } as Responder);
  const introduce = async (credential: Credential, changes: Partial<Introduction> = {}) => {
    const view = { clusterId: 'x', lastIndex: 11, members: peers('n2', 'n3', 'n4') };
    const request = { type: 'introduce', cluster: 'shop', to: 'n3', id: 'n4', ...view, ...changes } as const;
    return decodeReply(await listener(encodeRequest(request), credential));
  };
  return { replica, clock, discovery, logged, introduce, connected: () => connected.join() };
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
