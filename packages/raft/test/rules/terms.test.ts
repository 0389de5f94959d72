/** Rules that depend on the term: elections, what waits for a durable term, and who may depose a leader. */
import { describe, expect, test } from 'vitest';
import { readDisk } from '../../src/index.ts';
import { hasQuorum, isVoter, quorumIndex } from '../../src/membership/quorum.ts';
import { Harness, members, sentBy } from '../harness.ts';
import { append, inject, matched, preVote, preVoteResult, requestVote, vote } from '../message-builders.ts';
import { eventsOf, exchange, flushed, following, leading, snapshotAt, timeoutAt } from './fixtures.ts';

describe('elections', () => {
  test('a pre-vote is granted only for a term above the receiver’s', () => {
    const harness = new Harness();
    const granted = (term: number) => inject(harness, 'n2', 'n1', preVote(term, 9, 1));
    expect([...granted(1), ...granted(2)]).toMatchObject([{ granted: false }, { granted: true }]);
  });

  test('a node does not campaign while its new term is not durable', () => {
    const harness = new Harness(3, { hungDiskMs: 1000 });
    inject(harness, 'n2', 'n1', requestVote(5));
    expect(sentBy(timeoutAt(harness, 'n1', 1100))).toEqual([]);
    harness.flush('n1');
    expect(sentBy(timeoutAt(harness, 'n1', 1100))).toMatchObject([{ type: 'preVote', term: 6 }]);
  });

  test('a node that may not campaign forgets its leader at the election timeout, and reports that once', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    for (let timeouts = 0; timeouts < 2; timeouts++) harness.wake('n2');
    expect(harness.state('n2')).toMatchObject({ role: 'follower', leader: null });
    expect(eventsOf(harness, 'n2', 'role')).toEqual(['heard a leader', 'no leader heard']);
  });

  test('a candidate whose disk hangs becomes a follower', () => {
    const harness = new Harness(3, { preVote: false });
    for (let timeouts = 0; timeouts < 2; timeouts++) harness.wake('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'follower', term: 2 });
  });

  test('a candidate that has stepped down requests no votes when its own vote becomes durable', () => {
    const harness = new Harness(3, { preVote: false });
    harness.wake('n1');
    inject(harness, 'n2', 'n1', append(2, 1, 1, []));
    expect(flushed(harness, 'n1').map(({ type }) => type)).toEqual(['appendEntriesResult']);
  });

  test('a vote is sent once, not after every later write', () => {
    const harness = new Harness();
    expect(exchange(harness, 'n2', 'n1', requestVote(2))).toMatchObject([{ type: 'vote' }]);
    expect(exchange(harness, 'n2', 'n1', append(2, 1, 1, [2])).map(({ type }) => type)).not.toContain('vote');
  });

  test('each vote is durable before it is sent, in a known term and for the same candidate again', () => {
    const harness = new Harness();
    exchange(harness, 'n3', 'n1', vote(2, false));
    for (const term of [2, 3]) {
      expect(inject(harness, 'n2', 'n1', requestVote(term))).toEqual([]);
      expect(flushed(harness, 'n1')).toMatchObject([{ type: 'vote', term, granted: true }]);
      expect(readDisk(harness.node('n1').records)).toMatchObject({ term, votedFor: 'n2' });
    }
  });

  test('a candidate asks the other voters, but neither itself nor learners', () => {
    const harness = new Harness(3, {}, []);
    harness.restart('n1', { bootstrap: { voters: members('n1 n2'), outgoing: null, learners: members('n3') } });
    harness.flush('n1');
    harness.wake('n1');
    expect(harness.mail.map(({ to }) => to)).toEqual(['n2']);
  });

  test('a node with a full disk does not campaign, and a node without a configuration does not vote', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [2]));
    harness.refuse('n2');
    expect(sentBy(timeoutAt(harness, 'n2', 1100))).toEqual([]);
    expect(inject(new Harness(2, {}, ['n1']), 'n1', 'n2', preVote(2))).toMatchObject([{ granted: false, term: 0 }]);
  });

  test('a follower obeys a TimeoutNow of the current round, but not of an earlier one', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', append(2, 2, 2, [], { round: 2 }));
    const roleAfter = (round: number) => {
      inject(harness, 'n1', 'n2', { type: 'timeoutNow', term: 2, incarnation: 1, round });
      return harness.state('n2').role;
    };
    expect([1, 2].map(roleAfter)).toEqual(['follower', 'candidate']);
  });

  test('a late pre-vote or vote does not count in another role', () => {
    const harness = following();
    inject(harness, 'n3', 'n2', preVoteResult(3, true));
    for (const from of ['n1', 'n3']) inject(harness, from, 'n2', vote(2, true));
    expect(harness.state('n2')).toMatchObject({ role: 'follower', votes: [] });
  });

  test('a candidate backs off only if it is granted a vote of an earlier election', () => {
    const harness = new Harness(5, { preVote: false });
    for (let elections = 0; elections < 2; elections++) {
      harness.wake('n1');
      harness.flush('n1');
    }
    const backoffAfter = (message: ReturnType<typeof vote>) => {
      inject(harness, 'n2', 'n1', message);
      return harness.state('n1').diskBackoffMs;
    };
    expect([vote(3, true), vote(2, false), vote(2, true)].map(backoffAfter)).toEqual([0, 0, 100]);
  });

  test('a repeated pre-vote or vote counts once', () => {
    const harness = new Harness(5);
    harness.wake('n1');
    const roleAfter = (message: Parameters<typeof inject>[3], ...senders: string[]) => {
      for (const from of senders) exchange(harness, from, 'n1', message);
      return harness.state('n1').role;
    };
    expect(roleAfter(preVoteResult(2, true), 'n2', 'n2')).toBe('preCandidate');
    expect(roleAfter(preVoteResult(2, true), 'n3')).toBe('candidate');
    expect(roleAfter(vote(2, true), 'n2', 'n2')).toBe('candidate');
    expect(roleAfter(vote(2, true), 'n3')).toBe('leader');
  });

  test('a follower protects its leader for the minimum election timeout, except from that leader itself', () => {
    const harness = following();
    const isGranted = (from: string) => inject(harness, from, 'n2', preVote(3))[0];
    harness.now += 99;
    expect([isGranted('n3'), isGranted('n1')]).toMatchObject([{ granted: false }, { granted: true }]);
    harness.now += 1;
    expect(isGranted('n3')).toMatchObject({ granted: true });
    expect(exchange(following(), 'n1', 'n2', requestVote(3))).toMatchObject([{ type: 'vote', granted: true }]);
  });

  test('only a single voter campaigns at once after a start', () => {
    expect([new Harness(1).deadline('n1'), new Harness(3).deadline('n1')]).toEqual([1000, 1100]);
  });

  test('a node votes at once after its first start, but waits after a restart', () => {
    const harness = new Harness();
    expect(inject(harness, 'n2', 'n1', preVote(2))).toMatchObject([{ granted: true }]);
    harness.restart('n1');
    expect(inject(harness, 'n2', 'n1', preVote(2))).toMatchObject([{ granted: false }]);
  });

  test('a node with an empty log that has seen a later term does not bootstrap', () => {
    const harness = new Harness(2, {}, ['n1']);
    exchange(harness, 'n1', 'n2', requestVote(5));
    harness.restart('n2', { bootstrap: { voters: members('n2'), outgoing: null, learners: [] } });
    expect([harness.state('n2').term, harness.state('n2').log.lastIndex]).toEqual([5, 0]);
  });

  test('a bootstrap that a crash interrupted after the term is completed even on a full disk', () => {
    const harness = new Harness();
    harness.boot('n1');
    harness.full.add('n1');
    harness.tear('n1', 2);
    harness.flush('n1');
    expect(harness.state('n1').durable.lastIndex).toBe(1);
  });
});

