import { memoryNetwork } from '@dsys/transport';
import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { Peers } from '../../src/driver/network/peers.ts';
import { StalePeers, usesPeerList } from '../../src/driver/network/stale-peers.ts';
import { encodeExchangeFrame } from '../../src/peer-exchange/frames.ts';
import { UnlistedPeers } from '../../src/service/cluster/unlisted-peers.ts';

function start() {
  const [clock, transport] = [new ManualClock(), memoryNetwork().join('a')];
  const peers = new Peers(transport, { onRefused() {}, onConfigured() {}, onMoved() {} });
  const sent: string[] = [];
  let leader: string | null = null;
  const view = { leader: () => leader, committed: () => ({ index: 1, term: 1 }), membersAfter: () => [] };
  const stale = new StalePeers({ id: 'a', clock, view, peers, send: (to) => sent.push(to) });

  const follow = (id: string | null): void => {
    leader = id;
    stale.stepped(clock.now());
  };
  follow(null);
  stale.set([{ id: 'b', address: 'b:1' }]);
  return { clock, transport, stale, sent, follow };
}

test('the warning starts after 10 s without a leader, and ends with the next leader', () => {
  const { clock, stale, follow } = start();
  clock.advance(9_999);
  expect(stale.warnings()).toEqual([]);
  clock.advance(1);
  expect(stale.warnings()).toEqual([{ code: 'stale-peers', detail: expect.stringContaining('no leader for 10 s') }]);

  follow('b');
  expect([stale.warnings(), clock.pending.wakers]).toEqual([[], 0]);
});

test('a stopped node sends no requests, keeps no timer and does not warn', () => {
  const { clock, stale, sent, follow } = start();
  clock.advance(2_000);
  stale.stop();
  follow('b');
  follow(null);
  expect(clock.pending.wakers).toBe(0);
  clock.advance(20_000);
  expect([sent, stale.warnings()]).toEqual([['b', 'b'], []]);
});

test('the transport gets an admitted peer, until the protocol lists it and removes it', () => {
  const { clock, transport, stale } = start();
  clock.advance(1_000);
  const members = [{ id: 'c', address: 'c:1', index: 2 }];
  expect(stale.receive('b', Uint8Array.of(1))).toBe(false);
  expect(stale.receive('b', encodeExchangeFrame({ type: 'response', members }))).toBe(true);
  expect(Object.fromEntries(transport.peerAddresses())).toEqual({ b: 'b:1', c: 'c:1' });

  stale.set([{ id: 'c', address: 'c:2' }]);
  expect(Object.fromEntries(transport.peerAddresses())).toEqual({ c: 'c:2' });
  stale.set([]);
  expect(transport.peerAddresses().size).toBe(0);
});

test("the exchange runs neither on a transport without a peer list, nor under a service's own discovery", () => {
  const transport = memoryNetwork().join('a');
  expect(usesPeerList(transport)).toBe(true);
  expect(usesPeerList({ ...transport })).toBe(false);
  expect(usesPeerList(new UnlistedPeers(transport, []).transport)).toBe(false);
});
