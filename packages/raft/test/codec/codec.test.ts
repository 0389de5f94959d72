import { isDecodeError } from '@dsys/codec';
import { codecLaws } from '@dsys/codec/testing';
import {
  decodeConfiguration,
  decodeMessage,
  decodeRecord,
  encodeConfiguration,
  encodeMessage,
  encodeRecords,
  type LogEntry,
  type RaftMessage,
  type RaftRecord,
} from '@dsys/raft';
import { describeFormat } from '@dsys/scenario-kit/formats';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { configurations, logs, messages, records } from '../arbitraries.ts';
import { entry, GROUP, JOINT, MESSAGES, RECORDS, THREE } from '../samples.ts';
import frozen from './frozen-v1.json' with { type: 'json' };

const encodeRecord = (record: RaftRecord): Uint8Array => {
  const encoded = encodeRecords([record]);
  expect(encoded).toHaveLength(1);
  return encoded[0]!;
};

const encode = (message: RaftMessage): Uint8Array => encodeMessage(GROUP, message);

describeFormat('messages', {
  encode: encode,
  decode: (bytes) => decodeMessage(GROUP, bytes),
  samples: MESSAGES,
  frozen: frozen.messages,
  typeCount: 13,
  runs: 300,
});

describeFormat('records', {
  encode: encodeRecord,
  decode: decodeRecord,
  samples: RECORDS,
  frozen: frozen.records,
  typeCount: 6,
  runs: 300,
});

describe('message codec properties', () => {
  test('random messages round-trip', async () => {
    await fc.assert(
      fc.property(messages, (message) => {
        expect(decodeMessage(GROUP, encode(message))).toEqual(message);
      }),
      { numRuns: 300 },
    );
  });
});

describe('record codec properties', () => {
  test('random records round-trip in order', async () => {
    await fc.assert(
      fc.property(fc.array(records, { maxLength: 4 }), (list) => {
        expect(encodeRecords(list).map(decodeRecord)).toEqual(list);
      }),
      { numRuns: 300 },
    );
  });

  test('a large batch of entries is split into several records', () => {
    const entries = Array.from({ length: 40 }, (_, i) => entry(5 + i, 2, new Uint8Array(50_000).fill(i)));
    const encoded = encodeRecords([{ type: 'entries', entries }]);
    expect(encoded.length).toBeGreaterThan(5);
    for (const bytes of encoded) expect(bytes.length).toBeLessThan(350_000);
    const back = encoded.map(decodeRecord).flatMap((record) => (record.type === 'entries' ? record.entries : []));
    const shown = (list: readonly LogEntry[]) =>
      list.map((e) => [e.index, e.term, e.timeMs, e.bytes.length, e.bytes.at(-1)]);
    expect(shown(back)).toEqual(shown(entries));
  });

  test('a log of any length can be encoded', () => {
    const entries = Array.from({ length: 70_000 }, (_, i) => entry(1 + i, 1, new Uint8Array()));
    const counts = encodeRecords([{ type: 'entries', entries }]).map((bytes) => {
      const record = decodeRecord(bytes);
      return record.type === 'entries' ? record.entries.length : 0;
    });
    expect(counts.reduce((a, b) => a + b)).toBe(70_000);
  });
});

describe('configuration codec properties', () => {
  for (const law of codecLaws(
    { encode: encodeConfiguration, decode: decodeConfiguration, samples: [THREE, JOINT] },
    { runs: 300 },
  ))
    test(law.name, law.check);

  test('random configurations round-trip', async () => {
    await fc.assert(
      fc.property(configurations, (configuration) => {
        expect(decodeConfiguration(encodeConfiguration(configuration))).toEqual(configuration);
      }),
      { numRuns: 200 },
    );
  });
});

describe('memory', () => {
  test('a decoded entry does not retain the socket buffer of its frame', () => {
    const frame = encodeMessage(GROUP, MESSAGES['appendEntries']!);
    const socketChunk = new Uint8Array(64 * 1024);
    socketChunk.set(frame, 1000);
    const message = decodeMessage(GROUP, socketChunk.subarray(1000, 1000 + frame.length));
    if (message.type !== 'appendEntries') throw new Error('another message');
    for (const { bytes } of message.entries) if (bytes.length > 0) expect(bytes.buffer).not.toBe(socketChunk.buffer);
    socketChunk.fill(0); // Copied entries are unaffected.
    expect(message.entries[0]!.bytes).toEqual(Uint8Array.of(1, 2, 3));
  });

  test('an entry that makes up most of its frame is not copied', () => {
    const large = new Uint8Array(100_000).fill(7);
    const append = { ...MESSAGES['appendEntries']!, entries: [entry(7, 6, large)] } as (typeof MESSAGES)[string];
    const frame = encodeMessage(GROUP, append).slice();
    const message = decodeMessage(GROUP, frame);
    if (message.type !== 'appendEntries') throw new Error('another message');
    expect(message.entries[0]!.bytes.buffer).toBe(frame.buffer);
  });

  test('encoding a message retains no extra copy of its entries', async () => {
    await fc.assert(
      fc.property(logs, (entries) => {
        const [first] = entries;
        const message = {
          ...MESSAGES['heartbeat']!,
          term: Number.MAX_SAFE_INTEGER,
          prevLogIndex: first!.index - 1,
          prevLogTerm: first!.index === 1 ? 0 : 1,
          entries,
        } as (typeof MESSAGES)[string];
        const bytes = encodeMessage(GROUP, message);
        const before = bytes.toHex();
        encodeMessage(GROUP, MESSAGES['appendEntries']!);
        expect(bytes.toHex()).toBe(before);
      }),
      { numRuns: 50 },
    );
  });
});

test('a frame for another cluster is rejected with that cluster’s name', () => {
  const bytes = encodeMessage({ cluster: 'payments' }, MESSAGES['vote']!);
  const refused = (() => {
    try {
      return decodeMessage(GROUP, bytes);
    } catch (error) {
      return error;
    }
  })();
  expect(isDecodeError(refused)).toBe(true);
  expect(String(refused)).toBe('DecodeError: cluster at byte 1: expected orders, found payments');
});
