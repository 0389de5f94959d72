/** Upgrades and rollbacks: which release may run when, and that no node receives a format that it cannot read. */
import { describe, expect, test } from 'vitest';
import type { NewerDisk, RaftOptions } from '../../src/index.ts';
import type { Version } from '../../src/upgrades/version.ts';
import { nextVersion } from '../../src/upgrades/version-negotiation.ts';
import { Harness, NEXT, THIS } from '../harness.ts';
import { inject } from '../message-builders.ts';

const versionOf = (harness: Harness, id: string): string => {
  const { spoken, readable } = harness.state(id).version;
  return `${spoken}/${readable}`;
};

const versionsOf = (harness: Harness): string[] => harness.ids.map((id) => versionOf(harness, id));

/** Runs heartbeat rounds until the version is stable. */
function rounds(harness: Harness, leader = 'n1', count = 6): void {
  for (let i = 0; i < count; i++) harness.heartbeat(leader);
}

/** Like `harness.settle()`, but this node's writes never complete. */
function settleWithout(harness: Harness, idle: string): void {
  for (let left = 1000; left > 0; left--) {
    const envelope = harness.mail.shift();
    const writer = harness.ids.find((id) => id !== idle && harness.node(id).writing.length > 0);
    if (envelope !== undefined) harness.deliver(envelope);
    else if (writer !== undefined) harness.flush(writer);
    else return;
  }
  throw new Error('the cluster never becomes idle');
}

/** A cluster in which all nodes run the next release and write version 2. */
function upgraded(count = 3, initialMembers?: readonly string[], options: Partial<RaftOptions> = {}): Harness {
  const harness = new Harness(count, options, initialMembers, NEXT);
  harness.elect('n1');
  rounds(harness);
  return harness;
}

/** The same cluster after n2 was restarted with `maxVersion` 1. */
function lowered(): Harness {
  const harness = upgraded();
  harness.upgrade('n2', NEXT, { maxVersion: 1 });
  rounds(harness);
  expect(versionsOf(harness)).toEqual(['1/1', '1/1', '1/1']);
  return harness;
}

const refusalOf = (act: () => void): NewerDisk => {
  try {
    act();
  } catch (error) {
    return error as NewerDisk;
  }
  throw new Error('the start was not rejected');
};

test('R45: every version change terminates and never writes a version that need not be readable', () => {
  const all: Version[] = [1, 2, 3, 4].flatMap((spoken) =>
    [1, 2, 3, 4].filter((readable) => readable >= spoken).map((readable) => ({ spoken, readable })),
  );
  for (const from of all)
    for (const wanted of [1, 2, 3, 4]) {
      let at = from;
      for (let steps = 0; steps < 4; steps++) {
        const next = nextVersion(at, wanted);
        if (next === null) break;
        expect(next.spoken).toBeLessThanOrEqual(next.readable);
        // Each step changes one number: the previous write version stays readable, and the new one was already
        // readable.
        expect(next.spoken).toBeLessThanOrEqual(at.readable);
        expect(at.spoken).toBeLessThanOrEqual(next.readable);
        at = next;
      }
      expect(at).toEqual({ spoken: wanted, readable: wanted });
    }
});

