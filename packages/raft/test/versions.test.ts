/** Upgrades, and the way back: what may run when, and what nobody is ever told. See `version.ts`. */
import { describe, expect, test } from 'vitest';
import type { NewerDisk, RaftOptions } from '../src/index.js';
import { nextVersion } from '../src/upgrading.js';
import type { Version } from '../src/version.js';
import { Hand, NEXT, THIS } from './harness.js';
import { say } from './message-builders.js';

const versionOf = (hand: Hand, id: string): string => {
  const { spoken, readable } = hand.state(id).version;
  return `${spoken}/${readable}`;
};

const versionsOf = (hand: Hand): string[] => hand.ids.map((id) => versionOf(hand, id));

/** Rounds until nothing more changes. */
function rounds(hand: Hand, leader = 'n1', count = 6): void {
  for (let i = 0; i < count; i++) hand.heartbeat(leader);
}

/** As `hand.settle()`, but this node's disk does nothing: it hears, and answers what it may. */
function settleWithout(hand: Hand, idle: string): void {
  for (let left = 1000; left > 0; left--) {
    const letter = hand.wire.shift();
    const writer = hand.ids.find((id) => id !== idle && hand.nodes.get(id)!.writing.length > 0);
    if (letter !== undefined) hand.deliver(letter);
    else if (writer !== undefined) hand.persist(writer);
    else return;
  }
  throw new Error('it goes on for ever');
}

/** A cluster whose nodes all run the next release, and speak version 2. */
function upgraded(count = 3, founders?: readonly string[], options: Partial<RaftOptions> = {}): Hand {
  const hand = new Hand(count, options, founders, NEXT);
  hand.elect('n1');
  rounds(hand);
  return hand;
}

/** The same, after n2 was started so that it speaks version 1. */
function lowered(): Hand {
  const hand = upgraded();
  hand.install('n2', NEXT, { maxVersion: 1 });
  rounds(hand);
  expect(versionsOf(hand)).toEqual(['1/1', '1/1', '1/1']);
  return hand;
}

const refusalOf = (act: () => void): NewerDisk => {
  try {
    act();
  } catch (error) {
    return error as NewerDisk;
  }
  throw new Error('it was not refused');
};

test('R45: from each version to each there is a way, on which nothing is spoken that need not be read, and which ends', () => {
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
        // One of the two at a time: what was spoken before is read still, and what is spoken now was read before.
        expect(next.spoken).toBeLessThanOrEqual(at.readable);
        expect(at.spoken).toBeLessThanOrEqual(next.readable);
        at = next;
      }
      expect(at).toEqual({ spoken: wanted, readable: wanted });
    }
});