describe('a later term', () => {
  test('is reported as a role change only if it has a new leader, even if that is the same node', () => {
    const harness = following();
    exchange(harness, 'n1', 'n2', append(2, 2, 2, []));
    exchange(harness, 'n1', 'n2', append(3, 2, 2, []));
    for (const term of [4, 5]) exchange(harness, 'n3', 'n2', vote(term, false));
    expect(eventsOf(harness, 'n2', 'role')).toEqual(['heard a leader', 'heard a leader', 'higher term']);
  });

  test('from a TimeoutNow names no leader and starts no election', () => {
    const harness = following();
    inject(harness, 'n3', 'n2', { type: 'timeoutNow', term: 3, incarnation: 1, round: 1 });
    expect(harness.state('n2')).toMatchObject({ term: 3, leader: null, role: 'follower' });
  });

  test.each([
    ['a response', matched(9, 0), 2],
    ['a snapshot', snapshotAt(9, 5, 9), 9],
    ['entries', append(9, 2, 2, []), 9],
    ['a vote request for a transfer', requestVote(9, 99, 8, true), 9],
  ])('from a non-member deposes a leader only in a request: %s', (_what, message, term) => {
    const harness = leading();
    inject(harness, 'n9', 'n1', message);
    expect(harness.state('n1').term).toBe(term);
  });

  test('from a non-member: a leader rejects its pre-vote, and a follower adopts the term of its response', () => {
    const harness = leading();
    expect(inject(harness, 'n9', 'n1', preVote(9))).toMatchObject([{ granted: false }]);
    inject(harness, 'n9', 'n2', matched(9, 0));
    expect(harness.state('n2').term).toBe(9);
  });

  test('from an earlier incarnation of a member is ignored', () => {
    const harness = new Harness(3, {}, []);
    harness.restart('n1', { bootstrap: { voters: members('n1 n2/2 n3'), outgoing: null, learners: [] } });
    harness.now += 100;
    inject(harness, 'n2', 'n1', requestVote(9));
    expect(harness.state('n1').term).toBe(1);
  });

  test('is durable before the node reports that it does not need a snapshot', () => {
    const harness = following([2, 2], 3);
    expect(inject(harness, 'n3', 'n2', snapshotAt(3, 3, 2))).toEqual([]);
    harness.flush('n2');
    expect(inject(harness, 'n3', 'n2', snapshotAt(3, 3, 2))).toMatchObject([
      { type: 'installSnapshotResult', offset: null },
    ]);
  });

  test('is durable before the node reports an installed snapshot', () => {
    const harness = following();
    inject(harness, 'n1', 'n2', snapshotAt(2, 5, 2));
    inject(harness, 'n3', 'n2', append(3, 0, 0, []));
    expect(flushed(harness, 'n2', 1)).toEqual([]);
    expect(harness.applied('n2')).toEqual(['state']);
  });
});

test('a quorum of many voters is a majority', () => {
  for (const count of [4, 129, 201]) {
    const voters = members(Array.from({ length: count }, (_, i) => i + 1).join(' '));
    const configuration = { voters, outgoing: null, learners: [] };
    const median = Math.ceil(count / 2);
    expect(quorumIndex(configuration, Number)).toBe(median);
    expect([median, median + 1].map((least) => hasQuorum(configuration, (id) => +id >= least))).toEqual([true, false]);
  }
});

test('the quorum index is the median for every order of five voters’ indexes', () => {
  const configuration = { voters: members('0 1 2 3 4'), outgoing: null, learners: [] };
  for (let code = 0; code < 3 ** 5; code++) {
    const indexes = Array.from(code.toString(3).padStart(5, '0'), Number);
    expect(quorumIndex(configuration, (id) => indexes[+id]!)).toBe(indexes.toSorted()[2]);
  }
});

test('during joint consensus, outgoing voters vote and learners do not', () => {
  const configuration = { voters: members('n1'), outgoing: members('n2'), learners: members('n3') };
  expect(['n1', 'n2', 'n3'].map((id) => isVoter(configuration, id))).toEqual([true, true, false]);
});
