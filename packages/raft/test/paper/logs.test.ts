/** One test per rule of the paper about logs, commitment and retries. */
import { describe, expect, test } from 'vitest';
import { Harness, sentBy } from '../harness.ts';
import { append, entry, inject, matched, requestVote, termsOf } from '../message-builders.ts';

function led(count = 3, options: ConstructorParameters<typeof Harness>[1] = {}): Harness {
  const harness = new Harness(count, options);
  harness.elect('n1');
  return harness;
}

describe('log replication (Raft §5.3)', () => {
  test('a command is appended as a new entry, and sent to each of the others in parallel (§5.3)', () => {
    const harness = led(5);
    harness.propose('n1', 'x');
    expect(harness.state('n1').log.at(3)).toMatchObject({ index: 3, term: 2, kind: 'command' });
    expect(harness.mail.map(({ to, message }) => `${to} ${message.type}`)).toEqual(
      ['n2', 'n3', 'n4', 'n5'].map((id) => `${id} appendEntries`),
    );
    expect(harness.take('n1', 'n5').message).toMatchObject({
      prevLogIndex: 2,
      prevLogTerm: 2,
      entries: [{ index: 3 }],
    });
  });

  test('if messages are lost, the leader tries until all followers have all entries (§5.3)', () => {
    const harness = led();
    harness.propose('n1', 'a');
    for (let i = 0; i < 4; i++) {
      harness.drop();
      harness.step('n1', { type: 'receive', from: 'n2', message: matched(2, 2, harness.state('n1').round) });
      harness.wake('n1');
    }
    harness.settle();
    harness.heartbeat('n1');
    for (const id of harness.ids) expect(harness.applied(id), id).toEqual(['a']);
  });

  test.each([
    [3, 2],
    [4, 3],
    [5, 3],
    [7, 4],
  ])('with %i servers, an entry is committed once it is durable on %i (§5.3)', (count, needed) => {
    const harness = led(count);
    harness.propose('n1', 'x');
    harness.flush('n1');
    for (let copies = 1; copies < needed; copies++) {
      expect(harness.state('n1').commitIndex).toBe(2);
      inject(harness, `n${copies + 1}`, 'n1', matched(2, 3));
    }
    expect(harness.state('n1').commitIndex).toBe(3);
    expect(harness.applied('n1')).toEqual(['x']);
  });

  test('committing an entry commits all earlier entries, including earlier leaders’ entries (§5.3)', () => {
    const harness = led();
    harness.propose('n1', 'a', 'b');
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    harness.flush('n2');
    harness.drop();
    harness.restart('n1');
    harness.elect('n2', ['n2', 'n3']);
    expect(termsOf(harness, 'n2')).toEqual([1, 2, 2, 2, 3]);
    expect(harness.state('n2').commitIndex).toBe(5);
    expect(harness.applied('n2')).toEqual(['a', 'b']);
  });

  test('every AppendEntries carries the commit index, and entries are applied in log order (§5.3)', () => {
    const harness = led();
    harness.propose('n1', 'a', 'b', 'c');
    harness.settle();
    expect(harness.applied('n2')).toEqual([]);
    harness.wake('n1');
    expect(harness.take('n1', 'n3').message).toMatchObject({ entries: [], commitIndex: 5 });
    harness.settle();
    expect(harness.applied('n2')).toEqual(['a', 'b', 'c']);
  });

  test('a follower commits only up to the leader’s commit index and its own matching prefix (Figure 2, 5)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2], { commitIndex: 2 }));
    expect(harness.state('n1').commitIndex).toBe(2);
    // The log has four entries, of which only two are known to match the new leader's.
    inject(harness, 'n3', 'n1', append(3, 2, 2, [], { commitIndex: 4 }));
    expect(harness.state('n1').commitIndex).toBe(2);
  });

  test.each([
    [2, 1, true, 'the same entry'],
    [3, 2, false, 'another term there'],
    [9, 2, false, 'nothing there'],
    [0, 0, true, 'the start of the log, which always matches'],
  ] as const)(
    'after index %i of term %i, a log with terms 1 1 1 accepts entries: %s, because there is %s (§5.3)',
    (prev, term, fits, _) => {
      const harness = new Harness();
      inject(harness, 'n2', 'n1', append(2, 1, 1, [1, 1]));
      harness.flush('n1');
      const before = termsOf(harness, 'n1');
      const message = prev === 0 ? append(3, 0, 0, []) : append(3, prev, term, [3]);
      const answers = inject(harness, 'n3', 'n1', message);
      if (fits) expect(termsOf(harness, 'n1')).toEqual(prev === 0 ? before : [...before.slice(0, prev), 3]);
      else {
        expect(answers).toMatchObject([{ result: { matched: false, rejectedIndex: prev } }]);
        expect(termsOf(harness, 'n1')).toEqual(before);
      }
    },
  );

  test('only a conflicting entry and its successors are truncated (§5.3, Figure 2)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2, 2]));
    inject(harness, 'n3', 'n1', append(3, 1, 1, [2, 2]));
    expect(termsOf(harness, 'n1')).toEqual([1, 2, 2, 2, 2]);
    inject(harness, 'n3', 'n1', append(3, 1, 1, [2, 3]));
    expect(termsOf(harness, 'n1')).toEqual([1, 2, 3]);
  });

  test('a new leader sets nextIndex to just after its last entry (§5.3, Figure 2)', () => {
    const harness = new Harness(3, { preVote: false });
    harness.wake('n1');
    harness.flush('n1');
    inject(harness, 'n2', 'n1', append(1, 1, 1, []));
    inject(harness, 'n2', 'n1', { type: 'vote', term: 2, incarnation: 1, granted: true });
    for (const id of ['n2', 'n3'])
      expect(harness.state('n1').progress.get(id)).toMatchObject({ mode: 'probe', nextIndex: 2, matchIndex: 0 });
    expect(harness.take('n1', 'n3', 'appendEntries').message).toMatchObject({ prevLogIndex: 1, prevLogTerm: 1 });
  });

  test('after a rejection, the leader backs up and retries until the logs match (§5.3)', () => {
    const harness = led();
    for (const text of ['a', 'b', 'c']) {
      harness.propose('n1', text);
      harness.settle(['n1', 'n2']);
    }
    harness.wake('n1');
    harness.deliver(harness.take('n1', 'n3'));
    harness.deliver(harness.take('n3', 'n1'));
    expect(harness.take('n1', 'n3', 'appendEntries').message).toMatchObject({ prevLogIndex: 5 - 3 });
    harness.heartbeat('n1');
    harness.heartbeat('n1');
    expect(termsOf(harness, 'n3')).toEqual(termsOf(harness, 'n1'));
  });

  test('a leader never overwrites or deletes entries of its own log, it only appends (§5.3, Figure 3)', () => {
    const harness = led();
    harness.propose('n1', 'a');
    const before = termsOf(harness, 'n1');
    expect(() => inject(harness, 'n2', 'n1', append(2, 1, 1, [2]))).toThrow('n2 and n1 both lead term 2');
    expect(termsOf(harness, 'n1')).toEqual(before);
  });
});

