/** Writes that are not durable yet, or only partly. */
import { describe, expect, test } from 'vitest';
import { type RaftCore, raft } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { append, inject, requestVote, termsOf } from '../message-builders.ts';

const votesFor = (harness: Harness): string[] =>
  harness.mail.flatMap(({ to, message }) => (message.type === 'vote' && message.granted ? [to] : []));

describe('a vote', () => {
  test('R3: a vote that a crash loses was never sent', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', requestVote(5));
    harness.restart('n1'); // The in-flight write is lost.
    harness.now += 1000;
    inject(harness, 'n3', 'n1', requestVote(5));
    harness.flush('n1');
    expect(votesFor(harness)).toEqual(['n3']);
  });

  test('R3: a candidate that crashes before its own vote is durable has requested no votes', () => {
    const harness = new Harness(3, { preVote: false });
    harness.wake('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'candidate', term: 2 });
    harness.restart('n1');
    harness.now += 1000;
    inject(harness, 'n2', 'n1', requestVote(2));
    harness.flush('n1');
    // Otherwise it could be elected in term 2 and also vote for n2 in that term.
    expect(harness.mail.map(({ to, message }) => `${message.type} to ${to}`)).toEqual(['vote to n2']);
  });

  test('R3: a vote in an already stored term is also persisted', () => {
    const harness = new Harness();
    inject(harness, 'n3', 'n1', append(5, 1, 1, []));
    harness.flush('n1');
    harness.now += 1000;
    inject(harness, 'n2', 'n1', requestVote(5));
    expect(harness.state('n1').votedFor).toBe('n2');
    harness.flush('n1');
    harness.restart('n1');
    expect(harness.state('n1')).toMatchObject({ term: 5, votedFor: 'n2' });
  });

  test('R4: of two requests that arrive during a write, the first gets the vote', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', requestVote(5));
    inject(harness, 'n3', 'n1', requestVote(5));
    expect(harness.state('n1').votedFor).toBe('n2');
    while (harness.node('n1').writing.length > 0) harness.flush('n1', 1);
    expect(votesFor(harness)).toEqual(['n2']);
  });
});

describe('a write', () => {
  test('R18, R19: a node recovers from any prefix of a torn write', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2]));
    inject(harness, 'n3', 'n1', append(4, 2, 2, [3, 4]));
    const protocol = raft({ cluster: 'test' });
    const { records, writing } = harness.node('n1');
    const bytes = protocol.encodeRecords(writing.flatMap(({ writes }) => writes));
    expect(bytes.length).toBeGreaterThanOrEqual(5); // Terms, entries, a truncation, entries.
    const voters = harness.ids.map((id) => ({ id, incarnation: 1, address: '' }));
    const seen: string[] = [];
    for (let kept = 0; kept <= bytes.length; kept++) {
      const { core } = protocol.recover(
        { bootstrap: { voters, outgoing: null, learners: [] } },
        { id: 'n1', boot: 2, appliedIndex: 0, nextPosition: 99, snapshots: [], damage: null },
        [...records, ...bytes.slice(0, kept).map((each, i) => ({ position: 50 + i, bytes: each }))],
        harness.now,
      );
      const { term, log, configuration } = (core as RaftCore).state;
      expect(configuration.voters).toHaveLength(3);
      expect(term, 'no entry has a later term than the node').toBeGreaterThanOrEqual(log.lastTerm);
      seen.push(
        `${term}: ${log
          .slice(1, log.lastIndex)
          .map((entry) => entry.term)
          .join(' ')}`,
      );
    }
    expect(seen).toEqual(['1: 1', '2: 1', '2: 1 2 2 2', '4: 1 2 2 2', '4: 1 2', '4: 1 2 3 4']);
  });

  test('R20: a leader’s own copy counts once its disk has it', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    harness.propose('n1', 'x');
    const { lastIndex } = harness.state('n1').log;
    for (const id of ['n2', 'n3']) {
      harness.deliver(harness.take('n1', id, 'appendEntries'));
      harness.flush(id);
      harness.deliver(harness.take(id, 'n1', 'appendEntriesResult'));
    }
    // Two of five have it on disk.
    expect(harness.state('n1').commitIndex).toBe(lastIndex - 1);
    harness.flush('n1');
    expect(harness.state('n1').commitIndex).toBe(lastIndex);
  });

  test('R20, R21: entries that commit before they are locally durable are applied later, once each', () => {
    const harness = new Harness();
    harness.elect('n1');
    for (const text of ['a', 'b', 'c']) harness.propose('n1', text);
    while (harness.mail.some(({ to }) => to === 'n2')) harness.deliver(harness.take('n1', 'n2'));
    harness.flush('n2');
    while (harness.mail.some(({ from }) => from === 'n2')) harness.deliver(harness.take('n2', 'n1'));
    while (harness.mail.some(({ to }) => to === 'n3')) harness.deliver(harness.take('n1', 'n3'));
    harness.flush('n3');
    while (harness.mail.some(({ from }) => from === 'n3')) harness.deliver(harness.take('n3', 'n1'));
    expect(harness.state('n1').commitIndex).toBe(harness.state('n1').log.lastIndex);
    const seen = [harness.applied('n1').join('')];
    for (let i = 0; i < 3; i++) {
      harness.flush('n1', 1);
      seen.push(harness.applied('n1').join(''));
    }
    expect(seen).toEqual(['', 'a', 'ab', 'abc']);
  });
});

test('R28: replication resumes when a follower’s full or slow disk recovers', () => {
  const harness = new Harness(3, { windowBytes: 200 });
  harness.elect('n1');
  const deliverAll = () => {
    for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift()) {
      harness.deliver(envelope);
      for (const id of ['n1', 'n3']) harness.flush(id);
    }
  };
  for (let i = 0; i < 20; i++) {
    harness.propose('n1', 'abcdefgh');
    harness.flush('n1');
    deliverAll();
  }
  const last = harness.state('n1').log.lastIndex;
  expect(harness.state('n1').commitIndex).toBe(last); // n3 keeps up, and n2 is one window behind.
  expect(harness.state('n2').log.lastIndex).toBeLessThan(last);
  // The full disk rejects everything. The next retry finds free space.
  harness.refuse('n2');
  harness.flush('n2');
  harness.wake('n2');
  // No heartbeat is needed: the acknowledgement after the write resumes replication.
  harness.settle();
  expect(harness.state('n2').durable.lastIndex).toBe(last);
  expect(termsOf(harness, 'n2')).toEqual(termsOf(harness, 'n1'));
});
