import { describe, expect, test } from 'vitest';
import { Harness } from './harness.ts';
import { append, entry, inject, matched, wholeSnapshot } from './message-builders.ts';

const CONTRADICTED = /The leader n\d lacks entry \d, which n1 has committed/;

/** n1 has committed the entries up to 5 in term 2. */
function committed(): Harness {
  const harness = new Harness(3, { keepBytes: 0 });
  inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2, 2], { commitIndex: 5 }));
  harness.flush('n1');
  return harness;
}

function compacted(): Harness {
  const harness = committed();
  harness.step('n1', { type: 'takeSnapshot' });
  harness.flush('n1');
  expect(harness.state('n1').log.baseIndex).toBe(5);
  return harness;
}

describe('a follower that has compacted its committed entries', () => {
  test.each([
    ['a heartbeat', append(3, 3, 3, [])],
    ['a new entry', append(3, 2, 2, [3])],
  ])('stops if %s shows a later term among them', (_, message) => {
    expect(() => inject(compacted(), 'n3', 'n1', message)).toThrow(CONTRADICTED);
  });

  test('stops if a snapshot ends with a later term among them', () => {
    const harness = compacted();
    const message = wholeSnapshot(3, { ...harness.state('n1').snapshot!, term: 3 }, new Uint8Array(0));
    expect(() => inject(harness, 'n3', 'n1', message)).toThrow(CONTRADICTED);
  });

  test('stops if a later leader returns a read index among them', () => {
    const harness = compacted();
    inject(harness, 'n3', 'n1', append(3, 2, 2, []));
    harness.read('n1');
    const result = {
      type: 'readIndexResult',
      term: 3,
      incarnation: 1,
      asker: 1,
      boot: 1,
      number: 1,
      index: 5,
    } as const;
    expect(() => inject(harness, 'n3', 'n1', result)).toThrow(CONTRADICTED);
  });

  test('follows a later leader that resends them with a lower commit index', () => {
    const harness = compacted();
    inject(harness, 'n3', 'n1', append(3, 1, 1, [2, 2, 2, 2, 3]));
    expect(harness.state('n1').log.termAt(6)).toBe(3);
  });
});

test.each(['5.x', '5.2 and more'])(
  'a follower stops if a reused term has the command "%s" at a committed index',
  (text) => {
    const entries = [{ ...entry(5, 2), bytes: new TextEncoder().encode(text) }];
    expect(() => inject(committed(), 'n2', 'n1', append(2, 4, 2, [], { entries }))).toThrow(CONTRADICTED);
  },
);

test("a follower stops for a leader with its cluster's UID, but not for one without a UID", () => {
  const harness = new Harness(3, { keepBytes: 0, initialClusterUid: 7 });
  harness.elect('n2');
  harness.propose('n2', 'a', 'b');
  harness.settle();
  harness.heartbeat('n2');
  harness.step('n1', { type: 'takeSnapshot' });
  harness.flush('n1');
  const round = harness.state('n1').receivedRound;

  expect(() => inject(harness, 'n3', 'n1', append(5, 3, 5, []))).not.toThrow();
  expect(() => inject(harness, 'n3', 'n1', append(6, 3, 6, [], { round }))).toThrow(CONTRADICTED);
});

test('a leader that is acknowledged beyond its log names its last entry in the next heartbeat', () => {
  const harness = new Harness();
  harness.elect('n1', ['n1', 'n2']);
  const { term, log } = harness.state('n1');

  expect(inject(harness, 'n3', 'n1', matched(term, 9))).toEqual([]);
  harness.wake('n1');
  expect(harness.take('n1', 'n3').message).toMatchObject({ prevLogIndex: log.lastIndex, prevLogTerm: term });
});

describe('a leader whose probe had only its first entry, and that has two more,', () => {
  /** Returns the entries of each message that the acknowledgement causes, by their distance from the first entry. */
  function sentAfter(distance: number): number[][] {
    const harness = new Harness();
    harness.elect('n1', ['n1', 'n2']);
    harness.propose('n1', 'a', 'b');
    const { term, termStartIndex } = harness.state('n1');

    const sent = inject(harness, 'n3', 'n1', matched(term, termStartIndex + distance));
    return sent.map(({ entries }) => entries.map(({ index }) => index - termStartIndex));
  }

  test.each([
    [0, [[1, 2]]],
    [1, [[1], [2]]],
    [2, [[1, 2]]],
    [9, [[1, 2]]],
  ])('sends each of them once if the follower acknowledges %i more', (distance, messages) => {
    expect(sentAfter(distance)).toEqual(messages);
  });
});

test.each([
  ['at once if no leader can lie between the terms', 3, ['2.2']],
  ['only once the term is durable if a deposed leader may lack it', 4, []],
])('a follower applies an entry that a later leader commits %s', (_, term, appliedAtOnce) => {
  const harness = new Harness();
  inject(harness, 'n2', 'n1', append(2, 1, 1, [2]));
  harness.flush('n1');

  inject(harness, 'n2', 'n1', append(term, 2, 2, [], { commitIndex: 3 }));
  expect(harness.applied('n1')).toEqual(appliedAtOnce);
  harness.flush('n1');
  expect(harness.applied('n1')).toEqual(['2.2']);
});
