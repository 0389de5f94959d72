/** Scripted membership scenarios. `golden/` has their transcripts. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';
import { Transcript } from '../transcript.ts';

const golden = (transcript: Transcript, name: string): Promise<void> =>
  expect(transcript.toString()).toMatchFileSnapshot(`../golden/${name}.txt`);

test('R33: one call replaces a member through learner, joint and final configurations', async () => {
  const harness = new Harness(4, {}, ['n1', 'n2', 'n3']);
  harness.elect('n1');
  harness.propose('n1', 'before');
  harness.settle();
  harness.heartbeat('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n4 takes the place of n3');
  const ref = harness.change('n1', 'n1 n2 n4');
  harness.settle();
  transcript.scene('n3 hears that it is out');
  harness.stabilize();
  transcript.logs();
  await golden(transcript, 'replace');
  expect(harness.outcome('n1', ref)).toBe('changed');
  for (const id of ['n1', 'n2', 'n3'])
    expect(
      harness.state(id).configuration.voters.map((voter) => voter.id),
      id,
    ).toEqual(['n1', 'n2', 'n4']);
});

test('if the leader crashes during joint consensus, the next leader completes the change', async () => {
  const harness = new Harness(4, {}, ['n1', 'n2', 'n3']);
  harness.elect('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n1 leads to {n1 n2 n4}, and crashes when both halves have the joint configuration');
  harness.change('n1', 'n1 n2 n4');
  for (let i = 0; i < 90 && harness.state('n4').configuration.outgoing === null; i++) {
    const envelope = harness.mail.shift();
    if (envelope !== undefined) harness.deliver(envelope);
    else for (const id of harness.ids) harness.flush(id);
  }
  for (const id of harness.ids) harness.flush(id);
  harness.drop();
  harness.restart('n1');
  transcript.logs();
  transcript.scene('n2 is elected by both halves');
  harness.elect('n2', ['n2', 'n3', 'n4']);
  transcript.scene('and leaves the joint configuration');
  harness.stabilize(['n2', 'n3', 'n4']);
  transcript.logs();
  await golden(transcript, 'joint-and-crash');
  expect(harness.state('n4').configuration).toMatchObject({ outgoing: null, voters: [{}, {}, { id: 'n4' }] });
});

test('a removed leader leads until its removal is committed, then sends TimeoutNow', async () => {
  const harness = new Harness(3);
  harness.elect('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n1 is to leave');
  const ref = harness.change('n1', 'n2 n3');
  harness.settle();
  harness.stabilize();
  transcript.logs();
  await golden(transcript, 'leader-leaves');
  expect(harness.outcome('n1', ref)).toBe('changed');
});

test('an unreplicated change is rolled back when its leader is deposed', async () => {
  const harness = new Harness(3);
  harness.elect('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n1 leaves out n3, and is cut off');
  const ref = harness.appendChange('n1', 'n1 n2');
  harness.flush('n1');
  harness.drop();
  transcript.scene('n2 leads, in the configuration of before');
  harness.elect('n2', ['n2', 'n3']);
  transcript.scene('n1 is back');
  harness.heartbeat('n2');
  harness.heartbeat('n2');
  transcript.logs();
  await golden(transcript, 'change-falls');
  expect(harness.outcome('n1', ref)).toBe('unknown');
  expect(harness.state('n1').configuration.voters).toHaveLength(3);
});

test('leadership is transferred to a lagging follower while commands are in flight', async () => {
  const harness = new Harness(3);
  harness.elect('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n1 has a command that only n3 has');
  const ref = harness.propose('n1', 'under way');
  harness.settle(['n1', 'n3']);
  transcript.scene('n1 is to hand over to n2');
  harness.transfer('n1', 'n2');
  harness.propose('n1', 'too late');
  harness.heartbeat('n1');
  harness.heartbeat('n2');
  transcript.logs();
  await golden(transcript, 'transfer');
  expect(harness.outcome('n1', ref)).toBe('applied');
  expect(harness.state('n2').role).toBe('leader');
  expect(harness.applied('n2')).toEqual(['under way']);
});
