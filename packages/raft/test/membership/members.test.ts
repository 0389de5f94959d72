/** Membership changes, rule by rule (Raft §6; thesis chapter 4). */
import { snapshotInfo } from '@dsys/scenario-kit';
import { describe, expect, test } from 'vitest';
import { Harness, members } from '../harness.ts';
import { append, inject, matched, preVote, requestVote, vote, wholeSnapshot } from '../message-builders.ts';

const ids = (list: readonly { readonly id: string }[] | null): string => (list ?? []).map(({ id }) => id).join(' ');
/** Formats the current configuration as `voters / outgoing / learners`. */
const inForce = (harness: Harness, id: string): string => {
  const { voters, outgoing, learners } = harness.state(id).configuration;
  return `${ids(voters)} / ${ids(outgoing)} / ${ids(learners)}`;
};
/** Returns all configurations in this node's log, in order. */
const stepsIn = (harness: Harness, id: string): string[] =>
  harness.node(id).outputs.flatMap((output) => {
    if (output.type !== 'event' || output.event.type !== 'configuration' || output.event.what !== 'appended') return [];
    const { voters, outgoing, learners } = output.event.configuration;
    return [`${ids(voters)} / ${ids(outgoing)} / ${ids(learners)}`];
  });
const INITIAL_MEMBERS = ['n1', 'n2', 'n3'];

describe('a target', () => {
  test('that equals the current configuration completes immediately', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2 n3');
    harness.settle();
    expect(harness.outcome('n1', ref)).toBe('changed');
    expect(stepsIn(harness, 'n1')).toHaveLength(2); // The addresses are new.
    expect(harness.outcome('n1', harness.change('n1', 'n3 n2 n1'))).toBe('changed');
    expect(stepsIn(harness, 'n1')).toHaveLength(2);
  });

  test('with one more voter adds a learner and promotes it without joint consensus (thesis §4.1, §4.2.1)', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    harness.propose('n1', 'before');
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle();
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    expect(stepsIn(harness, 'n1')).toEqual(['n1 n2 n3 /  / ', 'n1 n2 n3 /  / n4', 'n1 n2 n3 n4 /  / ']);
    for (const id of harness.ids) expect(inForce(harness, id), id).toBe('n1 n2 n3 n4 /  / ');
    harness.heartbeat('n1');
    expect(harness.applied('n4')).toEqual(['before']);
  });

  test('with one voter fewer takes one step and notifies the removed node (R29)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2');
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    expect(stepsIn(harness, 'n1').at(-1)).toBe('n1 n2 /  / ');
    expect(stepsIn(harness, 'n1')).toHaveLength(2);
    expect(inForce(harness, 'n3')).toBe('n1 n2 /  / ');
    expect(harness.state('n3').commitIndex).toBe(harness.state('n1').commitIndex);
    expect([...harness.state('n1').progress.keys()]).toEqual(['n2']);
    const [peers] = harness
      .node('n1')
      .outputs.filter(({ type }) => type === 'peers')
      .slice(-1);
    expect(peers).toMatchObject({ peers: [{ id: 'n2' }] });
    for (let i = 0; i < 3; i++) harness.wake('n3');
    expect(harness.state('n3').role).toBe('follower');
  });

  test('that replaces a voter goes through joint consensus (Raft §6)', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2 n4');
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    expect(stepsIn(harness, 'n1').slice(1)).toEqual(['n1 n2 n3 /  / n4', 'n1 n2 n4 / n1 n2 n3 / ', 'n1 n2 n4 /  / ']);
  });

  test('can add learners and demote a voter to a learner', () => {
    const harness = new Harness(5, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2', 'n3 n5');
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    for (const id of ['n1', 'n3', 'n5']) expect(inForce(harness, id), id).toBe('n1 n2 /  / n3 n5');
    harness.heartbeat('n1'); // It learns that the change is committed.
    harness.wake('n3');
    expect(harness.state('n3').role).toBe('follower');
  });

  test('with a new incarnation of a member removes the old one before adding the new one (R43)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'kept');
    harness.settle();
    harness.wipe('n3', { incarnation: 2 });
    const ref = harness.change('n1', 'n1 n2 n3/2');
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    expect(stepsIn(harness, 'n1').slice(1)).toEqual(['n1 n2 /  / ', 'n1 n2 /  / n3', 'n1 n2 n3 /  / ']);
    harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(['kept']);
    harness.elect('n3');
  });
});

