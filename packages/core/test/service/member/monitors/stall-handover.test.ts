import { expect, test } from 'vitest';
import { StallHandover } from '../../../../src/service/member/monitors/stall-handover.ts';

/** The leader n1 is stalled, and its follower n2 is one entry ahead. Transfers fail. */
function pair() {
  const [receivers, transfers, senders] = [{}, [], []];
  let nowMs = 0;
  const [leader, follower] = ['n1', 'n2'].map((id, i) => {
    const member = {
      id,
      leader: 'n1',
      appliedIndex: 5 + i,
      members: { voters: [{ id: 'n1' }, { id: 'n2' }] },
      stall: { behindMs: 0, isStalled: i === 0 },
      quarantine: { isExcluded: false },
      settings: { log() {} },
      node: { status: () => member, transferLeadership: async (to) => transfers.push(`${to} at ${nowMs}`) },
    };
    member.handover = new StallHandover(member, {
      receive: (receiver) => (receivers[id] = receiver),
      send: (to, frame) => senders.push(id) && receivers[to](id, frame),
    });
    return member;
  });

  function pass(ms: number): string[] {
    for (const endMs = nowMs + ms; nowMs < endMs;) {
      nowMs += 250;
      follower.handover?.tick();
      leader.handover.tick();
    }
    return transfers;
  }
  return { leader, follower, receivers, senders, pass };
}

test('a stalled leader tries a transfer every five seconds', () => {
  const { pass, senders } = pair();
  expect(pass(6_000)).toEqual(['n2 at 250', 'n2 at 5250']);
  expect(senders).toEqual(['n1', 'n2', 'n1', 'n2']);
});

test.each([
  ['the leader is not stalled', ({ leader }) => (leader.stall.isStalled = false)],
  ['the stalled member does not lead', ({ leader }) => (leader.leader = 'n2')],
  ['the follower is not ahead', ({ follower }) => (follower.appliedIndex = 5)],
  ['the follower is slow too', ({ follower }) => (follower.stall.behindMs = 1_500)],
  ['the follower is excluded', ({ follower }) => (follower.quarantine.isExcluded = true)],
  ['the follower is suspended, and so has no leader', ({ follower }) => (follower.leader = null)],
  ['the follower is still starting', ({ follower }) => (follower.handover = null)],
])('there is no transfer if %s', (_, arrange) => {
  const members = pair();
  arrange(members);
  expect(members.pass(60_000)).toEqual([]);
});

test('a follower is available again ten seconds after it was slow', () => {
  const { follower, pass } = pair();
  follower.stall.behindMs = 1_500;
  pass(1_000);
  follower.stall.behindMs = 1_250;
  expect(pass(11_000)).toEqual(['n2 at 11000']);
});

test('a second response and a malformed frame are ignored', () => {
  const { receivers, pass } = pair();
  const receive = receivers.n1;
  receivers.n1 = (from, frame) => [Uint8Array.of(9), frame, frame].map((each) => receive(from, each));
  expect(pass(250)).toEqual(['n2 at 250']);
});
