/** `POST members` validates its input in the same way on Multi-Paxos, CASPaxos and Raft nodes. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { CasRegister, type MultiPaxosNode } from '../src/driver/index.ts';
import { operatorHandler } from '../src/operator/index.ts';
import { Cluster } from './multi/running.ts';

let cluster: Cluster;
beforeEach(() => {
  cluster = new Cluster();
});
afterEach(() => cluster.close());

const log = async () => (await cluster.all()).leader();

async function registers() {
  for (const id of cluster.ids) {
    const { stateMachine, electionTimeoutMs, heartbeatMs, keepBytes, ...options } = cluster.parts(id);
    cluster.nodes.set(id, (await CasRegister.bootstrap(options)) as never);
  }
  const node = cluster.nodes.get('n1') as unknown as CasRegister;
  await cluster.during(node.add('count', 1));
  return node;
}

async function post(node: MultiPaxosNode | CasRegister, body: object) {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await cluster.during(
    operatorHandler(node, { insecure: true })(new Request('http://n/members', init)),
  );
  return { status: response.status, ...((await response.json()) as object) };
}

const named = (...ids: string[]) => ids.map((id) => ({ id, incarnation: 1, address: id }));

/** Returns the same data with object fields sorted and nulls omitted. */
const rewritten = (data: unknown): unknown =>
  JSON.parse(JSON.stringify(data), (_, value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value ?? undefined;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });

describe.each([
  ['a log', log],
  ['registers', registers],
])('on %s', (_, begin) => {
  test.each([
    ['no members at all', {}, /voters must be/],
    ['a string instead of a list', { voters: 'n1' }, /voters must be/],
    ['no voters', { voters: [] }, /voters must be/],
    ['a member without an id', { voters: [{}], learners: [] }, /id must be/],
    ['a member twice', { voters: named('n1', 'n1') }, /each node once/],
    ['a lone surrogate in an address', { voters: [{ id: 'n1', address: '\ud800' }] }, /surrogate/],
  ])('a target with %s is rejected without any change', async (_what, body, message) => {
    const node = await begin();
    node.on('failed', () => undefined);
    const { members } = node.status();
    expect(await post(node, body)).toEqual({
      status: 409,
      outcome: 'refused',
      reason: 'bad-member',
      message: expect.stringMatching(message),
    });
    expect(node.status()).toMatchObject({ state: 'running', members });
  });

  test('`from` matches the members regardless of field order', async () => {
    const node = await begin();
    const from = rewritten(node.status().members);
    const voters = named(node.id);
    for (const other of [null, 7, [], {}, { ...(from as object), voters }])
      expect(await post(node, { voters, from: other })).toMatchObject({ status: 409, outcome: 'members-changed' });
    expect(await post(node, { voters, from })).toMatchObject({ status: 200, outcome: 'changed' });
    expect(await post(node, { voters, from })).toMatchObject({ status: 409, outcome: 'members-changed' });
  });

  test('modifying a target after the call has no effect', async () => {
    const node = await begin();
    const voters = named(...cluster.ids);
    const answer = node.changeMembers({ voters, learners: [] });
    voters.pop();
    voters[0]!.address = 'elsewhere';
    expect(await cluster.during<object>(answer)).toMatchObject({ configuration: { voters: named(...cluster.ids) } });
  });
});

test('CASPaxos rejects learners instead of silently removing them', async () => {
  const node = await registers();
  const voters = named('n1', 'n2');
  expect(await post(node, { voters, learners: named('n3') })).toMatchObject({ status: 409, reason: 'bad-member' });
  await expect(node.changeMembers({ voters, learners: named('n3') } as never)).rejects.toThrow(/learners must be/);
  expect(node.status().members!.era).toBe(1);
  expect(await post(node, { voters, learners: [] })).toMatchObject({ status: 200 });
});

test('a leader survives a transfer target that cannot be converted to a string', async () => {
  const leader = await log();
  leader.on('failed', () => undefined);
  for (const to of [Object.create(null), JSON.parse('{"toString":1}')])
    expect(await cluster.during(leader.transferLeadership(to))).toMatchObject({ reason: 'unknown-member' });
  expect(leader.status().role).toBe('leader');
});
