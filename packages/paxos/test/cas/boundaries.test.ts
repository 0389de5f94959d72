/** CASPaxos rules at their boundaries. Where a state takes many steps to reach, the test edits a copy of one. */
import { bytesOf } from '@dsys/scenario-kit';
import { describe, expect, test } from 'vitest';
import { changesOn, onTombstoneChosen } from '../../src/cas/apply-changes.ts';
import { newTurn } from '../../src/cas/batch.ts';
import { settle } from '../../src/cas/core.ts';
import { onLateRefusal } from '../../src/cas/delete.ts';
import { keysToMigrate } from '../../src/cas/key-migration.ts';
import { begin } from '../../src/cas/proposer.ts';
import { answerRequest, dropOwn, enqueue } from '../../src/cas/requests.ts';
import type { CasState, Work } from '../../src/cas/state.ts';
import { recordLateResponse } from '../../src/cas/timeouts.ts';
import { sweep } from '../../src/cas/tombstone-gc.ts';
import { voteOn } from '../../src/cas/vote.ts';
import { type CasOptions, casPaxos, encodeRequest } from '../../src/index.ts';
import { Harness } from './harness.ts';
import { begun, changed } from './members-harness.ts';
import { ballotOf, flushed, pendingWrites, prepare, receive, voteOf } from './scripted.ts';

const [B3, B5, B7] = [ballotOf(3), ballotOf(5), ballotOf(7)];

const copyOf = (harness: Harness, fields: Partial<CasState> = {}): CasState =>
  Object.assign(harness.core('n1').clone().state, fields);

/** Returns a copy of n1 with one pending request, which sets `a` to 1. */
function withRequest(fields: Partial<CasState> = {}): { s: CasState; work: Work } {
  const harness = new Harness();
  harness.ask('n1', 'set', '1');
  const s = copyOf(harness, fields);
  return { s, work: s.proposals.get('a')! };
}

/** Restarts a node without the events and peers of its previous run. */
const reboot = (harness: Harness, id: string, options?: CasOptions): void =>
  harness.boot(id, options, harness.stop(id));

describe('requests', () => {
  const answer = { outcome: 'decided', isApplied: true, value: bytesOf('1') } as const;
  const tries = [{ ballot: ballotOf(3, 'n1'), answer, before: null, after: answer.value }];

  test('a request that has completed is neither answered again nor applied', () => {
    const { s, work } = withRequest();
    const t = newTurn(0);
    for (const _ of [1, 2]) answerRequest(s, t, work.requests[0]!, { outcome: 'unknown' });
    expect([t.out.length, s.pendingRequestCount]).toEqual([1, 0]);
    expect(changesOn(s, t, work, { ballot: B5, base: null, floor: null })).toEqual({ value: null, answers: [] });
  });

  test.each([
    ['a voter applies the change again', true, [answer]],
    ['a non-voter cannot rule out that the change was collected', false, []],
  ])('if an earlier attempt is below the floor, %s', (_, isVoter, answers) => {
    const { s, work } = withRequest({ isVoter });
    work.requests[0]!.tries = tries;
    expect(changesOn(s, newTurn(0), work, { ballot: B7, base: null, floor: B5 }).answers).toEqual(answers);
  });

  test('a tombstone whose history is too short does not complete a request', () => {
    const { s, work } = withRequest();
    Object.assign(work.requests[0]!, { tries, mayBeCollected: true });
    onTombstoneChosen(s, newTurn(0), 'a', { ...voteOf(B7, null), forgotten: B5 });
    expect(work.requests[0]!.isOver).toBe(false);
  });

  test('an internal read of an absent key writes a vote', () => {
    const harness = new Harness();
    const [s, t] = [harness.state('n1') as CasState, newTurn(0)];
    begin(s, t, 'a', enqueue(s, t, { key: 'a', change: 'get', argument: bytesOf('') }, null));
    const { ballot } = s.proposals.get('a')!.attempt!;
    const promise = { type: 'promise', key: 'a', ballot, vote: null, floor: null } as const;
    receive(harness, 'n2', promise);
    expect(receive(harness, 'n3', promise)).toMatchObject([{ type: 'accept', vote: { value: null } }]);
  });

  test("a vote omits its proposer's earlier runs", () => {
    expect(voteOn(voteOf(B3), null, { ballot: B7, value: null }).earlier).toEqual([]);
  });

  test('a ballot without requests is not cancelled as internal', () => {
    const { s, work } = withRequest();
    work.requests = [];
    dropOwn(s, newTurn(0), 'a');
    expect(s.proposals.has('a')).toBe(true);
  });

  test('a late response raises the backoff to the timeout that expired', () => {
    const { s, work } = withRequest();
    recordLateResponse(s, { now: 0 } as never, { ...work, expiredMs: 100 });
    expect(s.backoffMs).toBe(100);
  });

  test('a clone of a proposer that waits to retry has no ballot in progress', () => {
    const harness = new Harness();
    harness.ask('n1', 'set', '1');
    const { ballot } = harness.state('n1').proposals.get('a')!.attempt!;
    for (const from of ['n2', 'n3']) receive(harness, from, { type: 'refused', key: 'a', ballot, promised: B7 });
    expect(copyOf(harness).proposals.get('a')!.attempt).toBeNull();
  });

  test.each([
    [1, ['no value', 'no value', 'too-many-keys']],
    [2, ['no value', 'no value', 'no value']],
  ])('with maxTombstones %i, two requests of one step for the same key count once', (maxTombstones, outcomes) => {
    const harness = new Harness({ maxKeys: 1, maxTombstones });
    const commands = ['a', 'a', 'b'].map((key) => encodeRequest({ key, change: 'get', argument: bytesOf('') }));
    const last = harness.propose('n1', ...commands);
    harness.settle();
    expect([2, 1, 0].map((before) => harness.outcome(last - before))).toEqual(outcomes);
  });
});