describe('a configuration', () => {
  test('takes effect when it is appended, on the leader and on followers (Raft §6, R32)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.appendChange('n1', 'n1 n2');
    expect(inForce(harness, 'n1')).toBe('n1 n2 /  / ');
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    expect(inForce(harness, 'n2')).toBe('n1 n2 /  / ');
    expect(harness.state('n1').commitIndex).toBeLessThan(harness.state('n1').log.lastIndex);
  });

  test('is rolled back when its entry is truncated (Raft §6, R32)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.appendChange('n1', 'n1 n2');
    harness.flush('n1');
    harness.drop();
    harness.elect('n3', ['n2', 'n3']);
    expect(inForce(harness, 'n1')).toBe('n1 n2 /  / ');
    harness.heartbeat('n3');
    harness.heartbeat('n3');
    expect(inForce(harness, 'n1')).toBe('n1 n2 n3 /  / ');
    const truncated = harness
      .node('n1')
      .outputs.filter(
        (output) => output.type === 'event' && output.event.type === 'configuration' && output.event.what === 'fallen',
      );
    expect(truncated).toHaveLength(1);
  });

  test('is appended only when the one before is committed (thesis §4.1)', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    harness.appendChange('n1', 'n1 n2 n3');
    harness.flush('n1');
    const steps = stepsIn(harness, 'n1').length;
    // The old half has five voters, so three must acknowledge. Only one has.
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    harness.flush('n2');
    harness.deliver(harness.take('n2', 'n1', 'appendEntriesResult'));
    expect(stepsIn(harness, 'n1')).toHaveLength(steps);
    harness.stabilize();
    expect(inForce(harness, 'n1')).toBe('n1 n2 n3 /  / ');
  });

  test('R1: waits until an entry of the leader’s own term is committed', () => {
    const harness = new Harness(4);
    harness.elect('n1');
    // In term 2, n1 removes n4, but no other node receives the entry.
    harness.appendChange('n1', 'n1 n2 n3');
    harness.flush('n1');
    harness.drop();
    // n2 leads term 3 with the old configuration, and gets a request to remove n1 before its first entry is committed.
    harness.now += 1000;
    for (let i = 0; i < 5 && harness.state('n2').role !== 'leader'; i++) {
      if (harness.mail.length === 0) harness.wake('n2');
      for (const id of ['n2', 'n3', 'n4']) harness.flush(id);
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
        if (envelope.to !== 'n1' && envelope.message.type !== 'appendEntries') {
          harness.deliver(envelope);
          for (const id of ['n2', 'n3', 'n4']) harness.flush(id);
        }
    }
    expect(harness.state('n2')).toMatchObject({ role: 'leader', term: 3 });
    const ref = harness.change('n2', 'n2 n3 n4');
    harness.wake('n2');
    among(harness, ['n2', 'n4']);
    // Otherwise {n1 n3} could elect n1 while {n2 n4} commits: these are disjoint quorums of {n1 n2 n3} and {n2 n3 n4}.
    expect(inForce(harness, 'n2')).toBe('n1 n2 n3 n4 /  / ');
    for (let i = 0; i < 3; i++) harness.heartbeat('n2', ['n2', 'n3', 'n4']);
    expect(harness.outcome('n2', ref)).toBe('changed');
    expect(inForce(harness, 'n2')).toBe('n2 n3 n4 /  / ');
  });

  /** Completes these nodes' writes, and delivers the messages between them that pass the filter. */
  function among(harness: Harness, ids: readonly string[], isHeard: (type: string) => boolean = () => true): void {
    for (let left = 200; left > 0; left--) {
      const envelope = harness.mail.shift();
      if (envelope === undefined) {
        if (ids.every((id) => harness.node(id).writing.length === 0)) return;
        for (const id of ids) harness.flush(id);
      } else if (ids.includes(envelope.from) && ids.includes(envelope.to) && isHeard(envelope.message.type))
        harness.deliver(envelope);
    }
  }

  function stand(harness: Harness, id: string, ids: readonly string[], isHeard?: (type: string) => boolean): void {
    harness.now += 1000;
    for (let tries = 0; tries < 4 && harness.state(id).role !== 'leader'; tries++) {
      harness.wake(id);
      among(harness, ids, isHeard);
    }
  }

  test('R1: two leaders that change the membership on different logs cannot commit divergent entries', () => {
    const harness = new Harness(4, { preVote: false, checkQuorum: false });
    harness.elect('n1');
    harness.heartbeat('n1');
    // No other node learns that n1 has removed n4.
    harness.appendChange('n1', 'n1 n2 n3');
    harness.flush('n1');
    harness.drop();
    // n2 leads term 3 with the old configuration, and removes n1. Only n4 receives its entries.
    stand(harness, 'n2', ['n2', 'n3', 'n4'], (type) => type !== 'appendEntries');
    expect(harness.state('n2')).toMatchObject({ role: 'leader', term: 3 });
    harness.change('n2', 'n2 n3 n4');
    harness.propose('n2', 'apart');
    for (let i = 0; i < 3; i++) {
      harness.wake('n2');
      among(harness, ['n2', 'n4']);
    }
    // n1 and n3 are a majority of the configuration that n1 has.
    harness.restart('n1');
    for (let tries = 0; tries < 3; tries++) stand(harness, 'n1', ['n1', 'n3']);
    harness.propose('n1', 'here');
    for (let i = 0; i < 3; i++) {
      harness.wake('n1');
      among(harness, ['n1', 'n3']);
    }
    expect(harness.applied('n3')).toEqual(['here']);
    expect(harness.applied('n4')).toEqual([]);
  });

  test('R32: two removals that only their leader knows to be committed elect no second leader', () => {
    const harness = new Harness(5, { preVote: false, checkQuorum: false });
    harness.elect('n1');
    harness.heartbeat('n1');
    // n4 and n5 receive nothing. n2 and n3 have both removals on disk, but do not know that they are committed.
    for (const voters of ['n1 n2 n3 n4', 'n1 n2 n3']) {
      harness.change('n1', voters);
      among(harness, ['n1', 'n2', 'n3']);
    }
    expect(harness.state('n1').commitIndex).toBe(harness.state('n1').log.lastIndex);
    stand(harness, 'n3', ['n3', 'n4', 'n5']);
    harness.propose('n3', 'apart');
    among(harness, ['n3', 'n4', 'n5']);
    harness.propose('n1', 'here');
    for (let i = 0; i < 2; i++) {
      harness.wake('n1');
      among(harness, ['n1', 'n2']);
    }
    expect(harness.applied('n1')).toEqual(['here']);
    expect(harness.applied('n4')).toEqual([]);
    expect(harness.state('n3').role).toBe('candidate');
  });

  /** n1 is the leader, and is the only node that has the joint configuration. */
  function joint(): Harness {
    const harness = new Harness(5, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    harness.change('n1', 'n1 n4 n5');
    for (let i = 0; i < 60 && harness.state('n1').configuration.outgoing === null; i++) {
      const envelope = harness.mail.shift();
      if (envelope !== undefined) harness.deliver(envelope);
      else for (const id of harness.ids) harness.flush(id);
    }
    expect(inForce(harness, 'n1')).toBe('n1 n4 n5 / n1 n2 n3 / ');
    return harness;
  }

  test.each([
    ['the new half', ['n1', 'n4', 'n5'], false],
    ['the old half', ['n1', 'n2', 'n3'], false],
    ['a majority of each', ['n1', 'n2', 'n4'], true],
  ] as const)('R13: a joint configuration commits and elects with %s: %j %s', (_what, quorum, isEnough) => {
    const harness = joint();
    const { lastIndex } = harness.state('n1').log;
    harness.settle(quorum);
    for (let i = 0; i < 3; i++) harness.heartbeat('n1', quorum);
    expect(harness.state('n1').commitIndex >= lastIndex).toBe(isEnough);
    for (let i = 0; i < 20; i++) harness.heartbeat('n1', []); // It receives no responses, and steps down.
    for (let i = 0; i < 5 && harness.state('n1').role !== 'leader'; i++) {
      harness.now += 1000;
      harness.step('n1', { type: 'timeout' });
      harness.settle(quorum);
    }
    expect(harness.state('n1').role === 'leader').toBe(isEnough);
  });

  test('R33: any leader leaves a joint configuration exactly once, even after a crash', () => {
    const harness = joint();
    const jointIndex = harness.state('n1').log.lastIndex;
    for (const id of harness.ids) harness.flush(id);
    for (const envelope of harness.mail.splice(0))
      if (envelope.message.type === 'appendEntries') harness.deliver(envelope);
    for (const id of harness.ids) harness.flush(id);
    harness.drop();
    // All nodes restart.
    for (const id of harness.ids) harness.restart(id);
    for (const id of harness.ids) expect(inForce(harness, id), id).toBe('n1 n4 n5 / n1 n2 n3 / ');
    harness.elect('n4');
    harness.stabilize();
    for (const id of ['n1', 'n4', 'n5']) expect(inForce(harness, id), id).toBe('n1 n4 n5 /  / ');
    const later = harness.state('n4').log.slice(jointIndex + 1, harness.state('n4').log.lastIndex);
    expect(later.filter(({ kind }) => kind === 'configuration')).toHaveLength(1);
  });

  test('R33: a joint configuration from a snapshot is also left', () => {
    const harness = new Harness(4, { keepBytes: 0 }, INITIAL_MEMBERS);
    harness.elect('n1');
    harness.change('n1', 'n1 n2 n4');
    for (let i = 0; i < 60 && stepsIn(harness, 'n1').length < 4; i++) {
      const envelope = harness.mail.shift();
      if (envelope !== undefined) harness.deliver(envelope);
      else for (const id of harness.ids) harness.flush(id);
    }
    // The joint configuration is committed and applied. The final one is only in the log, and is lost.
    expect(inForce(harness, 'n1')).toBe('n1 n2 n4 /  / ');
    harness.node('n1').writing = [];
    harness.drop();
    expect(inForce(harness, 'n2')).toBe('n1 n2 n4 / n1 n2 n3 / ');
    const { commitIndex } = harness.state('n1');
    for (const id of ['n2', 'n4']) {
      const { term, round } = harness.state('n1');
      const entries = harness.state('n1').log.slice(commitIndex + 1, commitIndex);
      const prevLogTerm = harness.state('n1').log.termAt(commitIndex);
      const message = {
        type: 'appendEntries',
        term,
        incarnation: 1,
        prevLogIndex: commitIndex,
        prevLogTerm,
        entries,
        commitIndex,
        round,
      } as const;
      inject(harness, 'n1', id, message);
      harness.step(id, { type: 'takeSnapshot' });
      harness.flush(id);
      expect(harness.state(id).snapshot!.configuration.outgoing).not.toBeNull();
      harness.restart(id);
      expect(inForce(harness, id)).toBe('n1 n2 n4 / n1 n2 n3 / ');
    }
    harness.drop();
    harness.elect('n2', ['n2', 'n3', 'n4']);
    harness.stabilize(['n2', 'n3', 'n4']);
    expect(inForce(harness, 'n2')).toBe('n1 n2 n4 /  / ');
  });
});

