/** Scripted scenarios for the paper's known traps. `golden/` has their transcripts. */
import { describe, expect, test } from 'vitest';
import { Harness } from './harness.ts';
import { entry, termsOf } from './message-builders.ts';
import { Transcript } from './transcript.ts';

const golden = (transcript: Transcript, name: string): Promise<void> =>
  expect(transcript.toString()).toMatchFileSnapshot(`golden/${name}.txt`);

/** Gives each node a log with these terms. All nodes share the first entry. */
function withLogs(logs: Readonly<Record<string, readonly number[]>>, term: number): Harness {
  const harness = new Harness(Object.keys(logs).length);
  for (const [id, terms] of Object.entries(logs))
    harness.startWith(
      id,
      { type: 'hardState', term, votedFor: null },
      { type: 'entries', entries: terms.slice(1).map((each, i) => entry(i + 2, each)) },
    );
  harness.drop();
  return harness;
}

describe('Figure 7: the leader of term 8 repairs six divergent logs', () => {
  // n2 to n7 are the figure's (a) to (f).
  const LEADER = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
  const logs = {
    n1: LEADER,
    n2: [1, 1, 1, 4, 4, 5, 5, 6, 6],
    n3: [1, 1, 1, 4],
    n4: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    n5: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    n6: [1, 1, 1, 4, 4, 4, 4],
    n7: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  };

  test('all at once', async () => {
    const harness = withLogs(logs, 7);
    const transcript = new Transcript(harness);
    transcript.logs();
    transcript.scene('the election: (c) and (d) have more, and refuse');
    harness.wake('n1');
    harness.settle();
    transcript.scene('a heartbeat, with what is committed');
    harness.heartbeat('n1');
    transcript.logs();
    await golden(transcript, 'figure-7');
    for (const id of harness.ids) {
      expect(termsOf(harness, id), id).toEqual([...LEADER, 8]);
      expect(harness.state(id).commitIndex, id).toBe(11);
    }
  });

  test.each([
    ['(a) lacks an entry', 'n2', 1],
    ['(b) lacks six', 'n3', 1],
    ['(c) has one too many', 'n4', 0],
    ['(d) has two of a later term', 'n5', 0],
    ['(e) has some of an earlier term, and lacks others', 'n6', 1],
    ['(f) has two terms that no other node has', 'n7', 1],
  ] as const)('%s: as %s it rejects %i AppendEntries', (_, id, refusals) => {
    const harness = withLogs(logs, 7);
    harness.wake('n1');
    let refused = 0;
    for (let left = 1000; left > 0; left--) {
      const envelope = harness.mail.shift();
      if (envelope !== undefined) {
        const { from, message } = envelope;
        if (from === id && message.type === 'appendEntriesResult' && !message.result.matched) refused++;
        harness.deliver(envelope);
      } else for (const each of harness.ids) harness.flush(each);
    }
    expect(termsOf(harness, id)).toEqual([...LEADER, 8]);
    expect(refused).toBe(refusals);
  });
});

describe('Figure 8: an entry of an earlier term on a majority of disks', () => {
  /** Runs up to (c): n1 leads term 4 and has replicated its term 2 entry to n2 and n3. Only n1 has the term 4 entry. */
  function figure8(): { harness: Harness; transcript: Transcript } {
    const harness = new Harness(5, { appendBytes: 1 });
    const transcript = new Transcript(harness);
    const lead = (id: string, voters: readonly string[]) => {
      harness.now += 1000;
      for (let left = 100; left > 0 && harness.state(id).role !== 'leader'; left--) {
        const envelope = harness.mail.shift();
        const writer = [id, ...voters].find((each) => harness.node(each).writing.length > 0);
        if (envelope !== undefined) {
          if (envelope.to === id || voters.includes(envelope.to)) harness.deliver(envelope);
        } else if (writer !== undefined) harness.flush(writer);
        else harness.wake(id);
      }
    };
    transcript.scene('(a) n1 leads in term 2, and one follower has its entry');
    lead('n1', ['n2', 'n3']);
    harness.flush('n1');
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    harness.flush('n2');
    harness.drop();
    transcript.logs();
    transcript.scene('(b) n1 crashes, n5 leads in term 3 with another entry there');
    harness.restart('n1');
    lead('n5', ['n3', 'n4']);
    harness.flush('n5');
    harness.drop();
    transcript.logs();
    transcript.scene('(c) n5 crashes, n1 leads in term 4 and goes on with its entry of term 2');
    harness.restart('n5');
    lead('n1', ['n2', 'n3']);
    harness.flush('n1');
    harness.drop();
    harness.wake('n1'); // After the heartbeat, n2 reports that it has the entry, and n3 that it does not.
    for (const id of ['n2', 'n3']) {
      harness.deliver(harness.take('n1', id, 'appendEntries'));
      harness.deliver(harness.take(id, 'n1', 'appendEntriesResult'));
    }
    harness.deliver(harness.take('n1', 'n3', 'appendEntries'));
    harness.flush('n3');
    harness.deliver(harness.take('n3', 'n1', 'appendEntriesResult'));
    harness.drop();
    transcript.logs();
    return { harness, transcript };
  }

  test('(c) is not committed by being on a majority (R2), and (d) another leader overwrites it', async () => {
    const { harness, transcript } = figure8();
    expect(['n1', 'n2', 'n3'].map((id) => termsOf(harness, id)[1])).toEqual([2, 2, 2]);
    expect(harness.state('n1')).toMatchObject({ role: 'leader', term: 4, commitIndex: 0 });
    transcript.scene('(d) n1 crashes, n5 leads again and its entry takes that place everywhere');
    harness.restart('n1');
    harness.elect('n5', ['n3', 'n4', 'n5']);
    harness.heartbeat('n5');
    harness.heartbeat('n5');
    transcript.logs();
    await golden(transcript, 'figure-8-d');
    for (const id of harness.ids) expect(termsOf(harness, id)[1], id).toBe(3);
  });

  test('(e) is committed once a current-term entry is on a majority, and the rival cannot be elected', async () => {
    const { harness, transcript } = figure8();
    transcript.scene('(e) n1 brings its entry of term 4 to the same majority');
    harness.heartbeat('n1', ['n1', 'n2', 'n3']);
    harness.heartbeat('n1', ['n1', 'n2', 'n3']);
    expect(harness.state('n1').commitIndex).toBe(3);
    transcript.scene('n1 crashes, and n5 asks in vain');
    harness.restart('n1');
    harness.now += 1000;
    for (let tries = 0; tries < 3; tries++) {
      harness.wake('n5');
      harness.settle(['n2', 'n3', 'n4', 'n5']);
    }
    transcript.logs();
    await golden(transcript, 'figure-8-e');
    expect(harness.state('n5').role).not.toBe('leader');
    expect(termsOf(harness, 'n2').slice(0, 3)).toEqual([1, 2, 4]);
  });
});