describe('the version is raised', () => {
  test('once all members have announced it, and by no one before', () => {
    const hand = new Hand(3);
    hand.elect('n1');
    for (const id of ['n3', 'n2']) {
      hand.install(id, NEXT);
      rounds(hand);
      expect(versionsOf(hand)).toEqual(['1/1', '1/1', '1/1']);
    }
    hand.install('n1', NEXT);
    hand.elect('n2');
    rounds(hand, 'n2');
    expect(versionsOf(hand)).toEqual(['2/2', '2/2', '2/2']);
    hand.propose('n2', 'in version 2');
    expect(hand.take('n2', 'n3').message.version).toBe(2);
  });

  test('by a single node too, and while it answers reads all the time', () => {
    const hand = new Hand(1, {}, undefined, NEXT);
    hand.elect('n1');
    for (let i = 0; i < 4; i++) {
      hand.now++;
      hand.read('n1');
      hand.settle();
    }
    expect(versionOf(hand, 'n1')).toBe('2/2');
  });

  test('R45: not while a learner speaks less', () => {
    const hand = new Hand(3, {}, ['n1', 'n2']);
    hand.elect('n1');
    const ref = hand.change('n1', 'n1 n2', 'n3');
    hand.settle();
    hand.calm();
    expect(hand.outcome('n1', ref)).toBe('changed');
    for (const id of ['n1', 'n2']) hand.install(id, NEXT);
    hand.elect('n1');
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['1/1', '1/1', '1/1']);
    hand.install('n3', NEXT);
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['2/2', '2/2', '2/2']);
  });

  test('R45: not while a member is silent: it may come back as older software', () => {
    const hand = lowered();
    for (let i = 0; i < 10; i++) hand.heartbeat('n1', ['n1', 'n2']);
    hand.install('n2', NEXT, { maxVersion: null });
    for (let i = 0; i < 10; i++) hand.heartbeat('n1', ['n1', 'n2']);
    expect(hand.state('n1').progress.get('n2')!.speaks).toBe(2);
    expect(versionOf(hand, 'n1')).toBe('1/1');
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['2/2', '2/2', '2/2']);
  });

  test('R45: by what is announced now, and not by what came late from before a node was started as older software', () => {
    const hand = new Hand(3);
    hand.install('n3', NEXT);
    hand.elect('n1');
    hand.step('n1', { type: 'timeout' });
    hand.heartbeat('n1', ['n1', 'n2']);
    hand.now = hand.core('n1').deadline();
    hand.step('n1', { type: 'timeout' });
    hand.deliver(hand.take('n1', 'n3'));
    const late = hand.take('n3', 'n1', 'appendEntriesResult');
    hand.settle();
    hand.install('n3', THIS);
    rounds(hand);
    expect(hand.state('n1').progress.get('n3')!.speaks).toBe(1);
    hand.deliver(late);
    expect(hand.state('n1').progress.get('n3')!.speaks).toBe(1);
  });
});

describe('each step waits until every disk has the one before', () => {
  const stubborn = (maxVersion: number | null): Hand => {
    const hand = maxVersion === null ? lowered() : upgraded();
    hand.install('n2', NEXT, { maxVersion });
    for (let i = 0; i < 8; i++) {
      hand.now = hand.core('n1').deadline();
      hand.step('n1', { type: 'timeout' });
      settleWithout(hand, 'n3');
    }
    expect(hand.state('n1').progress.get('n3')!.ackedRound).toBe(hand.state('n1').round);
    return hand;
  };

  test('R45: nobody speaks a version before all have promised to read it', () => {
    const hand = stubborn(null);
    expect(versionsOf(hand)).toEqual(['1/2', '1/2', '1/2']);
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['2/2', '2/2', '2/2']);
  });

  test('R45: nobody may forget a version before all have ceased to speak it', () => {
    const hand = stubborn(1);
    expect(versionsOf(hand)).toEqual(['1/2', '1/2', '1/2']);
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['1/1', '1/1', '1/1']);
  });
});

