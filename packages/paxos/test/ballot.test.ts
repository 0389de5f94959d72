import { ByteReader, ByteWriter, DecodeError } from '@dsys/codec';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FAST_BALLOT, recoveryBallot } from '../src/ballot.ts';
import { readBallot, writeBallot } from '../src/codec/ballot.ts';
import { MAX_ROUND } from '../src/codec/limits.ts';
import { type Ballot, compareBallots } from '../src/index.ts';
import { Harness } from './harness.ts';

const ballot = (round: number, incarnation: number, boot: number, id: string): Ballot => ({
  round,
  incarnation,
  boot,
  id,
});

test('ballots are ordered by round, incarnation, boot and proposer ID', () => {
  const rising = [
    ballot(1, 1, 1, 'n1'),
    ballot(1, 1, 1, 'n2'),
    ballot(1, 1, 2, 'n1'),
    ballot(1, 2, 1, 'n1'),
    ballot(2, 1, 1, 'n1'),
  ];
  for (const [i, a] of rising.entries())
    for (const [j, b] of rising.entries()) expect(Math.sign(compareBallots(a, { ...b }))).toBe(Math.sign(i - j));
});

const least = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const ballots = fc.record({
  round: fc.integer({ min: 1, max: MAX_ROUND }),
  incarnation: least,
  boot: least,
  id: fc.string({ minLength: 1, maxLength: 20 }),
});

test('a ballot round-trips through its encoding', async () => {
  await fc.assert(
    fc.property(fc.oneof(ballots, fc.constant(FAST_BALLOT), fc.constant(recoveryBallot('n1'))), (each) => {
      expect(readBallot(new ByteReader(bytesOf(each)), 'ballot')).toEqual(each);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('decoding rejects a ballot that no node can create', () => {
  for (const bad of [ballot(0, 1, 1, 'n1'), ballot(1, 1, 1, ''), ballot(1, 1, 0, 'n1'), ballot(2, 0, 0, 'n1')])
    expect(() => readBallot(new ByteReader(bytesOf(bad)), 'ballot')).toThrow(DecodeError);
});

function bytesOf(each: Ballot): Uint8Array {
  const writer = new ByteWriter();
  writeBallot(writer, each);
  return writer.finish();
}

test('a proposer that sees the maximum round starts no more ballots but still learns the decision', () => {
  const harness = new Harness();
  harness.propose('n1', 'a');
  const { ballot } = harness.state('n1').attempt!;
  const last = { ...ballot, round: MAX_ROUND, id: 'n2' };
  harness.drop({});
  harness.deliver({ from: 'n2', to: 'n1', message: { type: 'refused', ballot, promised: last } });
  harness.now = harness.deadline('n1');
  harness.wake('n1');
  harness.now = harness.deadline('n1');
  harness.wake('n1');
  expect(harness.state('n1').attempt).toBeNull();
  expect(new Set(harness.mail.map(({ message }) => message.type))).toEqual(new Set(['learn']));
  harness.deliver({ from: 'n2', to: 'n1', message: { type: 'chosen', value: new Uint8Array([98]) } });
  expect(harness.decisions).toEqual(['b']);
});
