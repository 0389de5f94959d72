import { describeFormat, rejectionOf } from '@dsys/scenario-kit/formats';
import { describe, expect, test } from 'vitest';
import { type LogRecord, multiPaxos, paxos } from '../../src/index.ts';
import { decodeRecord, encodeRecords } from '../../src/multi/codec/records.ts';
import frozen from './frozen-v1.json' with { type: 'json' };
import { MESSAGES, RECORDS } from './samples.ts';

const GROUP = { cluster: 'frozen', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] };
const { encodeMessage, decodeMessage } = multiPaxos(GROUP);
const encodeRecord = (record: LogRecord): Uint8Array => encodeRecords([record])[0]!;

describeFormat('messages', {
  encode: encodeMessage,
  decode: decodeMessage,
  samples: MESSAGES,
  frozen: frozen.messages,
  typeCount: 10,
  runs: 200,
});

describeFormat('records', {
  encode: encodeRecord,
  decode: decodeRecord,
  samples: RECORDS,
  frozen: frozen.records,
  typeCount: 5,
  runs: 200,
});

describe('decoding rejects a frame and names the field', () => {
  const refusalOf = (bytes: Uint8Array) => rejectionOf(() => decodeMessage(bytes));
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
