/** Members and clients pass the rules of sessions, queues and routes what those rules need. */
import { decodeCommand, encodeCommand } from '@dsys/core/sessions';
import { expect, test } from 'vitest';
import { RequestFailed, scenario } from './scenario.ts';
import { PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const ALONE = { ids: ['n1'] };
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    ({ name, code }) => `${name} ${code}`,
  );

test('a proposal that bypasses the service is refused, and stops no member', async () => {
  const { run, member, leader } = await virtualCluster(PROTOCOLS[0][1]);
  await expect(run(member(leader()).node.propose(new Uint8Array(40).fill(1)))).rejects.toThrow('Use db.call');
  expect(await run(member('n1').call.add(1))).toBe(1);
});

test("a membership request does not wait for the application's backlog", async () => {
  const s = await scenario('Raft', ALONE);
  const db = s.member('n1');
  let applied = 0;
  const backlog = Promise.all(Array.from({ length: 4_000 }, () => db.call.add(1).then(() => applied++)));
  const appliedBefore = await s.run(db.members.add('n2', 'n2').then(() => applied));
  await s.run(backlog);
  expect(appliedBefore).toBeLessThan(4_000);
});

test('past maxQueuedBytes, proposals to a custom state machine are refused and never applied', async () => {
  let applied = 0;
  const stateMachine = {
    apply: (entries: readonly unknown[]) => entries.map(() => Uint8Array.of(++applied % 256)),
    async *snapshot() {},
    async restore() {},
  };
  const custom = { state: undefined, commands: undefined, queries: undefined, stateMachine };
  const { run, member } = await virtualCluster(PROTOCOLS[0][1], { ...custom, members: ['n1'], maxQueuedBytes: 65_536 });
  const outcomes = await run(
    Promise.all(Array.from({ length: 1_100 }, () => outcomeOf(member('n1').propose(Uint8Array.of(1))))),
  );
  expect([...new Set(outcomes)]).toEqual(['ok', 'NotApplied overloaded']);
  expect(applied).toBe(outcomes.filter((outcome) => outcome === 'ok').length);
});

test("past maxQueuedBytes, a client's queries are refused", async () => {
  const { cluster, run } = await virtualCluster(PROTOCOLS[0][1], { members: ['n1'], maxQueuedBytes: 65_536 });
  const client = await run(cluster.connect());
  const outcomes = await run(Promise.all(Array.from({ length: 600 }, () => outcomeOf(client.query.count()))));
  expect([...new Set(outcomes)]).toEqual(['ok', 'NotApplied overloaded']);
});

test("core C36: a client's call is not repeated in a new session if its member has forwarded it twice", async () => {
  const s = await scenario('Raft', { nodeOptions: { keepBytes: 0, snapshotAfterBytes: 4_096 } });
  const [leader, via] = [s.leader(), s.followers()[0]!];
  const client = await s.connect();
  let submitted!: { command: Uint8Array };
  s.faults.intercept = (request, deliver) => {
    if (request.from === 'client' && request.to !== via) throw new RequestFailed('unreachable', 'no route');
    if (request.type === 'submit') submitted = request;
    return deliver();
  };
  await s.run(client.call.add(1));

  // The member receives the first copy in a snapshot, and so without its result. The session ends before the second.
  s.faults.isLost = ({ to }) => to === via;
  const outcome = outcomeOf(client.call.add(10));
  await s.advance(20);
  await s.run(s.member(leader).call.add(0, 'x'.repeat(10_000)));
  const command = encodeCommand({ type: 'close', session: decodeCommand(submitted.command).session });
  await s.run(s.replica(leader).forwarder.submit(command, { atMs: Number.POSITIVE_INFINITY, signal: undefined }));
  await s.run(s.member(leader).snapshot());
  s.heal();
  expect([await s.run(outcome), await s.run(client.query.count())]).toEqual(['OutcomeUnknown session-expired', 11]);
});

test('a client sends its cluster ID with commands, queries and polls', async () => {
  const s = await scenario('Raft', ALONE);
  const client = await s.connect();
  const sent = new Set<string>();
  s.faults.intercept = (request, deliver) => {
    if (['submit', 'query', 'poll'].includes(request.type)) sent.add(`${request.type} ${request.clusterId}`);
    return deliver();
  };
  const counts = client.subscribe.count();
  await s.run(counts.next());
  await s.run(Promise.all([counts.next(), client.call.add(1)]));
  await s.run(client.close());
  const { clusterId } = s.replica('n1');
  expect([...sent].sort()).toEqual([`poll ${clusterId}`, `query ${clusterId}`, `submit ${clusterId}`]);
});
