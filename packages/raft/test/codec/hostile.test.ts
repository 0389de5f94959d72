/** Invalid input must have no effect. The codec rejects it with an error that names the field. */
import { ByteWriter, isDecodeError, writeU8, writeVarint } from '@dsys/codec';
import {
  type AppendEntries,
  type Configuration,
  decodeConfiguration,
  decodeMessage,
  decodeRecord,
  encodeConfiguration,
  encodeMessage,
  encodeRecords,
  type LogEntry,
  type RaftMessage,
} from '@dsys/raft';
import { describe, expect, test } from 'vitest';
import { frameHead } from '../../src/codec/frame-head.ts';
import { entry, GROUP, JOINT, MESSAGES, member, RECORDS, SNAPSHOT, THREE } from '../samples.ts';

const APPEND = MESSAGES['appendEntries'] as AppendEntries;

/** Returns the message of the DecodeError. Any other result fails the test. */
function refused(decode: () => unknown): string {
  try {
    decode();
  } catch (error) {
    if (!isDecodeError(error)) throw error;
    return error.message;
  }
  return 'taken';
}

/** Builds a frame for this group with these numbers after the header. */
function frame(kind: number, ...numbers: readonly number[]): Uint8Array {
  const writer = new ByteWriter();
  for (const byte of frameHead(GROUP)) writeU8(writer, byte);
  writeU8(writer, kind);
  for (const number of numbers) writeVarint(writer, number);
  return writer.finish();
}

const message = (bytes: Uint8Array): string => refused(() => decodeMessage(GROUP, bytes));
const without = (error: string): string => error.replace(/ at byte \d+/, '');

describe('a malformed or foreign frame', () => {
  const good = encodeMessage(GROUP, APPEND).slice();
  for (const [what, bytes, why] of [
    ['of another group', encodeMessage({ ...GROUP, group: 8 }, APPEND), 'group at byte 8: expected 7, found 8'],
    [
      'of the group that is the default',
      encodeMessage({ cluster: 'orders' }, APPEND),
      'group at byte 8: expected 7, found 0',
    ],
    [
      'of another cluster',
      encodeMessage({ ...GROUP, cluster: 'others' }, APPEND),
      'cluster at byte 1: expected orders, found others',
    ],
    [
      'of a cluster whose name has the same prefix',
      encodeMessage({ ...GROUP, cluster: 'orders2' }, APPEND),
      'cluster at byte 1: expected orders, found orders2',
    ],
    ['of a later version', new Uint8Array([2, ...good.slice(1)]), 'version at byte 0: expected 1, found 2'],
    ['of version 0', new Uint8Array([0, ...good.slice(1)]), 'version at byte 0: expected 1, found 0'],
    ['that is empty', new Uint8Array(), 'version at byte 0: expected 1 byte, found 0'],
    ['with a truncated header', good.slice(0, 4), 'cluster at byte 1: expected 6 bytes, found 2'],
    ['of an unknown kind', frame(14, 1, 1), 'kind at byte 9: expected a message kind in 1..13, found 14'],
    ['of kind 0', frame(0, 1, 1), 'kind at byte 9: expected a message kind in 1..13, found 0'],
    ['with incarnation 0', frame(1, 5, 0, 1, 1), 'incarnation at byte 11: expected 1..2^53-1, found 0'],
    ['with trailing bytes', new Uint8Array([...good, 0]), 'end at byte'],
  ] as const)
    test(what, () => expect(message(bytes)).toContain(why));
});

