import { Agent } from 'node:http';
import { runInNewContext } from 'node:vm';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Jump, Maglev, type Placement, Rendezvous, Ring, type RingNode } from '../../src/index.ts';
import { idOf } from '../../src/node.ts';
import { gainingNodes } from '../../src/pool/node-list.ts';
import { defaultDialect } from '../../src/ring/default-dialect.ts';
import { IDS, KEYS, randomOf, setUp } from './harness.ts';

interface Server {
  id: string;
  weight?: number;
  zone?: string;
  cores?: number;
}
type Place = (nodes: Server[]) => Placement<Server>;

const POLL_MS = 5_000;
const smallRing: Place = (nodes) => Ring.of(nodes, { pointsPerNode: 8 });
const listedTies = { ...defaultDialect, name: 'listed', ties: 'first' };

const IGNORING_ORDER: Record<string, Place> = {
  ring: smallRing,
  rendezvous: (nodes) => Rendezvous.of(nodes),
  Maglev: (nodes) => Maglev.of(nodes, { tableSize: 101 }),
};
const READING_ORDER: Record<string, Place> = {
  jump: (nodes) => Jump.of(nodes.map(idOf)),
  'a ring with ties by order': (nodes) => Ring.of(nodes, { pointsPerNode: 8, dialect: listedTies }),
  'the first two nodes': (nodes) => smallRing(nodes.slice(0, 2)),
  'zones by position': (nodes) => smallRing(nodes.map((node, i) => ({ ...node, zone: `${i}` }))),
  'a heavier first node': (nodes) => Ring.of(nodes, { pointsPerNode: 8 }).reweight(nodes[0]!.id, 7),
};
const byCores: Place = (nodes) => smallRing(nodes.map((node) => ({ ...node, weight: node.cores ?? 1 })));

/** Opens a pool that polls. `poll` delivers a list, and returns the IDs of the nodes that were reset. */
async function polling(first: RingNode[], placement?: Place, options = {}) {
  let list = first;
  const resets: string[] = [];
  const { pool, clock, log } = await setUp({
    nodes: () => list,
    placement,
    addressOf: idOf,
    probe: undefined,
    reset: (id) => resets.push(id),
    ...options,
  });
  async function poll(next: RingNode[]): Promise<string[]> {
    list = next;
    await clock.advance(POLL_MS);
    return resets.splice(0).sort();
  }
  return { pool, log, poll };
}

const servers = (): Server[] => IDS.map((id) => ({ id }));
afterEach(() => void vi.restoreAllMocks());

describe('a repeated node list', () => {
  test('builds no default ring, in any order and whatever other fields change', async () => {
    const build = vi.spyOn(Ring, 'of');
    const { pool, poll } = await polling(servers());
    expect(await poll(servers().reverse())).toEqual([]);
    await poll(servers().map((node) => ({ ...node, cores: 2 })));
    pool.setNodes(servers());
    expect(build).toHaveBeenCalledTimes(1);
  });

  test.each([
    ...Object.entries(IGNORING_ORDER).map(([name, place]) => [name, 1, place] as const),
    ...Object.entries(READING_ORDER).map(([name, place]) => [name, 2, place] as const),
  ])('with %s, and then its reverse, builds %i placements in all', async (_, expected, place) => {
    let builds = 0;
    const { poll } = await polling(servers(), (nodes) => {
      builds++;
      return place(nodes);
    });
    await poll(servers());
    expect(builds).toBe(1);
    await poll(servers().reverse());
    expect(builds).toBe(expected);
  });

  test('gives callers its own node objects', async () => {
    const { pool, poll } = await polling(servers());
    const current = servers();
    await poll(current);
    expect(current).toContain(pool.owner('key'));
    expect(current).toContain(await pool.run('key', (_, { node }) => node));
  });

  test('from setNodes calls a custom placement again', async () => {
    let chosen = 'a';
    const { pool } = await polling(servers(), (nodes) => smallRing(nodes.filter(({ id }) => id === chosen)));
    chosen = 'b';
    pool.setNodes(servers());
    expect(pool.owner('key')).toEqual({ id: 'b' });
  });

  test('is refused if one node replaces another as a duplicate', async () => {
    const { log, poll } = await polling(IDS);
    await poll(['a', 'b', 'b']);
    expect(log).toEqual(['error in nodes']);
  });
});