describe('commitment (Raft §5.4.2)', () => {
  test('entries from earlier terms are committed only by an entry of the current term (§5.4.2)', () => {
    const harness = new Harness();
    harness.startWith(
      'n1',
      { type: 'hardState', term: 2, votedFor: null },
      { type: 'entries', entries: [entry(2, 2), entry(3, 2)] },
    );
    harness.now += 1000;
    for (let i = 0; i < 3 && harness.state('n1').role !== 'leader'; i++) {
      harness.wake('n1');
      for (let left = 30; left > 0 && harness.state('n1').role !== 'leader'; left--) {
        const envelope = harness.mail.shift();
        if (envelope === undefined) for (const id of harness.ids) harness.flush(id);
        else harness.deliver(envelope);
      }
    }
    harness.drop();
    harness.flush('n1');
    expect(termsOf(harness, 'n1')).toEqual([1, 2, 2, 3]);
    for (const id of ['n2', 'n3']) inject(harness, id, 'n1', matched(3, 3));
    expect(harness.state('n1').commitIndex).toBe(0); // on three of three
    inject(harness, 'n2', 'n1', matched(3, 4));
    expect(harness.state('n1').commitIndex).toBe(4);
  });
});

describe('crashes (Raft §5.5)', () => {
  test('a repeated request gets the same response and has no further effect (§5.5)', () => {
    const harness = new Harness();
    const message = append(2, 1, 1, [2, 2], { commitIndex: 3 });
    inject(harness, 'n2', 'n1', message);
    harness.flush('n1');
    const first = harness.take('n1', 'n2').message;
    expect(inject(harness, 'n2', 'n1', message)).toEqual([first]);
    expect(harness.node('n1').writing).toEqual([]);
    expect(harness.applied('n1')).toEqual(['2.2', '3.2']);
    inject(harness, 'n3', 'n1', requestVote(9, 99, 8, true));
    harness.flush('n1');
    const granted = harness.take('n1', 'n3', 'vote').message;
    expect(inject(harness, 'n3', 'n1', requestVote(9, 99, 8, true))).toEqual([granted]);
  });

  test('a restarted server recovers its term, vote and log (Figure 2: persistent state)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(4, 1, 1, [3, 4]));
    inject(harness, 'n3', 'n1', requestVote(5, 99, 4, true));
    harness.flush('n1');
    harness.restart('n1');
    expect(harness.state('n1')).toMatchObject({ term: 5, votedFor: 'n3', role: 'follower', commitIndex: 0 });
    expect(termsOf(harness, 'n1')).toEqual([1, 3, 4]);
  });

  test('state is on stable storage before the response is sent (Figure 2: updated before responding)', () => {
    const harness = new Harness();
    for (const message of [append(4, 1, 1, [3, 4]), requestVote(5, 99, 4, true)]) {
      const outputs = harness.step('n1', { type: 'receive', from: 'n2', message });
      expect(sentBy(outputs), message.type).toEqual([]);
      expect(harness.node('n1').writing).toHaveLength(1);
      harness.flush('n1');
      expect(harness.take('n1', 'n2').message.term).toBe(message.term);
    }
  });
});

describe('configurations (Raft §6)', () => {
  test('a server uses the latest configuration in its log, committed or not, and rolls it back on truncation (§6)', () => {
    const harness = new Harness(3, { bootstrap: null });
    const first = new Harness(3).state('n1').log.at(1);
    expect(harness.state('n1').configuration.voters).toEqual([]);
    inject(harness, 'n2', 'n1', { ...append(2, 0, 0, []), entries: [first] });
    expect(harness.state('n1').configuration.voters.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
    expect(harness.state('n1').commitIndex).toBe(0);
    const four = new Harness(4).state('n1').log.at(1);
    inject(harness, 'n2', 'n1', { ...append(2, 1, 1, []), entries: [{ ...four, index: 2, term: 2 }] });
    expect(harness.state('n1').configuration.voters).toHaveLength(4);
    inject(harness, 'n3', 'n1', append(3, 1, 1, [3]));
    expect(harness.state('n1').configuration.voters).toHaveLength(3);
  });
});
