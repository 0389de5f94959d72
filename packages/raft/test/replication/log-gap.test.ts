/** When a follower reports that the leader's messages start beyond the end of its log. */
import { expect, test } from 'vitest';
import { describeLogGap, noteLogGap } from '../../src/replication/log-gap.ts';

/** A follower whose log ends at index 5, with an election timeout of at most 300 ms. */
function follower() {
  const s = {
    term: 2,
    leader: 'n1',
    log: { lastIndex: 5 },
    logGap: null,
    settings: { electionTimeoutMs: { max: 300 } },
  };
  let now = 0;
  function receive(count: number, prevLogIndexOf: (i: number) => number, intervalMs = 100) {
    for (let i = 0; i < count; i++) noteLogGap(s, prevLogIndexOf(i), (now += intervalMs));
    return describeLogGap(s);
  }
  return { s, receive };
}

test('a gap is reported after ten election timeouts, until a message fits the log', () => {
  const { receive } = follower();
  expect(receive(30, () => 9)).toBeNull();
  expect(receive(1, () => 9)).toContain('ends at index 5, but the leader sends only entries after 9');
  expect(receive(1, () => 5)).toBeNull();
});

test('a gap is forgotten in the next term', () => {
  const { s, receive } = follower();
  receive(40, () => 9);
  s.term++;
  expect([describeLogGap(s), receive(1, () => 9)]).toEqual([null, null]);
});

test('neither the pipelined messages after a lost one nor a pause of the process count as a gap', () => {
  expect(follower().receive(100, (i) => 9 + i)).toBeNull();
  expect(follower().receive(2, () => 9, 60_000)).toBeNull();
});
