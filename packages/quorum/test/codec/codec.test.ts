import { describeFormat, rejectionOf } from '@dsys/scenario-kit/formats';
import { describe, expect, test } from 'vitest';
import { decodeContext, encodeContext } from '../../src/codec/context.ts';
import { decodeRecord, encodeRecords } from '../../src/codec/records.ts';
import { quorum } from '../../src/index.ts';
import { MESSAGES, MESSAGES_V2, RECORDS, RECORDS_V2 } from '../samples.ts';
import frozen from './frozen-v1.json' with { type: 'json' };
import frozenV2 from './frozen-v2.json' with { type: 'json' };

const CLUSTER = { cluster: 'frozen', nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] };
const { encodeMessage, decodeMessage } = quorum(CLUSTER);
const encodeRecord = (record) => encodeRecords([record])[0];
const seen = MESSAGES.update.context;

describeFormat('messages', {
  encode: encodeMessage,
  decode: decodeMessage,
  samples: MESSAGES,
  frozen: frozen.messages,
  typeCount: 15,
  runs: 10,
});

describeFormat('records', {
  encode: encodeRecord,
  decode: decodeRecord,
  samples: RECORDS,
  frozen: frozen.records,
  typeCount: 6,
  runs: 10,
});

describeFormat('messages of version 2', {
  encode: encodeMessage,
  decode: decodeMessage,
  samples: MESSAGES_V2,
  frozen: frozenV2.messages,
  typeCount: 24,
  runs: 10,
});

describeFormat('records of version 2', {
  encode: encodeRecord,
  decode: decodeRecord,
  samples: RECORDS_V2,
  frozen: frozenV2.records,
  typeCount: 1,
  runs: 10,
});

test.each([
  ['quota', 'full'],
  ['size', 'siblings'],
  ['entries', 'siblings'],
  ['counter', 'siblings'],
])('version 1 encodes the refusal %s as %s', (reason, older) => {
  expect(encodeMessage({ ...MESSAGES['refused, full'], reason }).toHex()).toBe(frozen.messages[`refused, ${older}`]);
});

test('a message of version 1 can announce that its sender reads version 2', () => {
  const message = { ...MESSAGES.read, reads: 2 };
  const bytes = Uint8Array.fromHex(frozen.messages.read).with(1, 2);
  expect([encodeMessage(message), decodeMessage(bytes)]).toEqual([bytes, message]);
});

test('a context encodes to its frozen bytes and decodes from them', () => {
  expect(encodeContext('cart/42', seen).toHex()).toBe(frozen.context);
  expect(decodeContext('cart/42', Uint8Array.fromHex(frozen.context))).toEqual(seen);
});

describe('a foreign frame is rejected with an error that names the mismatch', () => {
  test.each([
    ['another cluster', { cluster: 'thawed' }, 'decode-invalid-value cluster'],
    ['another n', { n: 2 }, 'decode-invalid-value mark'],
    ['other prefixes', { prefixes: { 'a/': 'newest' } }, 'decode-invalid-value mark'],
    ['other nodes (checked by the core, not the codec)', { nodes: [{ id: 'n4' }] }, null],
  ])('Q6: %s', (_whose, other, refusal) => {
    const bytes = quorum({ ...CLUSTER, ...other }).encodeMessage(MESSAGES.want);
    expect(rejectionOf(() => decodeMessage(bytes))).toBe(refusal);
  });
});

test('a context from another key is rejected', () => {
  expect(rejectionOf(() => decodeContext('cart/43', encodeContext('cart/42', seen)))).toBe(
    'decode-invalid-value checksum',
  );
});