describe('out-of-range numbers', () => {
  const past = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x1f]; // 2^54 − 1, which is not a safe integer.
  test('a term past 2^53', () => {
    expect(without(message(new Uint8Array([...frame(4), ...past, 1, 1])))).toBe(
      'term: expected at most 9007199254740991, found 18014398509481984',
    );
  });
  test('an index past 2^53', () => {
    expect(without(message(new Uint8Array([...frame(5, 6, 1), ...past, 0, 0, 0, 0])))).toContain(
      'prevLogIndex: expected at most',
    );
  });
  test('entries that reach past 2^53, though each number fits', () => {
    const bytes = frame(5, 6, 1, Number.MAX_SAFE_INTEGER, 5, 0, 0, 1, 1, 0, 0, 0);
    expect(without(message(bytes))).toBe('entries: expected indices up to 2^53-1, found 1 after 9007199254740991');
  });
  test('terms that add up to more than the leader’s', () => {
    expect(without(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 1, 2, 0, 0)))).toBe(
      'entries.term: expected at most 1, found 2',
    );
  });
  test('times that add up past 2^53', () => {
    const bytes = frame(5, 6, 1, 3, 5, 0, 0, 2, 1, 0, Number.MAX_SAFE_INTEGER, 0, 1, 0, 1, 0);
    expect(without(message(bytes))).toBe('entries.timeMs: expected at most 0, found 1');
  });
  test('a candidate whose last entry is of a later term than its own', () => {
    expect(without(message(frame(3, 6, 1, 9, 7, 0)))).toBe('lastTerm: expected at most 6, found 7');
  });
});

describe('an impossible conflict hint', () => {
  test('above the rejected index', () => {
    expect(without(message(frame(6, 6, 1, 0, 0, 1, 0, 9, 3, 10)))).toBe('conflictIndex: expected at most 9, found 10');
  });
  test('with only one of term and index being 0', () => {
    expect(without(message(frame(6, 6, 1, 0, 0, 1, 0, 9, 3, 0)))).toBe(
      'conflictIndex: expected 0 if and only if conflictTerm is 0, found 0',
    );
    expect(without(message(frame(6, 6, 1, 0, 0, 1, 0, 9, 0, 4)))).toBe(
      'conflictIndex: expected 0 if and only if conflictTerm is 0, found 4',
    );
  });
});

describe('invalid lists', () => {
  test('an entry count that exceeds the frame is rejected before allocating', () => {
    expect(without(message(frame(5, 6, 1, 3, 5, 0, 0, 65_536)))).toBe('entries: expected 262144 bytes, found 0');
  });
  test('more entries than a message may have', () => {
    expect(without(message(frame(5, 6, 1, 3, 5, 0, 0, 65_537)))).toBe(
      'entries: expected at most 65536 items, found 65537',
    );
  });
  test('an entry longer than any may be', () => {
    expect(without(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 1, 0, 0, 2 ** 24 + 1)))).toBe(
      'entries.bytes: expected at most 16777216, found 16777217',
    );
  });
  test('an entry of unknown kind', () => {
    expect(without(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 5, 0, 0, 0)))).toBe('entries.kind: expected 1..4, found 5');
  });
  test('a no-op with a payload', () => {
    expect(without(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 2, 0, 0, 1, 9)))).toBe(
      'entries.bytes: expected an empty payload in a no-op entry, found 1',
    );
  });
  test('an invalid configuration', () => {
    expect(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 3, 0, 0, 1, 9))).toContain('expected a configuration');
  });
  test('a version that writes more than it reads, or has trailing bytes', () => {
    expect(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 4, 0, 0, 2, 2, 1))).toContain(
      'readable at byte 1: expected at least 2',
    );
    expect(message(frame(5, 6, 1, 3, 5, 0, 0, 1, 4, 0, 0, 3, 1, 1, 1))).toContain('expected a version');
  });
  test('an announced version of 0', () => {
    expect(without(message(frame(6, 6, 1, 0, 0, 0, 1, 1)))).toBe('speaks: expected 1..255, found 0');
  });
  test('an entry of term 0', () => {
    expect(without(message(frame(5, 6, 1, 0, 0, 0, 0, 1, 1, 0, 0, 0)))).toBe(
      'entries.term: expected a term of at least 1, found 0',
    );
  });
  test('a previous entry with only one of index and term being 0', () => {
    expect(without(message(frame(5, 6, 1, 0, 5, 0, 0, 0)))).toContain(
      'prevLogTerm: expected 0 if and only if prevLogIndex is 0',
    );
    expect(without(message(frame(5, 6, 1, 3, 0, 0, 0, 0)))).toContain(
      'prevLogTerm: expected 0 if and only if prevLogIndex is 0',
    );
  });
  test('a record of no entries', () => {
    expect(refused(() => decodeRecord(Uint8Array.of(1, 4, 6, 0)))).toContain(
      'entries at byte 3: expected at least one',
    );
  });
});

