import { describe, expect, test } from 'vitest';
import * as f from '../src/schema.ts';

type Message = { readonly version?: number } & (
  | { readonly type: 'ping'; readonly term: number; readonly lastTerm: number }
  | { readonly type: 'pong'; readonly peers: readonly Peer[] }
  | { readonly type: 'leave' }
);

interface Peer {
  readonly id: string;
  readonly load: number;
  readonly zone?: string;
}

const PEER = f.struct<Peer>({ id: f.string(8), load: f.since(2, f.varint, 0), zone: f.since(2, f.string(8)) });

const MESSAGES = f.kinds<Message>('message', {
  ping: { kind: 1, fields: { term: f.positive, lastTerm: f.upTo(({ term }) => term) } },
  pong: {
    kind: 2,
    fields: { peers: f.ascending(f.list(PEER, { maxCount: 2, minItemBytes: 1 }), ({ id }) => id, 'sorted IDs') },
  },
  leave: { kind: 3, since: 2, fields: {} },
});

const encode = (message: Message, highest = 2): number[] => [...f.encodeVersioned(MESSAGES, highest, message)];
const decode = (bytes: readonly number[], highest = 2): Message =>
  f.decodeVersioned(MESSAGES, highest, Uint8Array.from(bytes));

test('fields are encoded in the order of the table', () => {
  expect(encode({ lastTerm: 4, term: 5, type: 'ping' })).toEqual([1, 1, 5, 4]);
  expect(decode([1, 1, 5, 4])).toStrictEqual({ type: 'ping', term: 5, lastTerm: 4 });
});

test.each([
  [[0, 1, 5, 4], 'version at byte 0: expected 1..2, found 0'],
  [[3, 1, 5, 4], 'version at byte 0: expected 1..2, found 3'],
  [[2, 0], 'kind at byte 1: expected a message kind in 1..3, found 0'],
  [[1, 1, 0, 0], 'term at byte 2: expected 1..2^53-1, found 0'],
  [[1, 1, 5, 6], 'lastTerm at byte 3: expected at most 5, found 6'],
  [[1, 1, 5, 4, 0], 'end at byte 4: expected no more bytes, found 1'],
  [[1, 2, 1, 9], 'peers[0].id at byte 3: expected at most 8 bytes, found 9'],
  [[1, 2, 2, 1, 97, 1, 97], 'peers at byte 5: expected sorted IDs, found a'],
])('%j is rejected with the path of the field', (bytes, message) => {
  expect(() => decode(bytes)).toThrow(message);
});

describe('format versions', () => {
  const pong: Message = { type: 'pong', peers: [{ id: 'a', load: 7, zone: 'b' }] };

  test('a later version has the later fields', () => {
    expect(encode({ ...pong, version: 2 })).toEqual([2, 2, 1, 1, 97, 7, 1, 98]);
    expect(decode([2, 2, 1, 1, 97, 7, 1, 98])).toStrictEqual({ ...pong, version: 2 });
  });

  test('an earlier version omits them, and decodes them as absent', () => {
    expect(encode(pong)).toEqual([1, 2, 1, 1, 97]);
    expect(encode({ ...pong, version: 2 }, 1)).toEqual([1, 2, 1, 1, 97]);
    expect(decode([1, 2, 1, 1, 97])).toStrictEqual({ type: 'pong', peers: [{ id: 'a', load: 0 }] });
  });

  test('a later kind can be neither encoded nor decoded in an earlier version', () => {
    expect(decode(encode({ type: 'leave', version: 2 }))).toEqual({ type: 'leave', version: 2 });
    expect(() => encode({ type: 'leave' })).toThrow('format version 1 has no message of type leave');
    expect(() => decode([1, 3])).toThrow('expected a message kind in 1..2, found 3');
  });
});

test('an integer option is rejected with its name and range', () => {
  expect(f.checkInteger('n', 5, 1, 5)).toBe(5);
  expect(() => f.checkInteger('n', 6, 1, 5)).toThrow('n must be 1..5, got 6');
  expect(() => f.checkInteger('n', 1.5, 1)).toThrow('n must be an integer from 1, got 1.5');
  expect(() => f.checkInteger('n', '1' as never, 1)).toThrow(TypeError);
});
