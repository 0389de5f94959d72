/** One test per rule of the paper about terms and elections. */
import { describe, expect, test } from 'vitest';
import { Harness } from '../harness.ts';
import { append, inject, matched, preVote, preVoteResult, requestVote, vote } from '../message-builders.ts';

/** n1 is a candidate in term 2, and its own vote is durable. */
function candidate(count = 3): Harness {
  const harness = new Harness(count, { preVote: false });
  harness.wake('n1');
  harness.flush('n1');
  expect(harness.state('n1')).toMatchObject({ role: 'candidate', term: 2 });
  return harness;
}

describe('terms (Raft §5.1)', () => {
  test.each([
    ['follower', () => new Harness()],
    ['candidate', () => candidate()],
    [
      'leader',
      () => {
        const harness = new Harness();
        harness.elect('n1');
        return harness;
      },
    ],
  ] as const)('a %s that sees a later term in any message adopts it and becomes a follower (§5.1)', (_, make) => {
    for (const message of [
      append(9, 1, 1, []),
      matched(9, 1),
      vote(9, false),
      preVoteResult(9, false),
      requestVote(9, 99, 8, true),
    ]) {
      const harness = make();
      inject(harness, 'n2', 'n1', message);
      expect(harness.state('n1'), message.type).toMatchObject({ role: 'follower', term: 9 });
    }
  });

  test('a request from an earlier term is rejected with the current term (§5.1)', () => {
    const harness = new Harness();
    inject(harness, 'n3', 'n1', append(7, 1, 1, []));
    harness.flush('n1');
    const before = JSON.stringify(harness.state('n1').log);
    expect(inject(harness, 'n2', 'n1', append(6, 1, 1, [6]))).toMatchObject([{ term: 7, result: { matched: false } }]);
    expect(inject(harness, 'n2', 'n1', requestVote(6))).toMatchObject([{ type: 'vote', term: 7, granted: false }]);
    expect(inject(harness, 'n2', 'n1', preVote(6))).toMatchObject([{ type: 'preVoteResult', term: 7, granted: false }]);
    expect(JSON.stringify(harness.state('n1').log)).toBe(before);
    expect(harness.state('n1')).toMatchObject({ term: 7, leader: 'n3', votedFor: null });
  });

  test('a response from an earlier term is ignored (§5.1)', () => {
    const harness = candidate(5);
    inject(harness, 'n2', 'n1', vote(1, true));
    inject(harness, 'n3', 'n1', vote(1, true));
    expect(harness.state('n1')).toMatchObject({ role: 'candidate', votes: ['n1'] });
  });
});