test('a weight that is changed in place resets the nodes of a rendezvous placement', async () => {
  const list = servers();
  const { poll } = await polling(list, (nodes) => Rendezvous.of(nodes));
  list[0]!.weight = 2;
  expect(await poll(list)).toEqual(IDS);
});

/** Returns the next list of a source. It mostly repeats the last one, and sometimes changes a node in place. */
function nextList(last: Server[], below: (limit: number) => number): Server[] {
  const list = below(3) === 0 ? [...last] : structuredClone(last);
  const node = list[below(list.length)]!;
  const changes = [
    () => Object.assign(node, { weight: 1 + below(3) }),
    () => Object.assign(node, { zone: `zone-${below(2)}` }),
    () => Object.assign(node, { cores: 1 + below(3) }),
    () => list.push({ id: `node-${below(1e9)}` }),
    () => list.length > 1 && list.splice(list.indexOf(node), 1),
  ];
  changes[below(2 * changes.length)]?.();
  if (below(2) === 0) list.push(...list.splice(below(list.length), 1));
  return list;
}

async function compareWithRebuilding(seeds: number): Promise<void> {
  const from = Number(process.env['DSYS_SEED'] ?? 0);
  const places = [undefined, byCores, ...Object.values(IGNORING_ORDER), ...Object.values(READING_ORDER)];
  for (let seed = from; seed < from + seeds; seed++) {
    const below = randomOf(seed);
    const place = places[seed % places.length];
    const build: Place = place ?? ((nodes) => Ring.of(nodes));
    let list = servers();
    const { pool, poll } = await polling(list, place);

    for (let step = 0; step < 6; step++) {
      const [before, known] = [build(list), list.map(idOf)];
      list = nextList(list, below);
      const after = build(list);
      const resets = new Set([...gainingNodes(before, after), ...list.map(idOf).filter((id) => !known.includes(id))]);
      expect(await poll(list), `DSYS_SEED=${seed}`).toEqual([...resets].sort());
      const wrong = KEYS.filter((key) => pool.owner(key) !== list.find(({ id }) => id === idOf(after.owner(key))));
      expect(wrong, `DSYS_SEED=${seed}`).toEqual([]);
    }
    await pool.close();
  }
}

describe('owners and resets are those of a placement that is rebuilt at every poll', () => {
  test('for 10 random sources', () => compareWithRebuilding(10));
  test('for 1,000 random sources', { tags: 'extended' }, () => compareWithRebuilding(1_000));
});

/** An instance with private state, as a driver's decimals and IDs are. */
class Serializable {
  #serialize;

  constructor(serialize: () => unknown) {
    this.#serialize = serialize;
  }

  toJSON() {
    return this.#serialize();
  }
}

test.each<[string, (value: number) => unknown]>([
  ['a date', (value) => new Date(value)],
  ['an invalid date', (value) => new Date(value === 1 ? Number.NaN : value)],
  ['a date of another realm', (value) => runInNewContext(`new Date(${value})`)],
  ['a date in an array', (value) => [new Date(value)]],
  ['a decimal', (value) => new Serializable(() => `${value}.50`)],
  ['an object ID', (value) => new Serializable(() => `${value}`.padStart(24, 'a'))],
  ['a date of a library', (value) => new Serializable(() => new Date(value).toJSON())],
])('a node with %s is reset only if the value changes', async (_, create) => {
  const list = (value: number) => [{ id: 'a', field: create(value) }];
  const { poll } = await polling(list(1), smallRing, { addressOf: undefined });
  expect(await poll(list(1))).toEqual([]);
  expect(await poll(list(2))).toEqual(['a']);
});

