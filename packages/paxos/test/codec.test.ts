import { describeFormat, rejectionOf, retainedBytes } from '@dsys/scenario-kit/formats';
import { describe, expect, test } from 'vitest';
import { type PaxosRecord, paxos } from '../src/index.ts';
import { decodeRecord, encodeRecords } from '../src/single/codec/records.ts';
import frozen from './frozen-v1.json' with { type: 'json' };
import { MESSAGES, RECORDS } from './samples.ts';

const INSTANCE = { name: 'frozen', acceptors: ['n1', 'n2', 'n3'] };
const { encodeMessage, decodeMessage } = paxos(INSTANCE);
const encodeRecord = (record: PaxosRecord): Uint8Array => encodeRecords([record])[0]!;

describeFormat('messages', {
  encode: encodeMessage,
  decode: decodeMessage,
  samples: MESSAGES,
  frozen: frozen.messages,
  typeCount: 7,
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

describe('decoding rejects incompatible frames and names the field', () => {
  const refusalOf = (bytes: Uint8Array) => rejectionOf(() => decodeMessage(bytes));
  const learn = { type: 'learn' } as const;

  test.each([
    ['another instance', { ...INSTANCE, name: 'thawed' }, 'decode-invalid-value name'],
    ['other acceptors', { ...INSTANCE, acceptors: ['n1', 'n2', 'n4'] }, 'decode-invalid-value mark'],
    ['another value of fast', { ...INSTANCE, fast: true }, 'decode-invalid-value mark'],
    ['the same acceptors in another order are accepted', { ...INSTANCE, acceptors: ['n3', 'n1', 'n2'] }, null],
    ['other proposers are accepted, because they do not affect safety', { ...INSTANCE, proposers: ['n1', 'n4'] }, null],
  ])('%s', (_whose, other, refusal) => {
    expect(refusalOf(paxos(other).encodeMessage(learn))).toBe(refusal);
  });

  test('a round above the maximum', () => {
    const forged = {
      type: 'prepare',
      ballot: { round: Number.MAX_SAFE_INTEGER, incarnation: 1, boot: 1, id: 'n1' },
    } as const;
    expect(refusalOf(encodeMessage(forged))).toBe('decode-too-large ballot.round');
  });
});

test('a decoded value does not retain the buffer of its frame or log segment', () => {
  for (const [name, text] of Object.entries(frozen.messages))
    expect(retainedBytes(Uint8Array.fromHex(text), decodeMessage), name).toBeLessThan(text.length);
  for (const [name, text] of Object.entries(frozen.records))
    expect(retainedBytes(Uint8Array.fromHex(text), decodeRecord), name).toBeLessThan(text.length);
});
