/** The Paxos protocols' part of finding missed members. `tests/cluster/test/missed-members.test.ts` tests whole nodes. */
import { describe, expect, test } from 'vitest';
import { QuorumContact } from '../src/driver/cas-contact.ts';
import { membershipViewOf } from '../src/multi/membership/membership.ts';

const members = (ids: string) => [...ids].map((id) => ({ id, incarnation: 1, address: `${id}:1` }));

test('Multi-Paxos reports the voters and learners of the configurations after a chosen slot', () => {
  const epochs = [
    { index: 3, members: { voters: members('ab'), learners: [] } },
    { index: 8, members: { voters: members('a'), learners: members('c') } },
  ];
  const view = membershipViewOf({ epochs, chosenIndex: 9, leader: 'a' } as never);
  expect([view.leader(), view.committed()]).toEqual(['a', { index: 9, term: 0 }]);
  expect(view.membersAfter({ index: 3, term: 0 })).toEqual([
    { id: 'a', address: 'a:1', index: 8 },
    { id: 'c', address: 'c:1', index: 8 },
  ]);
});

describe('a CASPaxos node', () => {
  const state = {
    id: 'a',
    nodes: [...'abcde'],
    members: { voters: members('abcde'), next: null },
    settings: { requestTimeoutMs: 2_000 },
  };

  function start() {
    const contact = new QuorumContact();
    const step = (now: number, input: object | null, ...types: string[]) =>
      contact.stepped({ input, outputs: types.map((type) => ({ type })), now }, state);
    const details = (now: number, warnings = [], s = state) =>
      contact.warnings(s, warnings, now).map(({ detail }) => detail);
    return { step, details };
  }

  test('warns after a request has timed out without a quorum, until a quorum is heard from', () => {
    const { step, details } = start();
    step(7_999, { type: 'receive', from: 'b' });
    step(8_000, { type: 'receive', from: 'c' });
    step(10_000, { type: 'timeout' }, 'send', 'answer');
    expect(details(10_000)).toEqual([expect.stringContaining('no response from b, d, e.')]);

    step(11_000, { type: 'receive', from: 'e' });
    expect(details(11_000)).toEqual([]);
  });

  test('stops warning after 30 s without another timeout, and does not warn once it is removed', () => {
    const { step, details } = start();
    step(10_000, { type: 'timeout' }, 'answer');
    expect([39_999, 40_000].map((now) => details(now).length)).toEqual([1, 0]);
    expect(details(10_000, [], { ...state, id: 'x' })).toEqual([]);
  });

  test('does not warn after other steps', () => {
    const { step, details } = start();
    step(0, null);
    step(10_000, { type: 'timeout' }, 'send');
    step(10_000, { type: 'propose' }, 'answer');
    expect(details(10_000)).toEqual([]);
  });

  test('that is idle warns if its transport reaches no quorum', () => {
    const { details } = start();
    const warnings = (kind: string, peers: string) => [...peers].map((peer) => ({ kind, peer }));
    expect(details(0, [...warnings('unreachable', 'bc'), ...warnings('certificate', 'de')])).toEqual([]);
    expect(details(0, warnings('unreachable', 'bcd'))).toEqual([expect.stringContaining('from b, c, d.')]);
  });
});
