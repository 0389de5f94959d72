import { describeFormat, rejectionOf, retainedBytes } from '@dsys/scenario-kit/formats';
import { describe, expect, test } from 'vitest';
import { pairOf, withBuiltIn } from '../../src/cas/change.ts';
import { OVERHEAD_BYTES } from '../../src/cas/codec/limits.ts';
import { decodeRecords, encodeRecords } from '../../src/cas/codec/records.ts';
import { bytesOf as mostBytesOf } from '../../src/cas/message.ts';
import { decodeRequest } from '../../src/cas/request.ts';
import { type CasMessage, type CasRecord, casPaxos, encodeRequest, paxos } from '../../src/index.ts';
import frozen from './frozen-v1.json' with { type: 'json' };
import { MESSAGES, RECORDS } from './samples.ts';

const GROUP = { cluster: 'frozen', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] };
const { encodeMessage, decodeMessage } = casPaxos(GROUP);
const encodeRecord = (records: readonly CasRecord[]): Uint8Array => encodeRecords(records)[0]!;

describeFormat('messages', {
  encode: encodeMessage,
  decode: decodeMessage,
  samples: MESSAGES,
  frozen: frozen.messages,
  typeCount: 10,
  partsOf: ({ parts }) => parts,
  runs: 200,
});

describeFormat('records', {
  encode: encodeRecord,
  decode: decodeRecords,
  samples: RECORDS,
  frozen: frozen.records,
  typeCount: 6,
  partsOf: (records) => records,
  runs: 200,
});

test('P22: the size estimate of a part is an upper bound, so messages fit their frames', () => {
  const id = 'ä'.repeat(127);
  const ballot = { round: 2 ** 48, incarnation: 2 ** 53 - 1, boot: 2 ** 53 - 1, id };
  const run = { ballot, since: 2 ** 48 };
  const runs = Array.from({ length: 8 }, (_, i) => ({
    ...run,
    ballot: { ...ballot, round: 2 ** 48 - 1 - i },
    since: 1,
  }));
  const vote = { ...run, value: new Uint8Array(300), earlier: runs, forgotten: ballot };
  const long: CasMessage = {
    parts: [
      { type: 'accept', key: 'ä'.repeat(512), vote },
      { type: 'promise', key: 'ä'.repeat(512), ballot, vote, floor: ballot },
      { type: 'refused', key: 'a', ballot, promised: ballot },
    ],
  };
  const head = encodeMessage({ parts: [] }).length;
  for (const { parts } of [...Object.values(MESSAGES), long])
    for (const part of parts) {
      const length = encodeMessage({ parts: [part] }).length - head;
      expect(mostBytesOf(part), part.type).toBeGreaterThanOrEqual(length);
      expect(length).toBeLessThan(OVERHEAD_BYTES + 300);
    }
});

test('a request round-trips, and malformed bytes are rejected', () => {
  const request = { key: 'ä', change: 'set', argument: Uint8Array.of(1, 2) };
  const bytes = encodeRequest(request);
  expect(decodeRequest(bytes)).toEqual(request);
  for (const other of [bytes.subarray(1), bytes.subarray(0, -1), new Uint8Array(3), new Uint8Array(0)])
    expect(decodeRequest(other)).toBeNull();
});

describe('decoding rejects a frame and names the field', () => {
  const refusalOf = (bytes: Uint8Array) => rejectionOf(() => decodeMessage(bytes));
  const { accept, prepare } = MESSAGES as Record<'accept' | 'prepare', CasMessage>;

  test.each([
    ['from another cluster', { ...GROUP, cluster: 'thawed' }, 'decode-invalid-value cluster'],
    ['from other initial members', { ...GROUP, members: GROUP.members.slice(1) }, 'decode-invalid-value mark'],
    ['but not from the same members in another order', { ...GROUP, members: GROUP.members.toReversed() }, null],
    ['but not from a node with other change functions', { ...GROUP, changes: { wipe: () => null } }, null],
  ])('%s', (_whose, other, refusal) => {
    expect(refusalOf(casPaxos(other).encodeMessage(prepare))).toBe(refusal);
  });

  test('from a single-decree instance with the same name and nodes', () => {
    const single = paxos({ name: 'frozen', acceptors: ['n1', 'n2', 'n3'] });
    expect(refusalOf(single.encodeMessage({ type: 'learn' }))).toBe('decode-invalid-value mark');
  });

  test.each([
    ['a run that begins after its end', { since: 301 }, 'decode-too-large parts[0].vote.since'],
    [
      'runs that are not descending',
      { ballot: { round: 5, incarnation: 1, boot: 1, id: 'n1' }, since: 5 },
      'decode-invalid-value parts[0].vote.earlier',
    ],
    [
      'a ballot that no proposer can create',
      { ballot: { round: 0, incarnation: 0, boot: 0, id: '' } },
      'decode-invalid-value parts[0].vote.ballot.boot',
    ],
    [
      'a round above the maximum',
      { ballot: { round: 2 ** 53 - 1, incarnation: 1, boot: 1, id: 'n1' } },
      'decode-too-large parts[0].vote.ballot.round',
    ],
  ])('with %s', (_what, more, refusal) => {
    const [part] = accept.parts;
    const forged = { ...part, vote: { ...(part as { vote: object }).vote, ...more } } as never;
    expect(refusalOf(encodeMessage({ parts: [forged] }))).toBe(refusal);
  });
});

test('a decoded value does not retain the buffer of its frame or log segment', () => {
  for (const [name, text] of Object.entries(frozen.messages))
    expect(retainedBytes(Uint8Array.fromHex(text), decodeMessage), name).toBeLessThan(text.length);
  for (const [name, text] of Object.entries(frozen.records))
    expect(retainedBytes(Uint8Array.fromHex(text), decodeRecords), name).toBeLessThan(text.length);
});

test('the argument of a request does not retain the buffer of its command', () => {
  const command = encodeRequest({ key: 'a', change: 'set', argument: Uint8Array.of(1) });
  expect(retainedBytes(command, decodeRequest)).toBe(1);
});

test('the value that compareAndSet stores does not retain the expected value', () => {
  const expected = new Uint8Array(10_000);
  const next = withBuiltIn({}).get('compareAndSet')!(expected, pairOf(expected, Uint8Array.of(1)));
  expect((next as Uint8Array).buffer.byteLength).toBe(1);
});