describe('leader election (Raft §5.2)', () => {
  test('when servers start up, they begin as followers (§5.2)', () => {
    const harness = new Harness(5);
    for (const id of harness.ids) expect(harness.state(id)).toMatchObject({ role: 'follower', leader: null });
  });

  test('a server remains in follower state as long as it hears from a leader (§5.2)', () => {
    const harness = new Harness();
    harness.elect('n1');
    for (let i = 0; i < 20; i++) harness.heartbeat('n1');
    for (const id of ['n2', 'n3']) {
      expect(harness.state(id)).toMatchObject({ role: 'follower', leader: 'n1', term: 2 });
      expect(harness.core(id).deadline()).toBe(harness.now + 100);
    }
  });

  test('a candidate increments its term, votes for itself and requests votes from all others (§5.2)', () => {
    const harness = candidate(5);
    expect(harness.state('n1')).toMatchObject({ term: 2, votedFor: 'n1', votes: ['n1'] });
    expect(harness.mail.map(({ to, message }) => `${to} ${message.type} ${message.term}`)).toEqual(
      ['n2', 'n3', 'n4', 'n5'].map((id) => `${id} requestVote 2`),
    );
  });

  test.each([
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [7, 4],
  ])('with %i servers, exactly %i distinct votes in one term are needed (§5.2)', (count, needed) => {
    const harness = candidate(count);
    for (let votes = 1; votes < needed; votes++) {
      expect(harness.state('n1').role).toBe('candidate');
      if (votes > 1) inject(harness, `n${votes}`, 'n1', vote(2, true));
      expect(harness.state('n1').role).toBe('candidate');
      inject(harness, `n${votes + 1}`, 'n1', vote(2, true));
    }
    expect(harness.state('n1').role).toBe('leader');
  });

  test('rejections and votes from non-members do not count (§5.2)', () => {
    const harness = candidate();
    for (const id of ['n2', 'n3']) inject(harness, id, 'n1', vote(2, false));
    for (const id of ['x', 'y']) inject(harness, id, 'n1', vote(2, true));
    expect(harness.state('n1').role).toBe('candidate');
  });

  test('each server votes for at most one candidate in a term, first come first served (§5.2)', () => {
    const harness = new Harness(5);
    inject(harness, 'n3', 'n1', requestVote(4));
    harness.flush('n1');
    for (const id of ['n2', 'n4', 'n5'])
      expect(inject(harness, id, 'n1', requestVote(4))).toMatchObject([{ type: 'vote', granted: false }]);
    expect(harness.take('n1', 'n3').message).toMatchObject({ type: 'vote', granted: true });
  });

  test('a new leader contacts all servers to prevent new elections (§5.2)', () => {
    const harness = candidate(5);
    harness.drop();
    for (const id of ['n2', 'n3']) inject(harness, id, 'n1', vote(2, true));
    expect(harness.mail.map(({ to, message }) => `${to} ${message.type}`)).toEqual(
      ['n2', 'n3', 'n4', 'n5'].map((id) => `${id} appendEntries`),
    );
    expect(harness.core('n1').deadline()).toBe(harness.now + 20);
  });

  test('a candidate yields to a leader of its term, but not of an earlier term (§5.2)', () => {
    const harness = candidate();
    inject(harness, 'n2', 'n1', append(1, 1, 1, []));
    expect(harness.state('n1').role).toBe('candidate');
    inject(harness, 'n2', 'n1', append(2, 1, 1, []));
    expect(harness.state('n1')).toMatchObject({ role: 'follower', leader: 'n2', term: 2, votedFor: 'n1' });
  });

  test('after a split vote, each candidate times out and starts an election in the next term (§5.2)', () => {
    const harness = candidate();
    harness.drop();
    harness.wake('n1');
    harness.flush('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'candidate', term: 3, votedFor: 'n1', votes: ['n1'] });
    expect(harness.take('n1', 'n2').message).toMatchObject({ type: 'requestVote', term: 3 });
  });

  test('election timeouts are randomized on each reset and on each server (§5.2)', () => {
    const harness = new Harness(5, { electionTimeoutMs: { min: 100, max: 200 }, preVote: false });
    const seen = new Set<number>();
    for (const id of harness.ids)
      for (let i = 0; i < 20; i++) {
        harness.wake(id);
        harness.flush(id);
        const timeoutMs = harness.core(id).deadline() - harness.now;
        expect(timeoutMs).toBeGreaterThanOrEqual(100);
        expect(timeoutMs).toBeLessThanOrEqual(200);
        seen.add(timeoutMs);
      }
    expect(seen.size).toBeGreaterThan(30);
  });
});

describe('election restriction (Raft §5.4.1)', () => {
  test.each([
    // The voter's log is 1.1 2.5 3.5.
    [3, 5, true, 'equal'],
    [4, 5, true, 'longer'],
    [2, 5, false, 'shorter'],
    [1, 6, true, 'of a later term, though shorter'],
    [9, 4, false, 'of an earlier term, though longer'],
  ] as const)(
    'a log that ends at %i of term %i gets the vote: %s, because it is %s (§5.4.1)',
    (lastIndex, lastTerm, granted, _) => {
      const harness = new Harness();
      inject(harness, 'n2', 'n1', append(5, 1, 1, [5, 5]));
      harness.flush('n1');
      harness.drop();
      harness.now += 1000;
      expect(inject(harness, 'n3', 'n1', preVote(9, lastIndex, lastTerm))).toMatchObject([{ granted }]);
      inject(harness, 'n3', 'n1', requestVote(9, lastIndex, lastTerm));
      harness.mail = harness.mail.filter(({ message }) => message.type === 'vote');
      harness.flush('n1');
      expect(harness.take('n1', 'n3').message).toMatchObject({ type: 'vote', term: 9, granted });
    },
  );
});

describe('disruptive servers (Raft §6, thesis §4.2.3)', () => {
  test('a server with leader contact within the minimum election timeout ignores the term of a RequestVote (§6)', () => {
    const harness = new Harness();
    harness.elect('n1');
    for (const id of ['n1', 'n2']) {
      expect(inject(harness, 'n3', id, requestVote(9))).toEqual([]);
      expect(harness.state(id).term).toBe(2);
    }
    // The exception is a leadership transfer.
    inject(harness, 'n3', 'n2', requestVote(9, 99, 8, true));
    expect(harness.state('n2')).toMatchObject({ term: 9, votedFor: 'n3' });
  });
});

describe('pre-vote (thesis §9.6)', () => {
  test('a term increases only after a majority has granted a pre-vote (§9.6)', () => {
    const harness = new Harness(5);
    for (let i = 0; i < 5; i++) harness.wake('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'preCandidate', term: 1 });
    inject(harness, 'n2', 'n1', preVoteResult(2, true));
    inject(harness, 'n2', 'n1', preVoteResult(2, true));
    expect(harness.state('n1')).toMatchObject({ role: 'preCandidate', term: 1 });
    inject(harness, 'n3', 'n1', preVoteResult(2, true));
    expect(harness.state('n1')).toMatchObject({ role: 'candidate', term: 2 });
  });

  test('a server can grant several pre-votes and still vote for another candidate (§9.6)', () => {
    const harness = new Harness(5);
    for (const id of ['n2', 'n3']) expect(inject(harness, id, 'n1', preVote(2))).toMatchObject([{ granted: true }]);
    expect(harness.node('n1').writing).toEqual([]);
    inject(harness, 'n4', 'n1', requestVote(2));
    expect(harness.state('n1').votedFor).toBe('n4');
  });
});
