import { isDecodeError } from '@dsys/codec';
import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import { decodeContext, encodeContext } from '../src/codec/context.js';
import { decodeRecord, encodeRecords } from '../src/codec/records.js';
import { quorum } from '../src/index.js';
import frozen from './frozen-v1.json' with { type: 'json' };
import { MESSAGES, RECORDS } from './samples.js';

const CLUSTER = { cluster: 'frozen', nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] };
const { encodeMessage, decodeMessage } = quorum(CLUSTER);
const encodeRecord = (record) => encodeRecords([record])[0];
const hex = (bytes) => Buffer.from(bytes).toString('hex');
const bytesOf = (text) => new Uint8Array(Buffer.from(text, 'hex'));
const seen = MESSAGES.update.context;

test('messages, records and contexts of version 1 match their frozen bytes and decode again', () => {
  const hexOf = (samples, encode) =>
    Object.fromEntries(Object.entries(samples).map(([name, sample]) => [name, hex(encode(sample))]));
  const bytes = { messages: hexOf(MESSAGES, encodeMessage), records: hexOf(RECORDS, encodeRecord) };
  const { messages, records, context } = frozen;
  expect({ ...bytes, context: hex(encodeContext('cart/42', seen)) }).toEqual({ messages, records, context });
  for (const [name, text] of Object.entries(frozen.messages))
    expect(decodeMessage(bytesOf(text)), name).toEqual(MESSAGES[name]);
  for (const [name, text] of Object.entries(frozen.records))
    expect(decodeRecord(bytesOf(text)), name).toEqual(RECORDS[name]);
  expect(decodeContext('cart/42', bytesOf(frozen.context))).toEqual(seen);
  expect(new Set(Object.values(MESSAGES).map(({ type }) => type)).size).toBe(15);
});

const LAWS = [
  ['messages', { encode: encodeMessage, decode: decodeMessage, samples: Object.values(MESSAGES) }],
  ['records', { encode: encodeRecord, decode: decodeRecord, samples: Object.values(RECORDS) }],
];
for (const [what, codec] of LAWS)
  for (const { name, check } of codecLaws(codec, { runs: 10 })) test(`${what}: ${name}`, check);

const refusalOf = (decode) => {
  try {
    decode();
  } catch (error) {
    if (isDecodeError(error)) return `${error.code} ${error.field}`;
  }
  return null;
};

describe('a foreign frame is rejected with an error that names the mismatch', () => {
  test.each([
    ['another cluster', { cluster: 'thawed' }, 'decode-invalid-value cluster'],
    ['another n', { n: 2 }, 'decode-invalid-value mark'],
    ['other prefixes', { prefixes: { 'a/': 'newest' } }, 'decode-invalid-value mark'],
    ['other nodes (checked by the core, not the codec)', { nodes: [{ id: 'n4' }] }, null],
  ])('Q6: %s', (_whose, other, refusal) => {
    const bytes = quorum({ ...CLUSTER, ...other }).encodeMessage(MESSAGES.want);
    expect(refusalOf(() => decodeMessage(bytes))).toBe(refusal);
  });

  test('a later version', () => {
    const bytes = encodeMessage(MESSAGES.want);
    bytes[0] = 2;
    expect(refusalOf(() => decodeMessage(bytes))).toBe('decode-unknown-version version');
  });
});

test('a context from another key is rejected', () => {
  expect(refusalOf(() => decodeContext('cart/43', encodeContext('cart/42', seen)))).toBe(
    'decode-invalid-value checksum',
  );
});