describe('the version is raised', () => {
  test('only once all members have announced it', () => {
    const harness = new Harness(3);
    harness.elect('n1');
    for (const id of ['n3', 'n2']) {
      harness.upgrade(id, NEXT);
      rounds(harness);
      expect(versionsOf(harness)).toEqual(['1/1', '1/1', '1/1']);
    }
    harness.upgrade('n1', NEXT);
    harness.elect('n2');
    rounds(harness, 'n2');
    expect(versionsOf(harness)).toEqual(['2/2', '2/2', '2/2']);
    harness.propose('n2', 'in version 2');
    expect(harness.take('n2', 'n3').message.version).toBe(2);
  });

  test('on a single node, even under constant reads', () => {
    const harness = new Harness(1, {}, undefined, NEXT);
    harness.elect('n1');
    for (let i = 0; i < 4; i++) {
      harness.now++;
      harness.read('n1');
      harness.settle();
    }
    expect(versionOf(harness, 'n1')).toBe('2/2');
  });

  test('R45: not while a learner announces a lower version', () => {
    const harness = new Harness(3, {}, ['n1', 'n2']);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2', 'n3');
    harness.settle();
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    for (const id of ['n1', 'n2']) harness.upgrade(id, NEXT);
    harness.elect('n1');
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['1/1', '1/1', '1/1']);
    harness.upgrade('n3', NEXT);
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['2/2', '2/2', '2/2']);
  });

  test('R45: not while a member is unreachable, because it may return with an older release', () => {
    const harness = lowered();
    for (let i = 0; i < 10; i++) harness.heartbeat('n1', ['n1', 'n2']);
    harness.upgrade('n2', NEXT, { maxVersion: null });
    for (let i = 0; i < 10; i++) harness.heartbeat('n1', ['n1', 'n2']);
    expect(harness.state('n1').progress.get('n2')!.speaks).toBe(2);
    expect(versionOf(harness, 'n1')).toBe('1/1');
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['2/2', '2/2', '2/2']);
  });

  test('R45: based on current announcements, not on late ones from before a downgrade', () => {
    const harness = new Harness(3);
    harness.upgrade('n3', NEXT);
    harness.elect('n1');
    harness.step('n1', { type: 'timeout' });
    harness.heartbeat('n1', ['n1', 'n2']);
    harness.now = harness.core('n1').deadline();
    harness.step('n1', { type: 'timeout' });
    harness.deliver(harness.take('n1', 'n3'));
    const late = harness.take('n3', 'n1', 'appendEntriesResult');
    harness.settle();
    harness.upgrade('n3', THIS);
    rounds(harness);
    expect(harness.state('n1').progress.get('n3')!.speaks).toBe(1);
    harness.deliver(late);
    expect(harness.state('n1').progress.get('n3')!.speaks).toBe(1);
  });
});

describe('each step waits until the previous one is durable on all members', () => {
  const stubborn = (maxVersion: number | null): Harness => {
    const harness = maxVersion === null ? lowered() : upgraded();
    harness.upgrade('n2', NEXT, { maxVersion });
    for (let i = 0; i < 8; i++) {
      harness.now = harness.core('n1').deadline();
      harness.step('n1', { type: 'timeout' });
      settleWithout(harness, 'n3');
    }
    expect(harness.state('n1').progress.get('n3')!.ackedRound).toBe(harness.state('n1').round);
    return harness;
  };

  test('R45: no node writes a version before all have agreed to read it', () => {
    const harness = stubborn(null);
    expect(versionsOf(harness)).toEqual(['1/2', '1/2', '1/2']);
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['2/2', '2/2', '2/2']);
  });

  test('R45: no node may drop support for a version before all have stopped writing it', () => {
    const harness = stubborn(1);
    expect(versionsOf(harness)).toEqual(['1/2', '1/2', '1/2']);
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['1/1', '1/1', '1/1']);
  });
});

