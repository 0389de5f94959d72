import { isDecodeError } from '@dsys/codec';
import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import { type LogMessage, type LogRecord, multiPaxos, paxos } from '../../src/index.js';
import { decodeRecord, encodeRecords } from '../../src/multi/codec/records.js';
import frozen from './frozen-v1.json' with { type: 'json' };
import { MESSAGES, RECORDS } from './samples.js';

const GROUP = { cluster: 'frozen', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] };
const { encodeMessage, decodeMessage } = multiPaxos(GROUP);
const encodeRecord = (record: LogRecord): Uint8Array => encodeRecords([record])[0]!;
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));

describe('version 1 is frozen', () => {
  test('every message matches its fixture and round-trips', () => {
    const bytes = Object.entries(MESSAGES).map(([name, message]) => [name, hex(encodeMessage(message))]);
    expect(Object.fromEntries(bytes)).toEqual(frozen.messages);
    for (const [name, text] of Object.entries(frozen.messages))
      expect(decodeMessage(bytesOf(text)), name).toEqual(MESSAGES[name]);
    expect(new Set(Object.values(MESSAGES).map(({ type }) => type)).size).toBe(10);
  });

  test('every record matches its fixture and round-trips', () => {
    const bytes = Object.entries(RECORDS).map(([name, record]) => [name, hex(encodeRecord(record))]);
    expect(Object.fromEntries(bytes)).toEqual(frozen.records);
    for (const [name, text] of Object.entries(frozen.records))
      expect(decodeRecord(bytesOf(text)), name).toEqual(RECORDS[name]);
    expect(new Set(Object.values(RECORDS).map(({ type }) => type)).size).toBe(5);
  });
});

const PROPERTIES = [
  ...codecLaws<LogMessage>(
    { encode: encodeMessage, decode: decodeMessage, samples: Object.values(MESSAGES) },
    { runs: 200 },
  ).map((law) => ({ ...law, name: `messages: ${law.name}` })),
  ...codecLaws<LogRecord>(
    { encode: encodeRecord, decode: decodeRecord, samples: Object.values(RECORDS) },
    { runs: 200 },
  ).map((law) => ({ ...law, name: `records: ${law.name}` })),
];
for (const law of PROPERTIES) test(law.name, law.check);

describe('decoding rejects a frame and names the field', () => {
  const refusalOf = (bytes: Uint8Array) => {
    try {
      decodeMessage(bytes);
    } catch (error) {
      if (isDecodeError(error)) return `${error.code} ${error.field}`;
    }
    return null;
  };
  const { heartbeat } = MESSAGES;

  test.each([['from another cluster', { ...GROUP, cluster: 'thawed' }, 'decode-invalid-value cluster']])(
    '%s',
    (_whose, other, refusal) => {
      expect(refusalOf(multiPaxos(other).encodeMessage(heartbeat!))).toBe(refusal);
    },
  );

  test('from a single-decree instance with the same name and nodes', () => {
    const single = paxos({ name: 'frozen', acceptors: ['n1', 'n2', 'n3'] });
    expect(refusalOf(single.encodeMessage({ type: 'learn' }))).toBe('decode-invalid-value cluster');
  });

  test('with a ballot that no Multi-Paxos node can create', () => {
    const ballot = { round: 0, incarnation: 0, boot: 0, id: '' };
    expect(refusalOf(encodeMessage({ ...MESSAGES['prepare']!, ballot }))).toBe('decode-invalid-value ballot.boot');
  });

  test('with an entry count that exceeds its length', () => {
    const bytes = encodeMessage(heartbeat!);
    const many = new Uint8Array([...bytes.subarray(0, -2), 0xff, 0xff, 3]);
    expect(refusalOf(many)).toBe('decode-truncated entries');
  });
});