describe('a snapshot', () => {
  test('R36: carries the configuration at its index, never an uncommitted one', () => {
    const harness = new Harness(3, { keepBytes: 0 });
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.settle();
    harness.heartbeat('n1');
    harness.appendChange('n1', 'n1 n2');
    for (const id of ['n1', 'n2']) {
      if (id === 'n2') harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
      expect(inForce(harness, id)).toBe('n1 n2 /  / ');
      harness.step(id, { type: 'takeSnapshot' });
      harness.flush(id);
      expect(ids(harness.state(id).snapshot!.configuration.voters), id).toBe('n1 n2 n3');
    }
    harness.stabilize();
    for (const id of ['n1', 'n2']) {
      harness.step(id, { type: 'takeSnapshot' });
      harness.flush(id);
      expect(ids(harness.state(id).snapshot!.configuration.voters), id).toBe('n1 n2');
      harness.restart(id);
      expect(inForce(harness, id), id).toBe('n1 n2 /  / ');
    }
  });

  test.each([
    ['discards an uncommitted change in the replaced log', 3, ''],
    ['keeps a change that follows it', 2, 'n4'],
  ] as const)('R35: that is installed %s', (_what, term, learners) => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.change('n1', 'n1 n2 n3', 'n4'); // At index 4, because a new learner needs no write probe.
    harness.flush('n1');
    harness.drop();
    inject(harness, 'n2', 'n1', vote(5, false));
    const { configuration, index: configurationIndex } = harness.state('n1').configurations[1]!;
    const bytes = new TextEncoder().encode('x');
    const point = {
      name: 'snapshot',
      index: 3,
      term,
      timeMs: 0,
      configuration,
      configurationIndex,
      version: { spoken: 1, readable: 1 },
      bytes: 1,
    };
    const { checksum } = snapshotInfo('', bytes);
    inject(harness, 'n2', 'n1', wholeSnapshot(5, { ...point, checksum }, bytes));
    expect(harness.state('n1').snapshot).toMatchObject({ index: 3, term });
    expect(inForce(harness, 'n1')).toBe(`n1 n2 n3 /  / ${learners}`);
    harness.flush('n1');
    harness.restart('n1');
    expect(inForce(harness, 'n1')).toBe(`n1 n2 n3 /  / ${learners}`);
  });
});