describe('the older release', () => {
  test('starts on the newer release’s storage if the version was not raised', () => {
    const harness = new Harness(3);
    harness.elect('n1');
    harness.upgrade('n3', NEXT);
    rounds(harness);
    harness.upgrade('n3', THIS);
    rounds(harness);
    harness.propose('n1', 'goes on');
    harness.settle();
    harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(['goes on']);
  });

  test('fails with a remedy and changes nothing once the version was raised', () => {
    const harness = upgraded();
    const before = harness.node('n3').records.length;
    const refusal = refusalOf(() => harness.upgrade('n3', THIS));
    expect(refusal).toMatchObject({ code: 'raft-newer-disk', version: 2, highest: 1 });
    expect(refusal.message).toContain('Start the newer release again');
    expect(harness.node('n3').records).toHaveLength(before);
    harness.upgrade('n3', NEXT);
    rounds(harness);
    expect(versionOf(harness, 'n3')).toBe('2/2');
  });

  test('R45: does not start after the node agreed to read version 2, even if nothing was written in it', () => {
    const harness = new Harness(3, {}, undefined, NEXT);
    harness.elect('n1');
    while (versionOf(harness, 'n1') === '1/1') harness.heartbeat('n1');
    expect(versionsOf(harness)).toEqual(['1/2', '1/2', '1/2']);
    expect(harness.node('n3').records.every(({ bytes }) => bytes[0] === 1)).toBe(true);
    expect(refusalOf(() => harness.upgrade('n3', THIS)).code).toBe('raft-newer-disk');
  });

  test('R45: stops at a version entry that it cannot read, emits one event, and continues after an upgrade', () => {
    const harness = new Harness(3, {}, undefined, NEXT);
    harness.elect('n1', ['n1', 'n2']);
    harness.heartbeat('n1');
    harness.drop();
    // All nodes have announced version 2. The entry is in flight when n3 is downgraded.
    harness.upgrade('n3', THIS);
    rounds(harness);
    harness.propose('n1', 'without it');
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['1/2', '1/2', '1/1']);
    expect(harness.state('n3').log.lastIndex).toBe(harness.state('n1').version.index - 1);
    expect(harness.state('n3').unsupportedVersion).toBe(2);
    const said = harness
      .node('n3')
      .outputs.filter((output) => output.type === 'event' && output.event.type === 'version');
    expect(said).toMatchObject([{ event: { what: 'refused', readable: 2 } }]);
    harness.upgrade('n3', NEXT);
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['2/2', '2/2', '2/2']);
    expect(harness.applied('n3')).toEqual(['without it']);
  });

  test('R45: is sent only the version entry on each heartbeat, and no later entries', () => {
    const harness = new Harness(3, { appendBytes: 1 }, undefined, NEXT);
    harness.elect('n1', ['n1', 'n2']);
    harness.heartbeat('n1');
    harness.upgrade('n3', THIS);
    rounds(harness);
    for (let i = 0; i < 8; i++) harness.propose('n1', 'without it');
    harness.settle();
    const entries: number[] = [];
    harness.watch = (_id, _input, outputs) => {
      for (const output of outputs)
        if (output.type === 'send' && output.message.type === 'appendEntries' && [output.to].flat().includes('n3'))
          entries.push(...output.message.entries.map(({ index }) => index));
    };
    rounds(harness, 'n1', 10);
    const { index } = harness.state('n1').version;
    expect(entries).toEqual(Array(10).fill(index));
  });

  test('R45: stops reporting an unsupported version once it is leader, because that version was never committed', () => {
    const harness = new Harness(3, {}, undefined, NEXT);
    harness.elect('n1', ['n1', 'n2']);
    harness.heartbeat('n1');
    harness.drop();
    harness.upgrade('n3', THIS);
    harness.heartbeat('n1', ['n1', 'n3']);
    expect(harness.state('n3').unsupportedVersion).toBe(2);
    harness.elect('n3', ['n2', 'n3']);
    expect(harness.state('n3').unsupportedVersion).toBe(0);
  });

  test('R45: is rejected as a new voter with a remedy, and accepted after an upgrade', () => {
    const harness = upgraded(4, ['n1', 'n2', 'n3']);
    harness.upgrade('n4', THIS);
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle();
    rounds(harness);
    expect(harness.answer('n1', ref)).toMatchObject({ answer: { outcome: 'refused', reason: 'older-version' } });
    harness.upgrade('n4', NEXT);
    rounds(harness);
    const again = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle();
    rounds(harness);
    expect(harness.outcome('n1', again)).toBe('changed');
    expect(versionOf(harness, 'n4')).toBe('2/2');
  });

  test('R45: rejects a snapshot that requires a newer version', () => {
    const harness = upgraded(4, ['n1', 'n2', 'n3'], { keepBytes: 0 });
    harness.propose('n1', 'before');
    harness.settle();
    harness.step('n1', { type: 'takeSnapshot' });
    harness.settle();
    harness.upgrade('n4', THIS);
    harness.change('n1', 'n1 n2 n3', 'n4');
    harness.settle();
    rounds(harness, 'n1', 10);
    expect(harness.state('n4')).toMatchObject({ unsupportedVersion: 2, commitIndex: 0, snapshot: null });
    harness.upgrade('n4', NEXT);
    rounds(harness, 'n1', 20);
    expect(harness.applied('n4')).toEqual(['before']);
    expect(versionOf(harness, 'n4')).toBe('2/2');
  });
});

