/**
 * Correct programs that resemble mistakes. Each runs under traffic, gets a release with a new command, and loses a member.
 * No member may be refused or excluded, or warn.
 */
import { HyperLogLog } from '@dsys/hll';
import { describe, expect, test } from 'vitest';
import { add, PLAN, type Untyped, Workbench } from './mistakes/workbench.ts';

interface Program {
  /** Returns the fields of the initial state. Each process calls it. */
  readonly state: () => object;
  /** The command that the traffic calls. */
  readonly use: (this: Untyped, state: Untyped) => unknown;
  /** The fields that the second release adds to the initial state. */
  readonly added?: object;
  readonly migrate?: (this: Untyped, state: Untyped) => object;
  /** Further options of the first and the second release. */
  readonly options?: readonly [object, object];
}

let lastId = 0;
const generatedId = () => `id-${++lastId}`;
const count = (state: Untyped) => ++state.count;
const seeded = () => ({ users: { admin: { isRoot: true } } });
const removeSeed = ({ users }: Untyped) => delete users.admin;

const PROGRAMS: Record<string, Program> = {
  'a key in state is generated': { state: () => ({ users: { [generatedId()]: { role: 'owner' } } }), use: count },
  'a value in state is generated': { state: () => ({ secret: generatedId(), since: new Date(lastId) }), use: count },
  'a key of a Map in state is generated': { state: () => ({ users: new Map([[generatedId(), {}]]) }), use: count },
  'a release with a generated key has a migration': {
    state: () => ({ users: { [generatedId()]: {} } }),
    use: count,
    added: { limit: 5 },
    migrate: (state) => ({ ...state, limit: 5 }),
  },
  'a key is generated once per build': { state: seeded, use: count, added: { users: { 'id-b2': {} } } },
  'a command deletes an initial record': { state: seeded, use: removeSeed },
  'a migration does not restore a deleted record': { state: seeded, use: removeSeed, migrate: (state) => state },
  'a field comes and goes': {
    state: () => ({ lock: 1 }),
    use: (state) => (state.lock ? delete state.lock : (state.lock = 1)),
  },
  'an object becomes null': { state: seeded, use: (state) => (state.users = null) },
  'null becomes an object': { state: () => ({ owner: null }), use: (state) => (state.owner = { name: 'ada' }) },
  'a field becomes undefined': { state: seeded, use: (state) => (state.users = undefined) },
  'a command turns an array into a Set': {
    state: () => ({ tags: [] }),
    use: (state) => (state.tags = new Set(state.tags)),
  },
  'the mean of no samples is NaN': { state: () => ({ mean: 0 }), use: (state) => (state.mean = 0 / state.count) },
  'a new field starts as NaN': {
    state: seeded,
    use: count,
    added: { mean: Number.NaN },
    migrate: (state) => ({ ...state, mean: Number.NaN }),
  },
  'a release declares a field that a command has created': {
    state: seeded,
    use: (state) => (state.tags ??= []),
    added: { tags: [] },
  },
  'a field that state omits is created on first use': { state: seeded, use: (state) => (state.cache ??= {}) },
  'a migration clears a cache by omitting it': {
    state: () => ({ cache: {} }),
    use: count,
    migrate: ({ count }) => ({ count }),
    options: [{}, { discards: { 2: ['state.cache'] } }],
  },
  'a migration resets every field': {
    state: seeded,
    use: count,
    migrate: () => ({ count: 0, ...seeded() }),
    options: [{}, { discards: { 2: ['state.count'] } }],
  },
  'the keys of a Map have the names of its members': {
    state: () => ({ words: new Map(), seen: new Set() }),
    use: ({ words, seen }) => void words.set('size', seen.add('add').size),
  },
  'a new field is optional': { state: seeded, use: count, added: { note: undefined } },
  'a migration generates a key': {
    state: seeded,
    use: count,
    migrate(state) {
      return { ...state, [this.random()]: this.now };
    },
  },
  'fields have the names of inherited methods': {
    state: () => ({ words: { constructor: 0, toString: 0 } }),
    use: ({ words }) => ++words.toString,
  },
  'state has a large table of generated keys': {
    state: () => ({ codes: Object.fromEntries(Array.from({ length: 201 }, () => [generatedId(), 1])) }),
    use: ({ codes }) => delete codes[Object.keys(codes)[0]!],
  },
  'records refer to their parent': {
    state: () => ({ root: { children: [] } }),
    use: ({ root }) => root.children.push({ root }),
  },
  'records share a module constant': { state: () => ({ plans: [] }), use: ({ plans }) => plans.push(PLAN) },
  'a command returns the state itself': { state: seeded, use: (state) => state },
  'state has a registered type and a bigint': {
    state: () => ({ visitors: HyperLogLog.create(), visits: 0n }),
    use: (state) => void state.visitors.add(String(++state.visits)),
    options: [{ types: { hll: HyperLogLog } }, { types: { hll: HyperLogLog } }],
  },
};

async function play(bench: Workbench, { state, use, added, migrate, options }: Program): Promise<void> {
  const first = () => ({ state: { count: 0, ...state() }, commands: { add, use } });
  const second = () => ({
    state: { ...first().state, ...added },
    commands: { add, use, ping: () => 'pong' },
    ...(migrate && { stateVersion: 2, previous: first(), migrate }),
    ...options?.[1],
  });
  const warnings = () => bench.ids.flatMap((id) => bench.cluster.member(id).health().warnings).map(({ code }) => code);

  const db = await bench.start({ ...first(), ...options?.[0] });
  await db.call.use();
  await bench.keepCalling(() => db.call.use());
  for (const id of bench.ids) await bench.deploy(second(), [id]);
  await bench.sleep(options === undefined ? 1_000 : 3_000);

  expect([await db.call.ping(), warnings()]).toEqual(['pong', []]);

  await bench.cluster.restart('n3', second());
  await bench.expectHealthy();
  expect([await db.call.ping(), warnings()]).toEqual(['pong', []]);
  expect(bench.logs.filter((line) => /excluded|differ|returned|field-missing/.test(line))).toEqual([]);
}

describe.each(['Raft', 'Multi-Paxos'] as const)('%s', (protocol) => {
  test.each(Object.entries(PROGRAMS))('%s', (_, program) => {
    const bench = new Workbench(protocol);
    return bench.run(play(bench, program));
  });
});