test.each<[string, () => object]>([
  ['an HTTP agent', () => new Agent()],
  ['a masked password', () => new Serializable(() => 'redis://user:***@cache:6379')],
  ['a secret that serializes as null', () => new Serializable(() => null)],
  ['changing statistics', (calls = 0) => new Serializable(() => ({ calls: calls++ }))],
  ['an instance whose toJSON throws', () => new Serializable(() => JSON.stringify(1n))],
])('a node with %s is reset only if it gets another instance', async (_, create) => {
  const field = create();
  const { poll } = await polling([{ id: 'a', field }], smallRing, { addressOf: undefined });
  expect(await poll([{ id: 'a', field }])).toEqual([]);
  expect(await poll([{ id: 'a', field: create() }])).toEqual(['a']);
});

test('nodes that swap places are reset even if the placement function sorts its result', async () => {
  const { poll } = await polling(['a', 'b'], (nodes) => {
    const placement = Jump.of(nodes);
    placement.nodes.sort();
    return placement;
  });
  expect(await poll(['b', 'a'])).toEqual(['a', 'b']);
});

test.each<[string, (port: number) => unknown]>([
  ['a URL', (port) => new URL(`redis://a:${port}`)],
  ['a plain object', (port) => ({ host: 'a', port })],
  ['an array', (port) => ['a', port]],
])('if addressOf returns %s, a node is reset only if the value changes', async (_, create) => {
  const { poll } = await polling([{ id: 'a', port: 1 }], smallRing, { addressOf: ({ port }) => create(port) });
  expect(await poll([{ id: 'a', port: 1 }])).toEqual([]);
  expect(await poll([{ id: 'a', port: 2 }])).toEqual(['a']);
});

test('if addressOf returns a new instance of a class for each list, the pool warns once', async () => {
  using warn = vi.spyOn(console, 'warn').mockReturnValue();
  const { poll } = await polling(['a'], smallRing, { addressOf: () => new (class Address {})() });
  for (let i = 0; i < 5; i++) await poll(['a']);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('addressOf to return a string')]]);
});

const AGENTS = [new Map(), new Map(), new Map()];

test.each<[string, (value: number) => object]>([
  ['a field next to href', (value) => ({ href: '/servers/a', value })],
  ['a nested field next to href', (value) => ({ link: { href: '/servers/a', value } })],
  ['the identity of another instance', (value) => ({ agent: AGENTS[value] })],
  ['a URL', (value) => ({ url: new URL(`redis://a:${value}`) })],
])('the placement is built again only if %s changes', async (_, fieldsOf) => {
  const list = (value: number): Server[] => [{ id: 'a', ...fieldsOf(value) }];
  const place = vi.fn(smallRing);
  const { poll } = await polling(list(1), place);
  await poll(list(1));
  expect(place).toHaveBeenCalledTimes(1);
  await poll(list(2));
  expect(place).toHaveBeenCalledTimes(2);
});

describe('the warning about replaced clients', () => {
  /** Each list has one digit per node, which stands for its password. Returns the number of warnings after each poll. */
  async function warningsAfter([first, ...others]: string[], addressOf?) {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    const nodesOf = (list: string) => [...list].map((digit, i) => ({ id: 'ab'[i], password: `secret${digit}` }));
    const { poll } = await polling(nodesOf(first), smallRing, { addressOf });
    const counts = [];
    for (const list of others) {
      await poll(nodesOf(list));
      counts.push(warn.mock.calls.length);
    }
    return { counts, text: warn.mock.calls.join() };
  }

  test('comes once per pool, at the third list in a row, and shows only the ID', async () => {
    const { counts, text } = await warningsAfter(['00', '01', '02', '03', '14', '25', '36']);
    expect(counts).toEqual([0, 0, 1, 1, 1, 1]);
    expect(text).toMatch(/node "b".*addressOf/);
    expect(text).not.toContain('secret');
  });

  test.each([
    ['an unchanged list interrupts the changes', ['0', '1', '2', '2', '3', '4'], undefined],
    ['the nodes change in turn', ['00', '10', '11', '21', '22', '32'], undefined],
    ['a node joins and then changes twice', ['0', '00', '01', '02'], undefined],
    ['addressOf is set', ['0', '1', '2', '3', '4'], ({ password }) => password],
  ])('does not come if %s', async (_, lists, addressOf) => {
    expect((await warningsAfter(lists, addressOf)).text).toBe('');
  });
});
