/** Votes that arrive after their quorum is complete are not verified. All other votes are. */
import { expect, test } from 'vitest';
import { LateVotes } from '../../src/driver/late-votes.ts';
import { Replica, signature } from '../rules/replica.ts';

const FRAME = Uint8Array.of(1);
const SKIPPED = Uint8Array.of(2);

/** Returns the backup n4, which has sent its PREPARE for `a` in slot 1, behind a filter. */
function backup() {
  const replica = new Replica();
  replica.prePrepare(0, 1, 'a');
  replica.persist();
  const lateVotes = new LateVotes({ state: () => replica.s, nextTurn: async () => void replica.persist() });
  /** Resolves with what became of the vote. */
  async function offer(type: 'prepare' | 'commit', from: number, { name = 'a', view = 0, isValid = true } = {}) {
    const vote = { view, sequence: 1, digest: replica.digestOf(name), replica: from, signature };
    const opened = await lateVotes.open(type, vote, async () => (isValid ? FRAME : null), SKIPPED);
    if (opened === FRAME) replica.receive(from, { type, vote });
    return opened === FRAME ? 'verified' : opened === SKIPPED ? 'skipped' : 'invalid';
  }
  return { replica, offer };
}

test('of the votes that arrive together, only those that complete the quorum are verified', async () => {
  const { replica, offer } = backup();
  expect(await Promise.all([1, 2].map((from) => offer('prepare', from)))).toEqual(['verified', 'skipped']);
  const commits = await Promise.all([0, 1, 2].map((from) => offer('commit', from)));
  expect(commits).toEqual(['verified', 'verified', 'skipped']);
  expect(replica.applied('n4')).toEqual(['a']);
});

test('forged votes do not displace a valid one', async () => {
  const { replica, offer } = backup();
  const offers = [offer('prepare', 1, { isValid: false }), offer('prepare', 1)];
  expect(await Promise.all(offers)).toEqual(['invalid', 'verified']);
  expect(replica.s.slots.get(1)!.prepared).not.toBeNull();
});

test('a replica that has not sent its own COMMIT verifies a full quorum of them', async () => {
  const { replica, offer } = backup();
  const commits = await Promise.all([0, 1, 2].map((from) => offer('commit', from)));
  expect([commits, replica.applied('n4')]).toEqual([['verified', 'verified', 'verified'], ['a']]);
});

test.each([
  [{}, 'skipped'],
  [{ name: 'b' }, 'verified'],
  [{ view: 1 }, 'verified'],
])('once the slot is prepared, a PREPARE with %j is %s', async (fields, expected) => {
  const { offer } = backup();
  await offer('prepare', 1);
  expect(await offer('prepare', 2, fields)).toBe(expected);
});

test('a late vote that contradicts an earlier one is verified and reported', async () => {
  const { replica, offer } = backup();
  await offer('prepare', 2, { name: 'b' });
  await offer('prepare', 1);
  expect(await offer('prepare', 2)).toBe('verified');
  expect(replica.eventsOf('liar')).toMatchObject([{ accusation: { replica: 'n3' } }]);
});