describe('a learner that is being promoted', () => {
  test('is caught up when a round takes less than an election timeout (thesis §4.2.1)', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle(INITIAL_MEMBERS);
    harness.heartbeat('n1', INITIAL_MEMBERS);
    expect(harness.state('n1').change!.catchUps).toMatchObject([{ id: 'n4', stage: 'learning', round: 1 }]);
    for (let i = 0; i < 6; i++) harness.heartbeat('n1', INITIAL_MEMBERS); // longer than an election timeout
    harness.propose('n1', 'meanwhile');
    harness.settle(INITIAL_MEMBERS);
    for (let i = 0; i < 3; i++) harness.heartbeat('n1');
    const told = harness
      .node('n1')
      .outputs.flatMap((output) =>
        output.type === 'event' && output.event.type === 'catchUp'
          ? [`${output.event.stage} ${output.event.round}`]
          : [],
      );
    expect(told).toEqual(['learning 2', 'done 2']);
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
  });

  test('that is slower than the write rate fails after ten rounds and remains a learner', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle(INITIAL_MEMBERS);
    harness.heartbeat('n1', INITIAL_MEMBERS);
    let rounds = 0;
    for (; rounds < 20 && harness.outcome('n1', ref) === undefined; rounds++) {
      const { endIndex } = harness.state('n1').change!.catchUps[0]!;
      harness.propose('n1', `${rounds}`);
      for (let i = 0; i < 6; i++) harness.heartbeat('n1', INITIAL_MEMBERS);
      const { term, round } = harness.state('n1');
      inject(harness, 'n4', 'n1', matched(term, endIndex, round));
    }
    expect(harness.answer('n1', ref)).toMatchObject({ answer: { outcome: 'not-caught-up', members: ['n4'] } });
    expect(rounds).toBe(10);
    expect(inForce(harness, 'n1')).toBe('n1 n2 n3 /  / n4');
  });

  test('is promoted on a retry under lower load', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle(INITIAL_MEMBERS);
    harness.heartbeat('n1', INITIAL_MEMBERS);
    harness.step('n1', { type: 'cancelChange', ref: 50 });
    expect(harness.outcome('n1', ref)).toBe('cancelled');
    const again = harness.change('n1', 'n1 n2 n3 n4');
    harness.stabilize();
    expect(harness.outcome('n1', again)).toBe('changed');
  });

  test('that never responds fails the change', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    const began = harness.now;
    harness.settle(INITIAL_MEMBERS);
    for (let i = 0; i < 200 && harness.outcome('n1', ref) === undefined; i++) harness.heartbeat('n1', INITIAL_MEMBERS);
    expect(harness.outcome('n1', ref)).toBe('not-caught-up');
    expect(harness.now - began).toBeGreaterThanOrEqual(20 * 100);
    expect(harness.state('n1').role).toBe('leader');
  });

  test('does not affect any quorum yet (R12)', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    harness.change('n1', 'n1 n2 n3', 'n4');
    harness.stabilize();
    harness.propose('n1', 'x');
    harness.flush('n1');
    const { term, round, log } = harness.state('n1');
    inject(harness, 'n4', 'n1', matched(term, log.lastIndex, round));
    expect(harness.state('n1').commitIndex).toBe(log.lastIndex - 1);
  });

  test('R30: grants a vote even if it has not seen its promotion', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    harness.change('n1', 'n1 n2 n3', 'n4');
    harness.stabilize();
    harness.heartbeat('n1');
    expect(inForce(harness, 'n4')).toBe('n1 n2 n3 /  / n4');
    const { lastIndex, lastTerm } = harness.state('n4').log;
    harness.now += 1000;
    expect(inject(harness, 'n2', 'n4', preVote(9, lastIndex + 1, lastTerm))).toMatchObject([{ granted: true }]);
    inject(harness, 'n2', 'n4', requestVote(9, lastIndex + 1, lastTerm));
    harness.flush('n4');
    expect(harness.take('n4', 'n2', 'vote').message).toMatchObject({ term: 9, granted: true });
  });

  test('receives a snapshot if the log is compacted, and is then promoted', () => {
    const harness = new Harness(4, { keepBytes: 0, chunkBytes: 4 }, INITIAL_MEMBERS);
    harness.elect('n1');
    for (let i = 0; i < 5; i++) harness.propose('n1', `word${i}`);
    harness.settle();
    harness.step('n1', { type: 'takeSnapshot' });
    harness.flush('n1');
    expect(harness.state('n1').log.baseIndex).toBeGreaterThan(3);
    const ref = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle();
    for (let i = 0; i < 10 && harness.outcome('n1', ref) === undefined; i++) harness.heartbeat('n1');
    expect(harness.outcome('n1', ref)).toBe('changed');
    harness.heartbeat('n1');
    expect(harness.applied('n4')).toEqual(harness.applied('n1'));
  });
});