describe('older software', () => {
  test('starts again on a disk of the newer one, as long as the version was not raised', () => {
    const hand = new Hand(3);
    hand.elect('n1');
    hand.install('n3', NEXT);
    rounds(hand);
    hand.install('n3', THIS);
    rounds(hand);
    hand.propose('n1', 'goes on');
    hand.settle();
    hand.heartbeat('n1');
    expect(hand.applied('n3')).toEqual(['goes on']);
  });

  test('does not start once it was: it says what to do, and changes nothing', () => {
    const hand = upgraded();
    const before = hand.nodes.get('n3')!.records.length;
    const refusal = refusalOf(() => hand.install('n3', THIS));
    expect(refusal).toMatchObject({ code: 'raft-newer-disk', version: 2, highest: 1 });
    expect(refusal.message).toContain('start the newer software again');
    expect(hand.nodes.get('n3')!.records).toHaveLength(before);
    hand.install('n3', NEXT);
    rounds(hand);
    expect(versionOf(hand, 'n3')).toBe('2/2');
  });

  test('R45: does not start where it was promised to read version 2, though nothing was written in it', () => {
    const hand = new Hand(3, {}, undefined, NEXT);
    hand.elect('n1');
    while (versionOf(hand, 'n1') === '1/1') hand.heartbeat('n1');
    expect(versionsOf(hand)).toEqual(['1/2', '1/2', '1/2']);
    expect(hand.nodes.get('n3')!.records.every(({ bytes }) => bytes[0] === 1)).toBe(true);
    expect(refusalOf(() => hand.install('n3', THIS)).code).toBe('raft-newer-disk');
  });

  test('R45: that was started in that very moment follows up to there, says so once, and goes on when the newer one is back', () => {
    const hand = new Hand(3, {}, undefined, NEXT);
    hand.elect('n1', ['n1', 'n2']);
    hand.heartbeat('n1');
    hand.wire = [];
    // All have announced version 2; the entry is on its way when n3 is started as what it was before.
    hand.install('n3', THIS);
    rounds(hand);
    hand.propose('n1', 'without it');
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['1/2', '1/2', '1/1']);
    expect(hand.state('n3').log.lastIndex).toBe(hand.state('n1').version.index - 1);
    expect(hand.state('n3').missedVersion).toBe(2);
    const said = hand.nodes
      .get('n3')!
      .outputs.filter((output) => output.type === 'event' && output.event.type === 'version');
    expect(said).toMatchObject([{ event: { what: 'refused', readable: 2 } }]);
    hand.install('n3', NEXT);
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['2/2', '2/2', '2/2']);
    expect(hand.applied('n3')).toEqual(['without it']);
  });

  test('R45: is sent that one entry with each heartbeat, and nothing behind it', () => {
    const hand = new Hand(3, { appendBytes: 1 }, undefined, NEXT);
    hand.elect('n1', ['n1', 'n2']);
    hand.heartbeat('n1');
    hand.install('n3', THIS);
    rounds(hand);
    for (let i = 0; i < 8; i++) hand.propose('n1', 'without it');
    hand.settle();
    const entries: number[] = [];
    hand.watch = (_id, _input, outputs) => {
      for (const output of outputs)
        if (output.type === 'send' && output.message.type === 'appendEntries' && [output.to].flat().includes('n3'))
          entries.push(...output.message.entries.map(({ index }) => index));
    };
    rounds(hand, 'n1', 10);
    const { index } = hand.state('n1').version;
    expect(entries).toEqual(Array(10).fill(index));
  });

  test('R45: misses nothing any more when it leads: what it could not take was never committed', () => {
    const hand = new Hand(3, {}, undefined, NEXT);
    hand.elect('n1', ['n1', 'n2']);
    hand.heartbeat('n1');
    hand.wire = [];
    hand.install('n3', THIS);
    hand.heartbeat('n1', ['n1', 'n3']);
    expect(hand.state('n3').missedVersion).toBe(2);
    hand.elect('n3', ['n2', 'n3']);
    expect(hand.state('n3').missedVersion).toBe(0);
  });

  test('R45: is refused as a new voter, with what to do; newer software on its disk is taken', () => {
    const hand = upgraded(4, ['n1', 'n2', 'n3']);
    hand.install('n4', THIS);
    const ref = hand.change('n1', 'n1 n2 n3 n4');
    hand.settle();
    rounds(hand);
    expect(hand.answer('n1', ref)).toMatchObject({ answer: { outcome: 'refused', reason: 'older-version' } });
    hand.install('n4', NEXT);
    rounds(hand);
    const again = hand.change('n1', 'n1 n2 n3 n4');
    hand.settle();
    rounds(hand);
    expect(hand.outcome('n1', again)).toBe('changed');
    expect(versionOf(hand, 'n4')).toBe('2/2');
  });

  test('R45: takes no snapshot that it could not go on from', () => {
    const hand = upgraded(4, ['n1', 'n2', 'n3'], { keepBytes: 0 });
    hand.propose('n1', 'before');
    hand.settle();
    hand.step('n1', { type: 'takeSnapshot' });
    hand.settle();
    hand.install('n4', THIS);
    hand.change('n1', 'n1 n2 n3', 'n4');
    hand.settle();
    rounds(hand, 'n1', 10);
    expect(hand.state('n4')).toMatchObject({ missedVersion: 2, commitIndex: 0, snapshot: null });
    hand.install('n4', NEXT);
    rounds(hand, 'n1', 20);
    expect(hand.applied('n4')).toEqual(['before']);
    expect(versionOf(hand, 'n4')).toBe('2/2');
  });
});

