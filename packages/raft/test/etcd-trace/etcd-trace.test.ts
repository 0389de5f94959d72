/** Checks the schema and the line-level rules of `tla/Traceetcdraft.tla` from etcd-io/raft. */
import type { Input, Output } from '@dsys/core';
import { type RaftCore, type RaftTypes, raft } from '@dsys/raft';
import { type EtcdEvent, EtcdTrace, type EtcdView, etcdView } from '@dsys/raft/etcd-trace';
import { Scenario } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { GROUP, THREE } from '../samples.ts';

/** A run in which n1 is elected, some entries are committed, and then n2 is elected in its place. */
function run(): EtcdEvent[] {
  const trace = new EtcdTrace();
  const lines: string[] = [];
  const before = new Map<string, EtcdView>();
  const options = { bootstrap: THREE, electionTimeoutMs: { min: 100, max: 100 }, heartbeatMs: 20 };
  const scenario = new Scenario<RaftTypes, RaftCore>(raft(GROUP), options);
  const record = (id: string, input: Input<RaftTypes> | null, outputs: readonly Output<RaftTypes>[]): void => {
    const after = etcdView(scenario.state(id));
    lines.push(trace.lines({ id, input, outputs, before: before.get(id) ?? after, after }));
    before.set(id, after);
  };
  for (const { id } of THREE.voters) {
    scenario.boot(id);
    record(id, null, scenario.node(id).outputs);
  }
  scenario.watch = record;
  /** Fires the earliest timer among these nodes, and runs them until they are idle. */
  const tick = (ids = ['n1', 'n2', 'n3']): void => {
    scenario.wake(ids.toSorted((a, b) => scenario.deadline(a) - scenario.deadline(b))[0]!);
    scenario.settle(ids);
  };
  scenario.settle();
  for (let i = 0; i < 3; i++) tick();
  for (const command of ['a', 'b', 'c']) {
    scenario.propose('n1', command);
    scenario.settle();
  }
  for (let i = 0; i < 40 && scenario.state('n2').role !== 'leader'; i++) tick(['n2', 'n3']);
  expect(scenario.state('n2').role).toBe('leader');
  tick();
  return lines
    .join('')
    .trimEnd()
    .split('\n')
    .map((line) => {
      const { tag, event } = JSON.parse(line) as { tag: string; event: EtcdEvent };
      expect(tag).toBe('trace');
      return event;
    });
}

const events = run();

test('every line has the fields that the specification reads, of the right types', () => {
  expect(events.length).toBeGreaterThan(60);
  for (const { name, nid, state, role, log, conf, msg } of events) {
    expect(nid).toMatch(/^n[123]$/);
    expect(typeof state.term + typeof state.commit + typeof log).toBe('numbernumbernumber');
    expect(state.vote).toMatch(/^(0|n[123])$/);
    expect(role).toMatch(/^State(Follower|Candidate|Leader)$/);
    expect(conf).toEqual([['n1', 'n2', 'n3'], []]);
    expect(msg !== undefined, name).toBe(/^(Send|Receive)/.test(name));
    if (msg === undefined) continue;
    expect(Object.keys(msg)).toEqual([
      'type',
      'term',
      'from',
      'to',
      'entries',
      'logTerm',
      'index',
      'commit',
      'vote',
      'reject',
      'rejectHint',
    ]);
    expect(name.startsWith('Send') ? msg.from : msg.to).toBe(nid);
  }
});

test('a run with two leaders uses exactly the event names that the specification knows', () => {
  expect(new Set(events.map(({ name }) => name))).toEqual(
    new Set([
      'InitState',
      'BecomeCandidate',
      'BecomeFollower',
      'BecomeLeader',
      'Commit',
      'Replicate',
      'Ready',
      'SendAppendEntriesRequest',
      'ReceiveAppendEntriesRequest',
      'SendAppendEntriesResponse',
      'ReceiveAppendEntriesResponse',
      'SendRequestVoteRequest',
      'ReceiveRequestVoteRequest',
      'SendRequestVoteResponse',
      'ReceiveRequestVoteResponse',
    ]),
  );
});

test('every node starts with the configuration as entry 1 of term 1 and nothing committed', () => {
  const starts = events.filter(({ name }) => name === 'InitState');
  expect(starts.map(({ nid }) => nid)).toEqual(['n1', 'n2', 'n3']);
  for (const event of starts)
    expect(event).toMatchObject({
      name: 'InitState',
      state: { term: 1, vote: '0', commit: 0 },
      role: 'StateFollower',
      log: 1,
    });
});

test('every received message was sent, with a Ready event from its sender in between', () => {
  const pending = new Map<string, number>();
  const onTheWay = new Map<string, number>();
  const add = (to: Map<string, number>, key: string, count = 1) => to.set(key, (to.get(key) ?? 0) + count);
  for (const { name, nid, msg } of events) {
    const key = JSON.stringify(msg);
    if (name.startsWith('Send')) add(pending, key);
    if (name === 'Ready')
      for (const [sent, count] of pending)
        if ((JSON.parse(sent) as { from: string }).from === nid) {
          add(onTheWay, sent, count);
          pending.delete(sent);
        }
    if (name.startsWith('Receive')) {
      expect(onTheWay.get(key) ?? 0, `${name} ${key}`).toBeGreaterThan(0);
      add(onTheWay, key, -1);
    }
  }
});

test('a node’s state before each step equals its state after the previous step', () => {
  const last = new Map<string, EtcdEvent>();
  for (const event of events) {
    const before = last.get(event.nid);
    last.set(event.nid, event);
    if (before === undefined) continue;
    expect(event.state.term).toBeGreaterThanOrEqual(before.state.term);
    expect(event.state.commit).toBeGreaterThanOrEqual(before.state.commit);
    if (event.state.term > before.state.term) expect(event.name).toMatch(/^Become(Follower|Candidate)$/);
    if (event.state.term === before.state.term && before.state.vote !== '0')
      expect(event.state.vote).toBe(before.state.vote);
    if (event.name === 'BecomeLeader') expect(before).toMatchObject({ role: 'StateCandidate', log: event.log });
    if (event.name === 'Commit') expect(event.role).toBe('StateLeader');
    if (event.name === 'Replicate') expect(event.log).toBeGreaterThanOrEqual(before.log);
  }
});

test('a leader commits only entries that a majority has acknowledged, with or without itself', () => {
  const match = new Map<string, number>();
  let commits = 0;
  for (const { name, nid, state, msg } of events) {
    if (name === 'BecomeLeader') match.clear();
    if (name === 'ReceiveAppendEntriesResponse' && !msg!.reject)
      match.set(msg!.from, Math.max(match.get(msg!.from) ?? 0, msg!.index));
    if (name !== 'Commit') continue;
    commits++;
    expect(
      [...match.values()].filter((index) => index >= state.commit).length,
      `${nid} at ${state.commit}`,
    ).toBeGreaterThanOrEqual(2);
  }
  expect(commits).toBeGreaterThanOrEqual(4);
});
