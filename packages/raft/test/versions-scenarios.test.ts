/** Stories of upgrades, by hand. What happened is in `golden/`, message by message; what is not in version 1 says so. */
import { expect, test } from 'vitest';
import { Hand, NEXT, THIS } from './harness.js';
import { Transcript } from './transcript.js';

const golden = (transcript: Transcript, name: string): Promise<void> =>
  expect(transcript.toString()).toMatchFileSnapshot(`golden/${name}.txt`);

const spoken = (hand: Hand): number[] => hand.ids.map((id) => hand.state(id).version.spoken);

test('a rolling upgrade: one node after the other is started as the next release; with the last the version is raised', async () => {
  const hand = new Hand(3);
  hand.elect('n1');
  for (const id of ['n3', 'n2']) {
    hand.install(id, NEXT);
    hand.heartbeat('n1');
    hand.heartbeat('n1');
  }
  const transcript = new Transcript(hand);
  transcript.scene('n1, the last of the older release, is started as the next one; n2 is elected');
  hand.install('n1', NEXT);
  hand.elect('n2');
  transcript.scene('all have announced version 2: who goes on promises to read it');
  hand.heartbeat('n2');
  transcript.scene('all have promised: it is spoken');
  hand.heartbeat('n2');
  hand.propose('n2', 'first in version 2');
  hand.settle();
  hand.heartbeat('n2');
  transcript.logs();
  await golden(transcript, 'upgrade');
  expect(spoken(hand)).toEqual([2, 2, 2]);
});

test('the way back: one node is told to speak version 1, all do; after a snapshot the older release starts', async () => {
  const hand = new Hand(3, { keepBytes: 0 }, undefined, NEXT);
  hand.elect('n1');
  for (let i = 0; i < 4; i++) hand.heartbeat('n1');
  expect(spoken(hand)).toEqual([2, 2, 2]);
  const transcript = new Transcript(hand);
  transcript.scene('n3 comes back with maxVersion 1');
  hand.install('n3', NEXT, { maxVersion: 1 });
  hand.heartbeat('n1');
  transcript.scene('nobody speaks version 2 any more, all read it still');
  hand.heartbeat('n1');
  transcript.scene('nor need anybody read it');
  hand.heartbeat('n1');
  hand.heartbeat('n1');
  transcript.scene('n3 has records of version 2, until it takes a snapshot');
  expect(() => hand.install('n3', THIS)).toThrow('start the newer software again');
  hand.install('n3', NEXT);
  hand.heartbeat('n1');
  hand.step('n3', { type: 'takeSnapshot' });
  hand.settle();
  transcript.scene('n3 is started as the older release');
  hand.install('n3', THIS, {});
  hand.heartbeat('n1');
  hand.propose('n1', 'and on');
  hand.settle();
  hand.heartbeat('n1');
  transcript.logs();
  await golden(transcript, 'way-back');
  expect(hand.applied('n3')).toEqual(['', 'and on']);
});

test('a node is taken back to the older release in the very moment in which the version is raised', async () => {
  const hand = new Hand(3, {}, undefined, NEXT);
  hand.elect('n1', ['n1', 'n2']);
  hand.heartbeat('n1');
  const transcript = new Transcript(hand);
  transcript.scene('n1 has heard that all speak version 2; n3 is started as the older release');
  hand.install('n3', THIS);
  hand.heartbeat('n1');
  transcript.scene('n3 can’t take what follows. The others go on in version 1');
  hand.propose('n1', 'without n3');
  hand.settle();
  hand.heartbeat('n1');
  transcript.scene('n3 is started as the next release again');
  hand.install('n3', NEXT);
  for (let i = 0; i < 4; i++) hand.heartbeat('n1');
  transcript.logs();
  await golden(transcript, 'back-too-late');
  expect(spoken(hand)).toEqual([2, 2, 2]);
  expect(hand.applied('n3')).toEqual(['without n3']);
});

test('R45: a member whose own tail still lowers the version is told nothing newer: the older release can start on its disk', () => {
  const hand = new Hand(3, {}, undefined, NEXT);
  hand.elect('n1', ['n1', 'n2']);
  hand.heartbeat('n1');
  hand.heartbeat('n1');
  expect(hand.state('n3').version).toMatchObject({ spoken: 1, readable: 2 });

  // n3 leads, is told to speak version 1, and writes so: nobody else hears of it.
  hand.install('n3', NEXT, { maxVersion: 1 });
  hand.now += 1000;
  for (let tries = 0; tries < 5 && hand.state('n3').role !== 'leader'; tries++) {
    hand.step('n3', { type: 'timeout' });
    hand.settle();
  }
  hand.timeout('n3');
  hand.wire = [];
  hand.persist('n3');
  hand.install('n3', NEXT, {});
  expect(hand.state('n3').version).toMatchObject({ spoken: 1, readable: 1 });

  // The next leader knows how far n3 agrees with it. What it sends n3 beyond that is lost.
  hand.elect('n1', ['n1', 'n2']);
  for (let round = 0; round < 4; round++) {
    hand.timeout('n1');
    for (let letter = hand.wire.shift(); letter !== undefined; letter = hand.wire.shift())
      if (letter.to !== 'n3' || letter.message.type !== 'appendEntries' || letter.message.entries.length === 0)
        hand.deliver(letter);
    hand.persist('n2');
    hand.persist('n3');
  }
  expect(hand.state('n1').progress.get('n3')!.matchIndex).toBeGreaterThanOrEqual(hand.state('n1').version.index);
  expect(spoken(hand)).toEqual([1, 1, 1]);

  for (let round = 0; round < 4; round++) hand.heartbeat('n1');
  expect(spoken(hand)).toEqual([2, 2, 2]);
});
