/** Scripted upgrade scenarios. `golden/` has their transcripts, which mark every version other than 1. */
import { expect, test } from 'vitest';
import { Harness, NEXT, THIS } from '../harness.ts';
import { Transcript } from '../transcript.ts';

const golden = (transcript: Transcript, name: string): Promise<void> =>
  expect(transcript.toString()).toMatchFileSnapshot(`../golden/${name}.txt`);

const writeVersions = (harness: Harness): number[] => harness.ids.map((id) => harness.state(id).version.spoken);

test('a rolling upgrade raises the version once the last node is upgraded', async () => {
  const harness = new Harness(3);
  harness.elect('n1');
  for (const id of ['n3', 'n2']) {
    harness.upgrade(id, NEXT);
    harness.heartbeat('n1');
    harness.heartbeat('n1');
  }
  const transcript = new Transcript(harness);
  transcript.scene('n1, the last of the older release, is started as the next one; n2 is elected');
  harness.upgrade('n1', NEXT);
  harness.elect('n2');
  transcript.scene('all have announced version 2: who goes on promises to read it');
  harness.heartbeat('n2');
  transcript.scene('all can read it: it becomes the write version');
  harness.heartbeat('n2');
  harness.propose('n2', 'first in version 2');
  harness.settle();
  harness.heartbeat('n2');
  transcript.logs();
  await golden(transcript, 'upgrade');
  expect(writeVersions(harness)).toEqual([2, 2, 2]);
});

test('a rollback with maxVersion lowers the version, and the older release starts after a snapshot', async () => {
  const harness = new Harness(3, { keepBytes: 0 }, undefined, NEXT);
  harness.elect('n1');
  for (let i = 0; i < 4; i++) harness.heartbeat('n1');
  expect(writeVersions(harness)).toEqual([2, 2, 2]);
  const transcript = new Transcript(harness);
  transcript.scene('n3 comes back with maxVersion 1');
  harness.upgrade('n3', NEXT, { maxVersion: 1 });
  harness.heartbeat('n1');
  transcript.scene('nobody speaks version 2 any more, all read it still');
  harness.heartbeat('n1');
  transcript.scene('nor need anybody read it');
  harness.heartbeat('n1');
  harness.heartbeat('n1');
  transcript.scene('n3 has records of version 2, until it takes a snapshot');
  expect(() => harness.upgrade('n3', THIS)).toThrow('Start the newer release again');
  harness.upgrade('n3', NEXT);
  harness.heartbeat('n1');
  harness.step('n3', { type: 'takeSnapshot' });
  harness.settle();
  transcript.scene('n3 is started as the older release');
  harness.upgrade('n3', THIS, {});
  harness.heartbeat('n1');
  harness.propose('n1', 'and on');
  harness.settle();
  harness.heartbeat('n1');
  transcript.logs();
  await golden(transcript, 'way-back');
  expect(harness.applied('n3')).toEqual(['and on']);
});

test('a node is downgraded at the moment when the version is raised', async () => {
  const harness = new Harness(3, {}, undefined, NEXT);
  harness.elect('n1', ['n1', 'n2']);
  harness.heartbeat('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n1 has heard that all speak version 2; n3 is started as the older release');
  harness.upgrade('n3', THIS);
  harness.heartbeat('n1');
  transcript.scene('n3 can’t take what follows. The others go on in version 1');
  harness.propose('n1', 'without n3');
  harness.settle();
  harness.heartbeat('n1');
  transcript.scene('n3 is started as the next release again');
  harness.upgrade('n3', NEXT);
  for (let i = 0; i < 4; i++) harness.heartbeat('n1');
  transcript.logs();
  await golden(transcript, 'back-too-late');
  expect(writeVersions(harness)).toEqual([2, 2, 2]);
  expect(harness.applied('n3')).toEqual(['without n3']);
});

test('R45: a member whose divergent suffix lowers the version receives nothing in the newer version', () => {
  const harness = new Harness(3, {}, undefined, NEXT);
  harness.elect('n1', ['n1', 'n2']);
  harness.heartbeat('n1');
  harness.heartbeat('n1');
  expect(harness.state('n3').version).toMatchObject({ spoken: 1, readable: 2 });

  // n3 is the leader and appends an entry that lowers the version to 1. No other node receives it.
  harness.upgrade('n3', NEXT, { maxVersion: 1 });
  harness.now += 1000;
  for (let tries = 0; tries < 5 && harness.state('n3').role !== 'leader'; tries++) {
    harness.step('n3', { type: 'timeout' });
    harness.settle();
  }
  harness.wake('n3');
  harness.drop();
  harness.flush('n3');
  harness.upgrade('n3', NEXT, {});
  expect(harness.state('n3').version).toMatchObject({ spoken: 1, readable: 1 });

  // The next leader knows how far n3 matches its log. Later messages to n3 are lost.
  harness.elect('n1', ['n1', 'n2']);
  for (let round = 0; round < 4; round++) {
    harness.wake('n1');
    for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
      if (envelope.to !== 'n3' || envelope.message.type !== 'appendEntries' || envelope.message.entries.length === 0)
        harness.deliver(envelope);
    harness.flush('n2');
    harness.flush('n3');
  }
  expect(harness.state('n1').progress.get('n3')!.matchIndex).toBeGreaterThanOrEqual(harness.state('n1').version.index);
  expect(writeVersions(harness)).toEqual([1, 1, 1]);

  for (let round = 0; round < 4; round++) harness.heartbeat('n1');
  expect(writeVersions(harness)).toEqual([2, 2, 2]);
});
