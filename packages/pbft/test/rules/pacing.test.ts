/** The copies of large payloads. A payload of 64 kB takes one second on a slow link. */
import { expect, test } from 'vitest';
import { batchDigest } from '../../src/authentication/digest.ts';
import { forgetDelivered, MIN_PACED_BYTES, paced } from '../../src/checkpoints/pacing.ts';
import type { PbftMessage } from '../../src/message.ts';
import { only, Replica, requestOf, signature } from './replica.ts';

const sized = (bytes: number) => ({ ...requestOf('a'), operation: new Uint8Array(bytes) });
const [LARGE, SMALL] = [sized(64_000), sized(MIN_PACED_BYTES - 1)];
const FORWARD: PbftMessage = { type: 'requests', requests: [LARGE] };
const RELAY: PbftMessage = { type: 'vouch', vouches: [], requests: [LARGE] };
const proposalOf = ({ cluster }: Replica, sequence: number, view = 0): PbftMessage => ({
  type: 'prePrepare',
  vote: { view, sequence, digest: batchDigest(cluster, [LARGE]), replica: 0, signature },
  batch: [LARGE],
});

const sent = ({ s }: Replica, message: PbftMessage, now = 0, to = 'n1') =>
  paced(s, [{ type: 'send', to, message }], now).map((output) => output.type === 'send' && output.message);

/** Returns the times at which a message passes, if it is wanted every 100 ms. */
function timesOf(replica: Replica, message: PbftMessage, untilMs: number): number[] {
  return Array.from({ length: untilMs / 100 }, (_, i) => 100 * i).filter((now) => {
    forgetDelivered(replica.s, now);
    return sent(replica, message, now).length > 0;
  });
}

test('a proposal is repeated after half of the timeout, and then as often as a slow link can carry it', () => {
  const replica = new Replica();
  expect(timesOf(replica, proposalOf(replica, 1), 4_000)).toEqual([0, 500, 2_100, 3_200]);
  replica.runTo(10_000);
  expect(replica.s.inTransit.size).toBe(0);
});

test('behind a backlog, the pause grows exponentially', () => {
  const replica = new Replica();
  for (let sequence = 1; sequence <= 50; sequence++) sent(replica, proposalOf(replica, sequence));
  expect(timesOf(replica, FORWARD, 30_000)).toEqual([0, 1_000, 5_000, 21_000]);
});

test('each payload has its own pause for each peer, except that a decision repeats its proposal', () => {
  const replica = new Replica();
  const prepared = Array.from({ length: 5 }, (_, i) => replica.certificate(0, i + 1, 'a'));
  const messages = [1, 2].flatMap((n): PbftMessage[] => {
    const viewChange = { view: n, replica: 0, stable: null, prepared, signature };
    return [
      proposalOf(replica, 1, n),
      { type: 'batch', sequence: n, batch: [LARGE] },
      { type: 'state', sequence: 1, offset: n, checksum: '', bytes: LARGE.operation },
      { type: 'viewChange', viewChange },
      { type: 'newView', newView: { view: n, viewChanges: [viewChange], proposals: [], signature } },
    ];
  });
  const passing = (to: string) => messages.filter((message) => sent(replica, message, 0, to).length > 0).length;
  expect(['n1', 'n1', 'n2'].map(passing)).toEqual([10, 0, 10]);
  expect(sent(replica, { type: 'decided', certificate: replica.certificate(1, 1, 'a'), batch: [LARGE] })).toEqual([]);
});

test('small requests and vouches are never withheld, and a first relay is no copy', () => {
  const replica = new Replica();
  const both: PbftMessage = { type: 'requests', requests: [SMALL, sized(MIN_PACED_BYTES)] };
  const messages = [both, both, FORWARD, RELAY, RELAY].flatMap((message) => sent(replica, message));
  expect(messages.map((each) => each && 'requests' in each && each.requests.length)).toEqual([2, 1, 1, 1, 0]);
});

test('a peer that has vouched for a request gets it again only in a late relay', () => {
  const replica = new Replica();
  replica.submit(LARGE);
  replica.vouch(LARGE, 0);
  expect(sent(replica, RELAY, 999)).toEqual([{ ...RELAY, requests: [] }]);
  expect(sent(replica, FORWARD, 1_000)).toEqual([]);
  expect(sent(replica, RELAY, 1_000)[0]).toBe(RELAY);
  expect(sent(replica, FORWARD, 1_000, 'n2')[0]).toBe(FORWARD);
});

test('a request is not forwarded while it is proposed, unless its slot follows a gap or is of an old view', () => {
  const replica = new Replica();
  replica.receive(0, proposalOf(replica, 2));
  expect(sent(replica, FORWARD, 0, 'n2')).toHaveLength(1);
  replica.prePrepare(0, 1, 'b');
  expect(sent(replica, FORWARD, 0, 'n3')).toEqual([]);
  replica.newView(1);
  expect(sent(replica, FORWARD, 0, 'n3')).toHaveLength(1);
});

test('the primary does not repeat a proposal for a backup that has accepted it', () => {
  const replica = new Replica('n1');
  replica.submit(requestOf('a'));
  replica.persist();
  expect(only('prePrepare', replica.status(0))).toHaveLength(1);
  replica.votes('prepare', 0, 1, 'a', 1);
  expect(only('prePrepare', replica.status(0))).toEqual([]);
});

test('the other outputs of a step pass unchanged', () => {
  const replica = new Replica();
  const small = { type: 'send', to: 'n1', message: { type: 'batch', sequence: 1, batch: [requestOf('a')] } } as const;
  const others = [small, small, { type: 'removeSnapshot', name: 'old' }] as const;
  sent(replica, FORWARD);
  expect(paced(replica.s, [{ ...small, message: FORWARD }, ...others], 0)).toEqual(others);
});
