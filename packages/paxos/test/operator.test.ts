/** `POST members` takes and refuses the same on a log and on registers, as on a Raft node. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { CasRegister, type MultiPaxosNode } from '../src/driver/index.js';
import { operatorHandler } from '../src/operator/index.js';
import { Cluster } from './multi/running.js';

let cluster: Cluster;
beforeEach(() => {
  cluster = new Cluster();
});
afterEach(() => cluster.close());

const log = async () => (await cluster.all()).leader();

async function registers() {
  for (const id of cluster.ids) cluster.nodes.set(id, (await CasRegister.bootstrap(cluster.parts(id))) as never);
  const node = cluster.nodes.get('n1') as unknown as CasRegister;
  await cluster.during(node.add('count', 1));
  return node;
}

async function post(node: MultiPaxosNode | CasRegister, body: object) {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await cluster.during(operatorHandler(node)(new Request('http://n/members', init)));
  return { status: response.status, ...((await response.json()) as object) };
}

const named = (...ids: string[]) => ids.map((id) => ({ id, incarnation: 1, address: id }));

/** The same data, as a program writes it that sorts the fields of objects and leaves out null. */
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
    ['a name for a list', { voters: 'n1' }, /voters must be/],
    ['no voters', { voters: [] }, /voters must be/],
    ['a member without an id', { voters: [{}], learners: [] }, /id must be/],
    ['a member twice', { voters: named('n1', 'n1') }, /each node once/],
    ['an address that is no text', { voters: [{ id: 'n1', address: '\ud800' }] }, /surrogate/],
  ])('a target with %s is refused, and nothing is done', async (_what, body, message) => {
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

  test('`from` names the members in whatever order a program writes their fields', async () => {
    const node = await begin();
    const from = rewritten(node.status().members);
    const voters = named(node.id);
    for (const other of [null, 7, [], {}, { ...(from as object), voters }])
      expect(await post(node, { voters, from: other })).toMatchObject({ status: 409, outcome: 'members-changed' });
    expect(await post(node, { voters, from })).toMatchObject({ status: 200, outcome: 'changed' });
    expect(await post(node, { voters, from })).toMatchObject({ status: 409, outcome: 'members-changed' });
  });

  test('a target counts as it was at the call', async () => {
    const node = await begin();
    const voters = named(...cluster.ids);
    const answer = node.changeMembers({ voters, learners: [] });
    voters.pop();
    voters[0]!.address = 'elsewhere';
    expect(await cluster.during<object>(answer)).toMatchObject({ configuration: { voters: named(...cluster.ids) } });
  });
});

test('registers have no learners: a node that is named as one is not left out instead', async () => {
  const node = await registers();
  const voters = named('n1', 'n2');
  expect(await post(node, { voters, learners: named('n3') })).toMatchObject({ status: 409, reason: 'bad-member' });
  await expect(node.changeMembers({ voters, learners: named('n3') } as never)).rejects.toThrow(/learners must be/);
  expect(node.status().members!.era).toBe(1);
  expect(await post(node, { voters, learners: [] })).toMatchObject({ status: 200 });
});

test('a leader refuses to hand over to an object that has no text, and goes on', async () => {
  const leader = await log();
  leader.on('failed', () => undefined);
  for (const to of [Object.create(null), JSON.parse('{"toString":1}')])
    expect(await cluster.during(leader.transferLeadership(to))).toMatchObject({ reason: 'unknown-member' });
  expect(leader.status().role).toBe('leader');
});