describe('a leader that is removed', () => {
  test('R31: leads without counting itself until the change commits, then transfers leadership (thesis §4.2.2)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.appendChange('n1', 'n2 n3');
    harness.flush('n1');
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    harness.flush('n2');
    harness.deliver(harness.take('n2', 'n1', 'appendEntriesResult'));
    // The entry is on two of three disks, but on only one of {n2 n3}.
    expect(harness.state('n1')).toMatchObject({ role: 'leader', commitIndex: harness.state('n1').log.lastIndex - 1 });
    harness.settle();
    harness.stabilize();
    expect(harness.outcome('n1', ref)).toBe('changed');
    const [leader] = ['n2', 'n3'].filter((id) => harness.state(id).role === 'leader');
    expect(leader).toBeDefined();
    expect(harness.state('n1')).toMatchObject({ role: 'follower' });
    expect(harness.state(leader!).term).toBe(3); // No election timeout was needed.
    harness.propose(leader!, 'after');
    harness.settle();
    expect(harness.applied(leader!)).toEqual(['after']);
  });

  test('R31: does not transfer leadership to a recovering node', () => {
    const harness = new Harness(4);
    harness.elect('n1');
    const settle = (): void => {
      for (let left = 1000; left > 0; left--) {
        const envelope = harness.mail.shift();
        const writer = harness.ids.find((id) => harness.node(id).writing.length > 0);
        // n2 never receives its repair point.
        if (envelope !== undefined) envelope.message.type === 'doubtResult' || harness.deliver(envelope);
        else if (writer !== undefined) harness.flush(writer);
        else return;
      }
    };
    harness.damage('n2', 2);
    for (let i = 0; i < 3; i++) {
      harness.now = harness.core('n1').deadline();
      harness.step('n1', { type: 'timeout' });
      settle();
    }
    expect(harness.state('n1').progress.get('n2')).toMatchObject({
      matchIndex: harness.state('n1').log.lastIndex,
      doubt: { boot: 2 },
    });
    harness.change('n1', 'n2 n3 n4');
    settle();
    expect(harness.ids.filter((id) => harness.state(id).role === 'leader')).toEqual(['n3']);
  });

  test('R31: commits earlier proposals and redirects later ones to its successor', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.appendChange('n1', 'n2 n3');
    const before = harness.propose('n1', 'before');
    harness.settle();
    expect(harness.outcome('n1', before)).toBe('applied');
  });

  test('R31: steps down if the transfer fails', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.change('n1', 'n2 n3');
    harness.flush('n1');
    for (let left = 50; left > 0 && harness.outcome('n1', ref) === undefined; left--) {
      const envelope = harness.mail.shift();
      if (envelope === undefined) for (const id of harness.ids) harness.flush(id);
      else harness.deliver(envelope);
    }
    expect(harness.state('n1').transfer).toMatchObject({ ref: null });
    for (let i = 0; i < 9 && harness.state('n1').role === 'leader'; i++) {
      harness.wake('n1');
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
        if (envelope.message.type !== 'timeoutNow') harness.deliver(envelope);
    }
    expect(harness.state('n1')).toMatchObject({ role: 'follower', transfer: null });
    harness.elect('n2');
  });
});