describe('tombstone collection', () => {
  const clearing = { vote: voteOf(B3, null), voters: [] };

  test('a late rejection of a tombstone keeps a later vote of this proposer', () => {
    const s = copyOf(new Harness());
    s.pendingDeletes.set('a', clearing);
    s.cachedVotes.set('a', voteOf(B5));
    onLateRefusal(s, 'a', B3);
    expect([s.pendingDeletes.size, s.cachedVotes.size]).toEqual([0, 1]);
  });

  test('a proposer schedules a sweep even if it has not voted for its tombstone', () => {
    const s = copyOf(new Harness());
    s.pendingDeletes.set('a', clearing);
    settle(s, newTurn(5));
    expect(s.tombstoneGcAtMs).toBe(5 + s.settings.tombstoneGcIntervalMs);
  });

  test('a sweep examines 1,000 tombstones', () => {
    const s = copyOf(new Harness());
    for (let i = 0; i <= 1_000; i++) s.pendingDeletes.set(`key ${i}`, clearing);
    sweep(s, newTurn(0));
    expect([...s.pendingDeletes.keys()]).toEqual(['key 1000']);
  });
});

describe('the disk', () => {
  test('a timeout for another timer neither retries a rejected write nor moves the request timer', () => {
    const s = { writeRetryAtMs: 50, wakeAtMs: 60, tombstoneGcAtMs: 10 };
    const harness = new Harness();
    Object.assign(harness.state('n1'), s);
    harness.wake('n1');
    expect(harness.state('n1')).toMatchObject({ ...s, tombstoneGcAtMs: null });
  });

  test('a rejected write does not affect the identity record before it', () => {
    const harness = new Harness();
    harness.boot('n1');
    receive(harness, 'n2', prepare(B3));
    expect(pendingWrites(harness)).toHaveLength(2);
    const core = harness.core('n1').clone();
    expect(core.step({ type: 'refused', id: core.state.lastId }, 0)).toEqual([]);
    expect(core.state).toMatchObject({ hasIdentity: true, writeRetryAtMs: null });
  });

  test('two rejected writes of a new key leave no slot', () => {
    const harness = new Harness();
    for (const ballot of [B3, B5]) receive(harness, 'n2', prepare(ballot));
    harness.refuse('n1');
    expect(harness.state('n1').slots.size).toBe(0);
  });

  test('a write of a key that was collected meanwhile triggers no response', () => {
    const harness = new Harness();
    receive(harness, 'n2', prepare(B3));
    harness.state('n1').slots.delete('a');
    expect(flushed(harness)).toEqual([]);
  });

  test('compaction also frees the index of the writes that it discards', () => {
    const harness = new Harness({ maxObsoleteRecords: 2 });
    for (let i = 0; i < 30; i++) harness.done('n1', 'set', `${i}`);
    const { written, freedRecordCount } = harness.state('n1');
    expect(freedRecordCount).toBeGreaterThan(0);
    expect(written[0]!.wordsBefore).toBe(freedRecordCount);
  });
});

describe('recovery', () => {
  const abstentions = (harness: Harness, id: string) => harness.events(id).filter(({ type }) => type === 'abstains');

  test('after a membership change, the addresses on disk replace the configured ones', () => {
    const harness = begun();
    changed(harness, 'n1', ['n1', 'n2', 'n4']);
    reboot(harness, 'n2');
    expect(harness.addresses('n2')).toEqual(expect.arrayContaining(['at n1', 'at n4']));
  });

  test('a removed node is not reported as replaced', () => {
    const harness = begun();
    changed(harness, 'n1', ['n1', 'n2', 'n4']);
    reboot(harness, 'n3');
    expect([harness.state('n3').isVoter, abstentions(harness, 'n3')]).toEqual([false, []]);
  });

  test('a replaced node is reported until it is readmitted', () => {
    const harness = begun();
    harness.replace('n3', { incarnation: 2 });
    expect(abstentions(harness, 'n3')).toEqual([{ type: 'abstains', reason: 'replaced' }]);
    changed(harness, 'n1', ['n1', 'n2', 'n3#2']);
    reboot(harness, 'n3', { incarnation: 2 });
    expect(abstentions(harness, 'n3')).toEqual([]);
  });

  test('a node that started without members can restart with them', () => {
    const harness = new Harness();
    harness.releases.set('n4', casPaxos({ cluster: 'test' }));
    harness.join('n4');
    harness.upgrade('n4', harness.protocol);
    expect(harness.state('n4').configurationHash).toBe(harness.state('n1').configurationHash);
  });
});

describe('key migration', () => {
  /** Returns a copy of n1 during a membership change, with keys that n2 proposed. */
  function migrating(keys: readonly string[], hasLostState = false): CasState {
    const s = copyOf(new Harness(), { hasLostState });
    s.members = { ...s.members, next: s.members.voters };
    const cell = { promised: B3, vote: null };
    for (const key of keys) s.slots.set(key, { key, saved: cell, asked: cell, durable: cell, written: null });
    return s;
  }

  test('a voter that has lost records migrates nothing', () => {
    expect(keysToMigrate(migrating(['a'], true))).toBeNull();
  });

  test.each([
    [256, true],
    [257, false],
  ])('%i keys of other proposers keep their order: %s', (length, isInOrder) => {
    const keys = Array.from({ length }, (_, i) => `key ${i}`);
    const migrated = [...keysToMigrate(migrating(keys))!];
    expect(migrated.join() === keys.join()).toBe(isInOrder);
    expect(migrated.sort()).toEqual(keys.sort());
  });
});
