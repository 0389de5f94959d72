import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import { decodeMessage, encodeMessage } from '../src/codec/messages.js';
import { decodeRecord, encodeRecords } from '../src/codec/records.js';
import { checkCluster, type PbftMessage, type PbftRecord } from '../src/index.js';
import frozen from './frozen-v1.json' with { type: 'json' };
import { clusterOf, MESSAGES, RECORDS, textsOf } from './samples.js';

const cluster = checkCluster(clusterOf(4));
const encode = (message: PbftMessage): Uint8Array => encodeMessage(cluster, message);
const decode = (bytes: Uint8Array): PbftMessage => decodeMessage(cluster, bytes);
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));
const encodeRecord = (record: PbftRecord): Uint8Array => encodeRecords([record])[0]!;

describe('version 1 is frozen', () => {
  test('every message encodes to its frozen bytes and decodes from them', () => {
    const bytes = Object.entries(MESSAGES).map(([name, message]) => [name, hex(encode(message))]);
    expect(Object.fromEntries(bytes)).toEqual(frozen.messages);
    for (const [name, text] of Object.entries(frozen.messages))
      expect(decode(bytesOf(text)), name).toEqual(MESSAGES[name]);
    expect(new Set(Object.values(MESSAGES).map(({ type }) => type)).size).toBe(14);
  });

  test('every record encodes to its frozen bytes and decodes from them', () => {
    const bytes = Object.entries(RECORDS).map(([name, record]) => [name, hex(encodeRecord(record))]);
    expect(Object.fromEntries(bytes)).toEqual(frozen.records);
    for (const [name, text] of Object.entries(frozen.records))
      expect(decodeRecord(bytesOf(text)), name).toEqual(RECORDS[name]);
    expect(new Set(Object.values(RECORDS).map(({ type }) => type)).size).toBe(9);
  });

  test('every signed payload matches its frozen bytes, because signatures outlive a release', () => {
    expect(Object.fromEntries(textsOf(cluster).map(([name, text]) => [name, hex(text)]))).toEqual(frozen.texts);
  });
});

/** Selects the small samples for byte-level fuzzing. `codec.long.ts` covers the samples with nested certificates. */
const small = <T>(samples: Record<string, T>, toBytes: (value: T) => Uint8Array): T[] =>
  Object.values(samples).filter((sample) => toBytes(sample).length < 180);

const LAWS = [
  ...codecLaws<PbftMessage>({ encode, decode, samples: small(MESSAGES, encode) }, { runs: 200 }),
  ...codecLaws<PbftRecord>(
    { encode: encodeRecord, decode: decodeRecord, samples: small(RECORDS, encodeRecord) },
    { runs: 200 },
  ),
];
for (const [i, { name, check }] of LAWS.entries())
  test(`${i < LAWS.length / 2 ? 'messages' : 'records'}: ${name}`, check);
