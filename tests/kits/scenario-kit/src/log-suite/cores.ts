/** Scripted scenarios for the cores of Raft and Multi-Paxos. */
import type { CoreOf, Input, ProtocolTypes, SlowLinkHint } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import type { Scenario } from '../scenario.ts';

/** The fields that the states of both cores have. */
interface LogState {
  readonly role: string;
  readonly leader: string | null;
  readonly taking: { readonly name: string; readonly index: number } | null;
}

type LogTypes = ProtocolTypes & { readonly input: SlowLinkHint };
type Harness = Scenario<LogTypes, CoreOf<LogTypes> & { readonly state: LogState }>;

/** The steps in which the harnesses of the protocols differ. */
export interface CoreSubject {
  /** Returns the nodes n1, n2 and n3, without a leader. */
  start(options?: object): Harness;
  /** Makes n1 the leader, and lets all nodes acknowledge it. */
  elect(harness: Harness): void;
  /** Makes n1 the leader with the vote of n2. Its messages to n3 are still in flight afterwards. */
  electWithoutN3(harness: Harness): void;
  /** Returns the hint that n1 is down, and holds no lease. */
  leaderDownHint(harness: Harness): Input<LogTypes>;
}

export function testCores(subject: CoreSubject): void {
  describe('the slow-link hint', () => testSlowLinks(subject));
  describe('the snapshot threshold', () => testSnapshotThreshold(subject));
}

function testSlowLinks(subject: CoreSubject): void {
  /** n1 leads with lease reads, and the election timeout is 300 ms. */
  function cluster() {
    const timeouts = { electionTimeoutMs: { min: 300, max: 300 }, heartbeatMs: 50 };
    const harness = subject.start({ ...timeouts, leaseReads: { maxDriftPpm: 0 } });
    subject.elect(harness);

    /** Runs one node and the leader with hints. The leader's messages do not arrive. */
    const passWithHints = (ms: number, id: string, peer: string, maxSilenceMs = 10_000): void => {
      for (const end = harness.now + ms; harness.now < end;) {
        harness.now += 100;
        harness.step(id, { type: 'slowLink', peer, maxSilenceMs });
        for (const envelope of harness.take({ to: 'n1' })) harness.deliver(envelope);
        for (const each of new Set([id, 'n1'])) harness.wake(each, harness.now);
        harness.drop({ from: 'n1' });
      }
    };
    return { harness, passWithHints };
  }

  test.each([
    ['n2', 'n1'],
    ['n1', 'n2'],
  ])('hints on %s about %s keep the leader, but do not lengthen its lease', (id, peer) => {
    const { harness, passWithHints } = cluster();
    const read = () => harness.answerTo(harness.request('n1', { type: 'read' }));
    expect(read()).toMatchObject({ outcome: 'readable' });
    passWithHints(300, id, peer);
    expect(read()).toBeUndefined();
    passWithHints(1_000, id, peer);
    expect([harness.state('n1').role, harness.state(id).leader]).toEqual(['leader', 'n1']);
  });

  test.each([
    ['n2', 'n1'],
    ['n1', 'n2'],
  ])('hints on %s about %s have no effect after maxSilenceMs', (id, peer) => {
    const { harness, passWithHints } = cluster();
    passWithHints(700, id, peer, 500);
    expect(harness.state(id).leader).toBe('n1');
    passWithHints(100, id, peer, 500);
    expect(harness.state(id).leader).toBeNull();
  });

  test.each([
    ['n2', 'n3'],
    ['n1', 'stranger'],
  ])('hints on %s about %s are ignored', (id, peer) => {
    const { harness, passWithHints } = cluster();
    passWithHints(300, id, peer);
    expect(harness.state(id).leader).toBeNull();
  });

  test('a hint is ignored until a heartbeat is overdue', () => {
    const { harness } = cluster();
    harness.now += 50;
    harness.step('n2', { type: 'slowLink', peer: 'n1', maxSilenceMs: 1_000 });
    expect(harness.waiting({ from: 'n2' })).toEqual([]);
  });

  test.each([false, true])('a hinted follower supports a candidate only after a leader-down hint (%s)', (isDown) => {
    const { harness, passWithHints } = cluster();
    passWithHints(1_000, 'n2', 'n1');
    if (isDown) harness.step('n2', subject.leaderDownHint(harness));
    harness.wake('n3', harness.now);
    harness.settle(['n2', 'n3']);
    expect(harness.state('n3').role === 'leader').toBe(isDown);
  });

  test('a follower acknowledges nothing after a hint until its term or promise is durable', () => {
    const harness = subject.start();
    subject.electWithoutN3(harness);
    harness.deliver({ from: 'n1', to: 'n3' });
    harness.drop({ from: 'n3' });
    harness.now += 60;
    harness.step('n3', { type: 'slowLink', peer: 'n1', maxSilenceMs: 1_000 });
    expect([harness.state('n3').leader, harness.waiting({ from: 'n3' })]).toEqual(['n1', []]);
  });

  test('a node expects frames from all peers, unless it follows a leader', () => {
    const expected = (harness: Harness, id: string) =>
      ['n1', 'n2', 'n3'].filter((peer) => peer !== id && harness.node(id).core.slowLinkHooks!().expectsFrames(peer));
    const { harness } = cluster();
    expect(expected(harness, 'n1')).toEqual(['n2', 'n3']);
    expect(expected(harness, 'n2')).toEqual(['n1']);
    expect(expected(subject.start(), 'n2')).toEqual(['n1', 'n3']);
  });
}

function testSnapshotThreshold(subject: CoreSubject): void {
  test.each([
    [100, 1_000],
    [50, 500],
    [0, 100],
  ])(
    'after a snapshot of 1,000 bytes, snapshotAfterPercent %i waits for %i bytes of log',
    (percent, thresholdBytes) => {
      const harness = subject.start({ snapshotAfterBytes: 100, snapshotAfterPercent: percent });
      subject.elect(harness);
      harness.slow.add('n1');
      const state = harness.state('n1');
      const writeUntilSnapshot = (): void => {
        while (state.taking === null) {
          harness.propose('n1', 'abcdefgh'); // 40 bytes with the overhead of an entry.
          harness.settle();
        }
      };
      writeUntilSnapshot();
      const { name, index } = state.taking!;
      harness.step('n1', {
        type: 'snapshotted',
        name,
        index,
        info: { name, bytes: 1_000, checksum: '0'.repeat(16), damaged: false },
      });
      writeUntilSnapshot();
      expect(state.taking!.index - index).toBe(Math.floor(thresholdBytes / 40) + 1);
    },
  );
}