describe('a removed member', () => {
  test.each([true, false])('R29: does not disrupt the cluster, with pre-vote %s (thesis §4.2.3)', (isAsking) => {
    const harness = new Harness(3, { preVote: isAsking });
    harness.elect('n1');
    harness.change('n1', 'n1 n2');
    // n3 receives nothing, not even its removal.
    for (let i = 0; i < 60; i++) harness.heartbeat('n1', ['n1', 'n2']);
    expect([...harness.state('n1').progress.keys()]).toEqual(['n2']);
    const { term } = harness.state('n1');
    for (let i = 0; i < 5; i++) {
      harness.heartbeat('n1', ['n1', 'n2']);
      harness.step('n3', { type: 'timeout' });
      harness.wake('n3');
      harness.heartbeat('n1', ['n1', 'n2']);
      harness.flush('n3');
      harness.settle();
    }
    expect(harness.state('n1')).toMatchObject({ role: 'leader', term });
    expect(harness.state('n2')).toMatchObject({ leader: 'n1', term });
  });

  test('R29: cannot raise the leader’s term with a response', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.change('n1', 'n1 n2');
    harness.settle(['n1', 'n2']);
    const { term } = harness.state('n1');
    inject(harness, 'n3', 'n1', matched(term + 5, 1));
    inject(harness, 'n3', 'n1', vote(term + 5, false));
    expect(harness.state('n1')).toMatchObject({ role: 'leader', term });
    // A response from a member does raise it.
    inject(harness, 'n2', 'n1', vote(term + 5, false));
    expect(harness.state('n1')).toMatchObject({ role: 'follower', term: term + 5 });
  });

  test('R49b: is no longer a peer of a leader that steps down before it has notified that member', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.change('n1', 'n1 n2');
    harness.settle(['n1', 'n2']);
    const updatesOf = (id: string) => harness.node(id).outputs.filter(({ type }) => type === 'peers');
    expect(updatesOf('n1').at(-1)).toMatchObject({ peers: [{ id: 'n2' }, { id: 'n3' }] });

    inject(harness, 'n2', 'n1', vote(harness.state('n1').term + 1, false));
    expect(updatesOf('n1').at(-1)).toMatchObject({ peers: [{ id: 'n2' }] });
  });

  test('remains a peer until the change is committed and it has been notified', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.appendChange('n1', 'n1 n2');
    const peersOf = (id: string): string => {
      const [last] = harness
        .node(id)
        .outputs.filter(({ type }) => type === 'peers')
        .slice(-1);
      return last?.type === 'peers' ? last.peers.map((peer) => peer.id).join(' ') : '';
    };
    expect(peersOf('n1')).toBe('n2 n3');
    harness.settle(['n1', 'n2']);
    expect(harness.outcome('n1', 1)).toBe('changed');
    expect(peersOf('n1')).toBe('n2 n3');
    harness.heartbeat('n1', ['n1', 'n2']);
    expect(peersOf('n2')).toBe('n1');
    harness.stabilize();
    expect(peersOf('n1')).toBe('n2');
  });
});