describe('an invalid configuration', () => {
  const configuration = (change: Partial<Configuration>): string =>
    refused(() => decodeConfiguration(encodeConfiguration({ ...JOINT, ...change })));

  for (const [what, change, why] of [
    ['no voters', { voters: [] }, 'voters at byte'],
    ['voters out of order', { voters: [member('n2'), member('n1')] }, 'sorted by id'],
    ['a voter twice', { voters: [member('n1'), member('n1', 2)] }, 'sorted by id, without duplicates'],
    ['an empty outgoing list', { outgoing: [] }, 'outgoing at byte'],
    ['learners out of order', { learners: [member('n9'), member('n8')] }, 'learners at byte'],
    ['a learner that votes', { learners: [member('n4')] }, 'expected disjoint from the voters, found n4'],
    ['a member with an empty id', { voters: [member('')] }, 'voters[0].id at byte'],
    ['incarnation 0', { voters: [member('n1', 0)] }, 'voters[0].incarnation at byte'],
    [
      'too many members',
      { voters: Array.from({ length: 1025 }, (_, i) => member(`n${1000 + i}`)) },
      'at most 1024 items',
    ],
  ] as const)
    test(what, () => expect(configuration(change)).toContain(why));

  test('as the configuration of a snapshot', () => {
    const snapshot = { ...SNAPSHOT, configuration: { ...THREE, learners: [member('n1')] } };
    expect(refused(() => decodeRecord(encodeRecords([{ type: 'snapshot', snapshot }])[0]!))).toContain(
      'snapshot.configuration.learners at byte',
    );
  });
});

describe('a chunk that does not fit its snapshot', () => {
  const chunk = (change: object): string =>
    message(encodeMessage(GROUP, { ...MESSAGES['installSnapshot']!, ...change } as RaftMessage));
  for (const [what, change, why] of [
    ['it starts after the end', { offset: 1001, bytes: new Uint8Array() }, 'offset at byte'],
    ['it reaches past the end', { offset: 991 }, 'bytes at byte'],
    ['it is wrongly marked as the last (R38)', { offset: 980 }, 'isLast at byte'],
    [
      'its snapshot is of a later term than its leader',
      { snapshot: { ...SNAPSHOT, term: 7 } },
      'snapshot.term at byte',
    ],
    ['its name could be a path', { snapshot: { ...SNAPSHOT, name: '../vote' } }, 'snapshot.name at byte'],
    [
      'its configuration index is after the snapshot',
      { snapshot: { ...SNAPSHOT, configurationIndex: 301 } },
      'snapshot.configurationIndex at byte',
    ],
  ] as const)
    test(what, () => expect(chunk(change)).toContain(why));
});

describe('the encoder rejects values that the decoder would reject', () => {
  const append = (change: Partial<AppendEntries>) => () => encodeMessage(GROUP, { ...APPEND, ...change });
  const after = (...entries: readonly LogEntry[]) => append({ prevLogIndex: 6, prevLogTerm: 5, entries });

  for (const [what, encode] of [
    ['entries with a gap', after(entry(7, 5), entry(9, 5))],
    ['entries that do not follow prevLogIndex', after(entry(8, 5))],
    ['decreasing terms', after(entry(7, 6), entry(8, 5))],
    ['decreasing times', after({ ...entry(7, 5), timeMs: 5 }, { ...entry(8, 5), timeMs: 4 })],
    ['an entry of an earlier term than the one before the list', after(entry(7, 4))],
    ['a command that is too large', after(entry(7, 5, new Uint8Array(2 ** 24 + 1)))],
    ['an index past 2^53', append({ commitIndex: 2 ** 53 })],
    ['a negative term', append({ term: -1 })],
    ['a record of no entries', () => encodeRecords([{ type: 'entries', entries: [] }])],
    ['an id that is too long', () => encodeRecords([{ type: 'hardState', term: 1, votedFor: 'x'.repeat(256) }])],
    ['a lone surrogate', () => encodeRecords([{ type: 'hardState', term: 1, votedFor: '\ud800' }])],
  ] as const)
    test(what, () => {
      expect(encode).toThrow();
      // The shared writer is still usable.
      expect(decodeMessage(GROUP, encodeMessage(GROUP, APPEND))).toEqual(APPEND);
      expect(encodeRecords(Object.values(RECORDS)).map(decodeRecord)).toEqual(Object.values(RECORDS));
    });
});