describe('rollback', () => {
  test('maxVersion on one node lowers the cluster’s version, and the older release starts after a snapshot', () => {
    const harness = upgraded();
    harness.upgrade('n3', NEXT, { maxVersion: 1 });
    rounds(harness);
    expect(versionsOf(harness)).toEqual(['1/1', '1/1', '1/1']);
    harness.propose('n1', 'in version 1');
    expect(harness.take('n1', 'n2').message.version).toBeUndefined();
    rounds(harness);
    expect(refusalOf(() => harness.upgrade('n3', THIS)).code).toBe('raft-newer-disk');
    harness.upgrade('n3', NEXT, { maxVersion: 1 });
    rounds(harness);
    harness.step('n3', { type: 'takeSnapshot' });
    harness.settle();
    harness.upgrade('n3', THIS, { maxVersion: null });
    rounds(harness);
    harness.propose('n1', 'and on');
    harness.settle();
    harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(['in version 1', 'and on']);
  });
});

test('R45: the version is rolled back when its entry is truncated', () => {
  const harness = new Harness(3, {}, undefined, NEXT);
  harness.elect('n1');
  while (versionOf(harness, 'n1') !== '1/2') harness.heartbeat('n1');
  harness.now = harness.core('n1').deadline();
  harness.step('n1', { type: 'timeout' });
  harness.settle(['n1']);
  expect(versionsOf(harness)).toEqual(['2/2', '1/2', '1/2']);
  harness.elect('n2', ['n2', 'n3']);
  harness.heartbeat('n2');
  harness.heartbeat('n2');
  expect(harness.state('n1').versions).toEqual(harness.state('n2').versions);
});

test('R45: a removed node gets responses in the version of its requests', () => {
  const harness = upgraded();
  const ref = harness.change('n1', 'n1 n2');
  harness.settle();
  harness.stabilize();
  expect(harness.outcome('n1', ref)).toBe('changed');
  harness.now += 1000;
  const { term, log } = harness.state('n2');
  const { lastIndex, lastTerm } = log;
  const preVote = { type: 'preVote', term: term + 1, incarnation: 1, lastIndex, lastTerm } as const;
  inject(harness, 'n3', 'n2', preVote);
  expect(harness.take('n2', 'n3').message.version).toBeUndefined();
  inject(harness, 'n3', 'n2', { ...preVote, version: 2 });
  expect(harness.take('n2', 'n3').message.version).toBe(2);
});

test('R45: an older leader replicates to a node that missed its own removal and a rollback', () => {
  const harness = upgraded(4);
  const others = ['n1', 'n2', 'n3'];
  harness.change('n1', 'n1 n2 n3');
  harness.settle(others);
  harness.upgrade('n2', NEXT, { maxVersion: 1 });
  // The leader eventually stops notifying n4.
  for (let i = 0; i < 80; i++) harness.heartbeat('n1', others);
  harness.step('n2', { type: 'takeSnapshot' });
  harness.settle(others);
  harness.upgrade('n2', THIS, { maxVersion: null });
  harness.elect('n2', others);
  expect(versionsOf(harness)).toEqual(['1/1', '1/1', '1/1', '2/2']);
  const ref = harness.change('n2', 'n1 n2 n3 n4');
  harness.settle();
  rounds(harness, 'n2', 20);
  expect(harness.outcome('n2', ref)).toBe('changed');
  expect(versionOf(harness, 'n4')).toBe('1/1');
});