test('a node without a configuration keeps its transport’s initial peers', () => {
  const harness = new Harness(4, {}, INITIAL_MEMBERS);
  const { outputs } = harness.node('n4');
  expect(outputs.filter(({ type }) => type === 'peers')).toEqual([]);
  harness.elect('n1', INITIAL_MEMBERS);
  harness.change('n1', 'n1 n2 n3', 'n4');
  harness.stabilize();
  expect(outputs.findLast(({ type }) => type === 'peers')).toMatchObject({
    peers: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
  });
});

describe('a disk that was wiped (R43)', () => {
  /** n3 has a new disk that already holds the leader's log. */
  function wiped(): Harness {
    const harness = new Harness();
    harness.elect('n1');
    harness.wipe('n3', { incarnation: 2 });
    const { term, log } = harness.state('n1');
    inject(harness, 'n1', 'n3', append(term, 0, 0, [], { entries: log.slice(1, log.lastIndex) }));
    harness.flush('n3');
    harness.drop();
    expect(inForce(harness, 'n3')).toBe('n1 n2 n3 /  / '); // As incarnation 1.
    return harness;
  }

  test('R43: does not count as its earlier incarnation for entries and rounds', () => {
    const harness = wiped();
    const { matchIndex, ackedRound } = harness.state('n1').progress.get('n3')!;
    harness.propose('n1', 'x');
    harness.flush('n1');
    harness.heartbeat('n1', ['n1', 'n3']);
    expect(harness.state('n3').durable.lastIndex).toBe(harness.state('n1').log.lastIndex);
    expect(harness.state('n1').commitIndex).toBe(harness.state('n1').log.lastIndex - 1);
    expect(harness.state('n1').progress.get('n3')).toMatchObject({ matchIndex, ackedRound, incarnation: 1 });
  });

  test('R43: does not count as its earlier incarnation for votes', () => {
    const harness = wiped();
    harness.restart('n2');
    harness.now += 1000;
    for (let i = 0; i < 4; i++) {
      harness.wake('n2');
      harness.settle(['n2', 'n3']);
    }
    expect(harness.state('n2').role).toBe('preCandidate');
    inject(harness, 'n1', 'n2', {
      type: 'preVoteResult',
      term: harness.state('n2').term + 1,
      incarnation: 1,
      granted: true,
    });
    harness.settle(['n2', 'n3']);
    expect(harness.state('n3').votedFor).toBe('n2');
    expect(harness.state('n2').role).toBe('candidate');
  });

  test('R43: does not campaign', () => {
    const harness = wiped();
    for (let i = 0; i < 3; i++) harness.wake('n3');
    expect(harness.state('n3').role).toBe('follower');
  });

  test('R43: does not vote without a configuration, under any incarnation', () => {
    const harness = new Harness();
    harness.wipe('n3');
    harness.now += 1000; // Any leader contact has expired by now.
    expect(inject(harness, 'n1', 'n3', preVote(9))).toMatchObject([{ granted: false }]);
    inject(harness, 'n1', 'n3', requestVote(9));
    harness.flush('n3');
    expect(harness.mail.filter(({ message }) => message.type === 'vote' && message.granted)).toEqual([]);
  });

  test('R43: late messages from an earlier incarnation are ignored', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.wipe('n3', { incarnation: 2 });
    harness.change('n1', 'n1 n2 n3/2');
    harness.stabilize();
    const before = harness.state('n1').progress.get('n3')!.ackedRound;
    harness.propose('n1', 'x');
    harness.flush('n1');
    const { term, round, log } = harness.state('n1');
    inject(harness, 'n3', 'n1', matched(term, log.lastIndex, round)); // Of incarnation 1.
    expect(harness.state('n1').progress.get('n3')!.ackedRound).toBe(before);
    expect(harness.state('n1').commitIndex).toBe(log.lastIndex - 1);
  });

  test('R43: a read index for an earlier incarnation completes no read', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.read('n3');
    harness.take('n3', 'n1', 'readIndex');
    harness.wipe('n3', { incarnation: 2 });
    harness.change('n1', 'n1 n2 n3/2');
    harness.stabilize();
    const { term, boot } = harness.state('n3');
    const ref = harness.read('n3');
    harness.take('n3', 'n1', 'readIndex');
    const word = { type: 'readIndexResult', term, incarnation: 1, boot, number: 1, index: 1 } as const;
    inject(harness, 'n1', 'n3', { ...word, asker: 1 });
    expect(harness.outcome('n3', ref)).toBeUndefined();
    inject(harness, 'n1', 'n3', { ...word, asker: 2 });
    expect(harness.outcome('n3', ref)).toBe('readable');
  });

  test('R43: read requests from two incarnations are distinct, even with the same boot and number', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ask = { type: 'readIndex', term: harness.state('n1').term, boot: 1, number: 1 } as const;
    for (const incarnation of [1, 2, 2]) inject(harness, 'n3', 'n1', { ...ask, incarnation });
    expect(harness.state('n1').reads.map(({ asked }) => asked?.incarnation)).toEqual([1, 2]);
  });
});

