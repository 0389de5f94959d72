/** Where the core and etcd's model differ, the trace must show what the model does, without hiding a bug. */
import { etcdView } from '@dsys/raft/etcd-trace';
import { beforeEach, expect, test } from 'vitest';
import { TracedCluster } from './traced-cluster.ts';

const TO_N2 = { from: 'n1', to: 'n2' };
const FROM_N2 = { from: 'n2', to: 'n1' };
let cluster: TracedCluster;

function wakeAndSettle(id: string): void {
  cluster.wake(id);
  cluster.settle();
}

const traced = (name: string) => cluster.trace.filter((event) => event.name === name);
const tracedCommitOf = (id: string) => cluster.trace.findLast(({ nid }) => nid === id)!.state.commit;
const acknowledgedBy = (id: string) =>
  traced('ReceiveAppendEntriesResponse').flatMap(({ msg }) => (msg.from === id ? msg.index : []));

// n1 leads, and all nodes have committed the entries up to index 2.
beforeEach(() => {
  cluster = new TracedCluster();
  cluster.settle();
  wakeAndSettle('n1');
  wakeAndSettle('n1');
  cluster.trace.length = 0;
});

test('an answer to a heartbeat that precedes the write of earlier entries is traced as lost', () => {
  cluster.propose('n1', 'a');
  cluster.wake('n1');
  cluster.deliver(TO_N2);
  expect(cluster.waiting(FROM_N2)).toMatchObject([{ message: { result: { matchIndex: 2 } } }]);

  cluster.flush('n2');
  cluster.deliver(FROM_N2);
  expect(acknowledgedBy('n2')).toEqual([3]);
});

test('an acknowledgement of entries that the follower never received stays in the trace', () => {
  cluster.wake('n1');
  cluster.deliver(TO_N2);
  cluster.propose('n1', 'a');
  cluster.tamper(FROM_N2, (message) => ({ ...message, result: { ...message.result, matchIndex: 3 } }));
  cluster.deliver(FROM_N2);
  expect(acknowledgedBy('n2')).toEqual([3]);
});

test("a follower's traced commit index stops at the last entry of the message", () => {
  cluster.propose('n1', 'a');
  const [request] = cluster.waiting(TO_N2);
  cluster.deliver(TO_N2);
  cluster.inject({ ...request, message: { ...request.message, entries: [], commitIndex: 3 } });
  cluster.flush('n2');
  expect(cluster.state('n2').commitIndex).toBe(3);
  expect(tracedCommitOf('n2')).toBe(2);
});

test("a follower's commit index above that of its leader stays in the trace", () => {
  cluster.propose('n1', 'a');
  cluster.capture = (state) => ({ ...etcdView(state), commitIndex: 3 });
  cluster.deliver(TO_N2);
  cluster.flush('n2');
  expect(tracedCommitOf('n2')).toBe(3);
});

test('a node that is elected after a restart sends the commit index that it had before', () => {
  for (const id of cluster.ids) cluster.restart(id);
  expect(cluster.state('n1').commitIndex).toBe(0);

  wakeAndSettle('n1');
  expect(traced('SendAppendEntriesRequest')[0]).toMatchObject({ state: { commit: 2 }, msg: { commit: 2 } });
  expect(traced('ReceiveAppendEntriesRequest')[0].msg.commit).toBe(2);
});

test('a vote request that the leader ignores is traced as lost', () => {
  cluster.wake('n2');
  cluster.flush('n2');
  cluster.deliver(FROM_N2);
  expect(cluster.state('n1').role).toBe('leader');
  expect(traced('SendRequestVoteRequest')).toHaveLength(2);
  expect(traced('ReceiveRequestVoteRequest')).toEqual([]);
});

test.each([
  ['with durableIndex, a leader acknowledges each completed write to itself', {}, [3, 4]],
  ['without durableIndex, a leader acknowledges its log once no write is pending', { durableIndex: undefined }, [4]],
])('%s', (_, fields, expected) => {
  cluster.capture = (state) => ({ ...etcdView(state), ...fields });
  cluster.propose('n1', 'a');
  cluster.propose('n1', 'b');
  expect(traced('SendAppendEntriesResponse').map(({ msg }) => msg.index)).toEqual([3, 4]);
  expect(acknowledgedBy('n1')).toEqual([]);

  cluster.flushEach('n1');
  expect(acknowledgedBy('n1')).toEqual(expected);
});

test('a leader that restarts right after a commit has persisted that commit index in the model', () => {
  cluster.propose('n1', 'a');
  cluster.flush('n1');
  cluster.deliver(TO_N2);
  cluster.flush('n2');
  cluster.deliver(FROM_N2);
  cluster.restart('n1');

  const commit = cluster.trace.findIndex(({ name }) => name === 'Commit');
  expect(cluster.trace[commit + 1]).toMatchObject({ name: 'Ready', state: { commit: 3 } });
  expect(tracedCommitOf('n1')).toBe(3);
});
