/** How the parts of a CASPaxos backup are checked and merged. */
import { encodeBackupPart } from '@dsys/core/snapshots';
import { expect, test } from 'vitest';
import { backUp } from '../../src/cas/backup.ts';
import { encodeRecords } from '../../src/cas/codec/records.ts';
import { type CasRecord, openRegisterBackup } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { accept, ballotOf, prepare, receive, voteOf } from './scripted.ts';

type Head = Extract<CasRecord, { type: 'identity' }>;

async function* joined(...parts: AsyncIterable<Uint8Array>[]): AsyncIterable<Uint8Array> {
  for (const part of parts) yield* part;
}

const partOf = (...records: CasRecord[]) =>
  encodeBackupPart(
    { kind: 'creg', version: 1, wrong: (what) => new Error(what) },
    records.map((record) => encodeRecords([record])[0]!),
  );

test('a backup has values, but no promises, tombstones or membership register', async () => {
  const harness = new Harness();
  const ballot = ballotOf(3);
  receive(harness, 'n2', accept(ballot), prepare(ballot, 'b'), accept(ballot, null, 'c'), accept(ballot, 'x', ''));
  harness.flush('n1');
  const { registers } = await openRegisterBackup(joined(backUp(harness.state('n1')), backUp(harness.state('n2'))));
  expect([...registers.keys()]).toEqual(['a']);
});

test.each<[string, (head: Head) => CasRecord[], RegExp]>([
  ['starts with a vote', () => [{ type: 'vote', key: 'a', vote: voteOf(ballotOf(3)) }], /unexpected vote/],
  ['has two identities', (head) => [head, head], /unexpected identity/],
  ['has a promise', (head) => [head, { type: 'promise', key: 'a', ballot: ballotOf(3) }], /unexpected promise/],
  ['has another hash', (head) => [{ ...head, mark: 7 }], /different clusters/],
  ['has another name', (head) => [{ ...head, identity: { ...head.identity, cluster: 'x' } }], /different clusters/],
])('a backup with a part that %s is rejected', async (_, recordsOf, message) => {
  const state = new Harness().state('n1');
  const identity = { cluster: 'test', group: 0, id: 'n2', incarnation: 1 };
  const records = recordsOf({ type: 'identity', identity, mark: state.configurationHash, members: state.members });
  await expect(openRegisterBackup(joined(backUp(state), partOf(...records)))).rejects.toThrow(message);
});