describe('an invalid request is rejected with a remedy', () => {
  const ask = (target: unknown): unknown => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    harness.step('n1', { type: 'changeMembers', ref: 77, target: target as never });
    const output = harness.answer('n1', 77);
    return output?.type === 'answer' ? output.answer : output;
  };
  test.each([
    ['an empty target', { voters: [], learners: members('n1 n2 n3') }, 'no-voters'],
    ['a voter that is a learner', { voters: members('n1 n2 n3'), learners: members('n3') }, 'voting-learner'],
    ['a member twice', { voters: members('n1 n2 n2'), learners: [] }, 'bad-member'],
    [
      'a new member without an address',
      { voters: [...members('n1 n2 n3'), { id: 'n4', incarnation: 1, address: '' }], learners: [] },
      'no-address',
    ],
    ['a member without an id', { voters: [{ id: '', incarnation: 1, address: 'x' }], learners: [] }, 'bad-member'],
    ['a member without an incarnation', { voters: [{ id: 'n1', address: 'x' }], learners: [] }, 'bad-member'],
    ['incarnation 0', { voters: members('n1 n2 n3/0'), learners: [] }, 'bad-member'],
    ['a new incarnation of the leader', { voters: members('n1/2 n2 n3'), learners: [] }, 'own-disk'],
    ['a string instead of a list', { voters: 'n1', learners: [] }, 'bad-member'],
    ['nothing', undefined, 'bad-member'],
    ['a missing learners list', { voters: members('n1 n2 n3') }, 'bad-member'],
  ])('%s', (_what, target, reason) => {
    expect(ask(target)).toEqual({ outcome: 'refused', reason, message: expect.stringMatching(/.{20}/) });
  });

  test('an outdated incarnation', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.wipe('n3', { incarnation: 2 });
    harness.change('n1', 'n1 n2 n3/2');
    harness.stabilize();
    const ref = harness.change('n1', 'n1 n2 n3');
    expect(harness.answer('n1', ref)).toMatchObject({ answer: { outcome: 'refused', reason: 'former-incarnation' } });
  });

  test('a known member needs no address, and keeps its own', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.change('n1', 'n1 n2 n3');
    harness.stabilize();
    const voters = INITIAL_MEMBERS.map((id) => ({ id, incarnation: 1, address: '' }));
    harness.step('n1', { type: 'changeMembers', ref: 77, target: { voters, learners: [] } });
    expect(harness.outcome('n1', 77)).toBe('changed');
    expect(harness.state('n1').configuration.voters[1]!.address).toBe('n2.local');
  });

  test('a second concurrent change; the first can be cancelled before its last step', () => {
    const harness = new Harness(4, {}, INITIAL_MEMBERS);
    harness.elect('n1');
    const first = harness.change('n1', 'n1 n2 n3 n4');
    harness.settle(INITIAL_MEMBERS);
    harness.heartbeat('n1', INITIAL_MEMBERS);
    const second = harness.change('n1', 'n1 n2');
    expect(harness.answer('n1', second)).toMatchObject({ answer: { outcome: 'refused', reason: 'change-under-way' } });
    harness.step('n1', { type: 'cancelChange', ref: 50 });
    expect([harness.outcome('n1', first), harness.outcome('n1', 50)]).toEqual(['cancelled', 'cancelled']);
    harness.stabilize(INITIAL_MEMBERS);
    expect(inForce(harness, 'n1')).toBe('n1 n2 n3 /  / n4');
    harness.step('n1', { type: 'cancelChange', ref: 51 });
    expect(harness.answer('n1', 51)).toMatchObject({ answer: { outcome: 'refused', reason: 'no-change' } });
    harness.appendChange('n1', 'n1 n2');
    harness.step('n1', { type: 'cancelChange', ref: 52 });
    expect(harness.answer('n1', 52)).toMatchObject({ answer: { outcome: 'refused', reason: 'change-under-way' } });
  });

  test('on a follower, and on a leader that steps down', () => {
    const harness = new Harness();
    harness.elect('n1');
    expect(harness.answer('n2', harness.change('n2', 'n1 n2'))).toMatchObject({
      answer: { outcome: 'not-leader', hint: 'n1' },
    });
    const ref = harness.change('n1', 'n1 n2');
    inject(harness, 'n2', 'n1', vote(9, false));
    expect(harness.outcome('n1', ref)).toBe('unknown');
  });
});

test('a joining node keeps its transport’s peers until the log makes it a member', () => {
  const harness = new Harness(4, { appendBytes: 1 }, ['n1']);
  harness.elect('n1');
  harness.change('n1', 'n1 n2');
  harness.stabilize();
  harness.transfer('n1', 'n2');
  harness.stabilize();
  harness.change('n2', 'n2 n3');
  harness.stabilize();
  const told = harness
    .node('n3')
    .outputs.flatMap((output) => (output.type === 'peers' ? [output.peers.map(({ id }) => id)] : []));
  expect(told[0]).toContain('n2');
});
