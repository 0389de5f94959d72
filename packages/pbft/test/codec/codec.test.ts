import { describeFormat } from '@dsys/scenario-kit/formats';
import { expect, test } from 'vitest';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import { decodeRecord, encodeRecords } from '../../src/codec/records.ts';
import { checkCluster, type PbftMessage, type PbftRecord } from '../../src/index.ts';
import {
  clusterOf,
  MESSAGES,
  MESSAGES_OF_VERSION_2,
  MESSAGES_OF_VERSION_3,
  RECORDS,
  RECORDS_OF_VERSION_2,
  RECORDS_OF_VERSION_3,
  RECORDS_OF_VERSION_6,
  textsOf,
  textsOfVersion2,
  textsOfVersion3,
} from '../samples.ts';
import frozen from './frozen-v1.json' with { type: 'json' };
import frozen2 from './frozen-v2.json' with { type: 'json' };
import frozen3 from './frozen-v3.json' with { type: 'json' };
import frozen6 from './frozen-v6.json' with { type: 'json' };

const cluster = checkCluster(clusterOf(4));
const encode = (message: PbftMessage): Uint8Array => encodeMessage(cluster, message);
const decode = (bytes: Uint8Array): PbftMessage => decodeMessage(cluster, bytes);
const encodeRecord = (record: PbftRecord): Uint8Array => encodeRecords([record])[0]!;

const ALL_MESSAGES = { ...MESSAGES, ...MESSAGES_OF_VERSION_2, ...MESSAGES_OF_VERSION_3 };

/** `codec.long.ts` fuzzes the larger samples, which have nested certificates. */
const FUZZING = { runs: 200, fuzzBelowBytes: 180 };

describeFormat('messages', {
  encode,
  decode,
  samples: ALL_MESSAGES,
  frozen: { ...frozen.messages, ...frozen2.messages, ...frozen3.messages },
  typeCount: 24,
  ...FUZZING,
});

describeFormat('records', {
  encode: encodeRecord,
  decode: decodeRecord,
  samples: { ...RECORDS, ...RECORDS_OF_VERSION_2, ...RECORDS_OF_VERSION_3, ...RECORDS_OF_VERSION_6 },
  frozen: { ...frozen.records, ...frozen2.records, ...frozen3.records, ...frozen6.records },
  typeCount: 12,
  ...FUZZING,
});

test.each([
  [1, textsOf(cluster), frozen.texts],
  [2, textsOfVersion2(cluster), frozen2.texts],
  [3, textsOfVersion3(cluster), frozen3.texts],
])('the signed payloads of version %i are frozen, because signatures outlive a release', (_, texts, expected) => {
  expect(Object.fromEntries(texts.map(([name, text]) => [name, text.toHex()]))).toEqual(expected);
});

test('a message is rejected in any version other than that of its kind', () => {
  for (const [name, message] of Object.entries(ALL_MESSAGES)) {
    const [own, ...rest] = encode(message);
    for (const version of [1, 2, 3, 4, 5, 6].filter((each) => each !== own))
      expect(() => decode(Uint8Array.of(version, ...rest)), name).toThrow(
        expect.objectContaining({ name: 'DecodeError' }),
      );
  }
});

/** Returns all byte arrays in a decoded value. */
function bytesIn(value: unknown): Uint8Array[] {
  if (value instanceof Uint8Array) return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(bytesIn) : [];
}

test('no decoded value keeps its frame or log record in memory, except for a snapshot chunk', () => {
  const messages = Object.values(ALL_MESSAGES).filter(({ type }) => type !== 'state');
  const records = Object.values(RECORDS).filter(({ type }) => type !== 'identity');
  const decoded = [...messages.map(encode).map(decode), ...records.map(encodeRecord).map((each) => decodeRecord(each))];
  expect(bytesIn(decoded).length).toBeGreaterThan(50);
  expect(bytesIn(decoded).filter((bytes) => bytes.buffer.byteLength > bytes.length)).toEqual([]);
});