describe('partitions', () => {
  test('a minority leader’s proposals are superseded, and its side rejoins without an election', async () => {
    const harness = new Harness(5);
    harness.elect('n1');
    const transcript = new Transcript(harness);
    transcript.scene('n1 and n2 are cut off, and n1 is proposed something');
    const lost = harness.propose('n1', 'lost');
    harness.settle(['n1', 'n2']);
    expect(harness.outcome('n1', lost)).toBeUndefined();
    transcript.scene('the others elect n3');
    harness.now += 1000;
    harness.step('n3', { type: 'timeout' });
    harness.settle(['n3', 'n4', 'n5']);
    const kept = harness.propose('n3', 'kept');
    harness.settle(['n3', 'n4', 'n5']);
    expect(harness.outcome('n3', kept)).toBe('applied');
    const { term } = harness.state('n3');
    transcript.scene('n1 notices that it hears no majority, and n2 asks whether it should stand');
    harness.step('n1', { type: 'timeout' });
    harness.step('n2', { type: 'timeout' });
    harness.settle(['n1', 'n2']);
    transcript.logs();
    transcript.scene('all are connected again');
    harness.heartbeat('n3');
    harness.heartbeat('n3');
    transcript.logs();
    await golden(transcript, 'partition');
    expect(harness.outcome('n1', lost)).toBe('superseded');
    for (const id of harness.ids) {
      expect(harness.applied(id), id).toEqual(['kept']);
      expect(harness.state(id), id).toMatchObject({ leader: 'n3', term });
    }
  });

  test('a bridge topology, in which only one node reaches both others, keeps one leader', async () => {
    const harness = new Harness(3);
    harness.elect('n1');
    const { term } = harness.state('n1');
    const transcript = new Transcript(harness);
    transcript.scene('n1 and n3 do not hear each other, n2 hears both');
    const deliverAll = () => {
      for (let left = 1000; left > 0; left--) {
        const envelope = harness.mail.shift();
        if (envelope === undefined) {
          const writer = harness.ids.find((id) => harness.node(id).writing.length > 0);
          if (writer === undefined) return;
          harness.flush(writer);
        } else if (envelope.from === 'n2' || envelope.to === 'n2') harness.deliver(envelope);
      }
    };
    for (let i = 0; i < 8; i++) {
      const next = harness.ids.reduce((a, b) => (harness.core(a).deadline() <= harness.core(b).deadline() ? a : b));
      harness.wake(next);
      deliverAll();
    }
    harness.propose('n1', 'x');
    deliverAll();
    await golden(transcript, 'bridge');
    expect(harness.state('n1')).toMatchObject({ role: 'leader', term });
    expect(harness.applied('n1')).toEqual(['x']);
  });
});

test('a follower whose next entry is compacted receives a snapshot and then the later entries', async () => {
  const harness = new Harness(3, { keepBytes: 0, chunkBytes: 8 });
  harness.elect('n1');
  for (let i = 0; i < 5; i++) {
    harness.propose('n1', `word${i}`);
    harness.settle(['n1', 'n2']);
  }
  const transcript = new Transcript(harness);
  transcript.scene('n1 takes a snapshot, and is restarted');
  harness.step('n1', { type: 'takeSnapshot' });
  harness.flush('n1');
  harness.restart('n1');
  transcript.logs();
  transcript.scene('it leads again, and n3 comes back');
  harness.elect('n1', ['n1', 'n2']);
  for (let i = 0; i < 2; i++) harness.heartbeat('n1');
  harness.propose('n1', 'more');
  harness.settle();
  harness.heartbeat('n1');
  transcript.logs();
  await golden(transcript, 'late-follower');
  expect(harness.applied('n3')).toEqual(['word0', 'word1', 'word2', 'word3', 'word4', 'more']);
});