describe('the way back', () => {
  test('one node is started with `maxVersion`, the cluster speaks that, and after a snapshot older software starts', () => {
    const hand = upgraded();
    hand.install('n3', NEXT, { maxVersion: 1 });
    rounds(hand);
    expect(versionsOf(hand)).toEqual(['1/1', '1/1', '1/1']);
    hand.propose('n1', 'in version 1');
    expect(hand.take('n1', 'n2').message.version).toBeUndefined();
    rounds(hand);
    expect(refusalOf(() => hand.install('n3', THIS)).code).toBe('raft-newer-disk');
    hand.install('n3', NEXT, { maxVersion: 1 });
    rounds(hand);
    hand.step('n3', { type: 'takeSnapshot' });
    hand.settle();
    hand.install('n3', THIS, { maxVersion: null });
    rounds(hand);
    hand.propose('n1', 'and on');
    hand.settle();
    hand.heartbeat('n1');
    expect(hand.applied('n3')).toEqual(['in version 1', 'and on']);
  });
});

test('R45: what is spoken falls with the log’s tail, like who takes part', () => {
  const hand = new Hand(3, {}, undefined, NEXT);
  hand.elect('n1');
  while (versionOf(hand, 'n1') !== '1/2') hand.heartbeat('n1');
  hand.now = hand.core('n1').deadline();
  hand.step('n1', { type: 'timeout' });
  hand.settle(['n1']);
  expect(versionsOf(hand)).toEqual(['2/2', '1/2', '1/2']);
  hand.elect('n2', ['n2', 'n3']);
  hand.heartbeat('n2');
  hand.heartbeat('n2');
  expect(hand.state('n1').versions).toEqual(hand.state('n2').versions);
});

test('R45: who was left out may run what it likes: it is answered in the version in which it asks', () => {
  const hand = upgraded();
  const ref = hand.change('n1', 'n1 n2');
  hand.settle();
  hand.calm();
  expect(hand.outcome('n1', ref)).toBe('changed');
  hand.now += 1000;
  const { term, log } = hand.state('n2');
  const { lastIndex, lastTerm } = log;
  const preVote = { type: 'preVote', term: term + 1, incarnation: 1, lastIndex, lastTerm } as const;
  say(hand, 'n3', 'n2', preVote);
  expect(hand.take('n2', 'n3').message.version).toBeUndefined();
  say(hand, 'n3', 'n2', { ...preVote, version: 2 });
  expect(hand.take('n2', 'n3').message.version).toBe(2);
});

test('R45: who was away while it was left out, and the version lowered, is fed by an older leader', () => {
  const hand = upgraded(4);
  const others = ['n1', 'n2', 'n3'];
  hand.change('n1', 'n1 n2 n3');
  hand.settle(others);
  hand.install('n2', NEXT, { maxVersion: 1 });
  // The leader gives up telling n4 after a while.
  for (let i = 0; i < 80; i++) hand.heartbeat('n1', others);
  hand.step('n2', { type: 'takeSnapshot' });
  hand.settle(others);
  hand.install('n2', THIS, { maxVersion: null });
  hand.elect('n2', others);
  expect(versionsOf(hand)).toEqual(['1/1', '1/1', '1/1', '2/2']);
  const ref = hand.change('n2', 'n1 n2 n3 n4');
  hand.settle();
  rounds(hand, 'n2', 20);
  expect(hand.outcome('n2', ref)).toBe('changed');
  expect(versionOf(hand, 'n4')).toBe('1/1');
});
