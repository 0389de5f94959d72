/** The workloads of `commands.ts`. */

interface Account {
  readonly id: number;
  readonly name: string;
  cents: number;
  readonly plan: string;
  readonly visits: number;
}

/** What the workloads use of a Bloom filter, a count-min sketch or a HyperLogLog. */
interface Sketch {
  add(key: string | number): unknown;
}

/** A sketch's class, which comes from the checkout that is measured. */
type SketchClass = Record<string, (options: object) => Sketch>;

/** Each workload fills only the fields that it uses. */
export interface State {
  count: number;
  accounts: Map<number, Account>;
  list: Account[];
  bytes: Uint8Array;
  sketch: Sketch;
}

export interface Workload {
  /** The built module and the name of a class to register. */
  readonly sketch?: readonly [module: string, name: string];
  readonly state: (Sketch: SketchClass) => Partial<State>;
  /** @param original - The variant's way to read a part at full speed. */
  readonly run: (state: State, call: number, original: <T>(part: T) => T) => unknown;
  /**
   * - `small`: 64 callers and three members. The target is 1.15 times release 0.12.0.
   * - `large`: one caller and one member.
   * - `query`: like `large`, but it only reads.
   * - `replay`: a restart runs 200,000 calls again.
   */
  readonly kind: 'small' | 'large' | 'query' | 'replay';
  /** Whether Immer has a draft of what the workload touches. The target is then half of its time. */
  readonly isDrafted: boolean;
}

const accountOf = (id: number): Account => ({
  id,
  name: `user ${id}`,
  cents: (id * 7_919) % 100_003,
  plan: 'free',
  visits: 0,
});
const listOf = (length: number): Account[] => Array.from({ length }, (_, id) => accountOf(id));
const withList = (length: number) => (): Partial<State> => ({ list: listOf(length) });
const withAccounts = (length: number) => (): Partial<State> => ({ accounts: new Map(listOf(length).entries()) });

function transfer({ accounts }: State, call: number): void {
  accounts.get((call * 7_919) % accounts.size)!.cents--;
  accounts.get((call * 104_729 + 1) % accounts.size)!.cents++;
}

function insert({ list }: State, call: number): void {
  if (list.push(accountOf(call)) === 1_000) list.length = 0;
}

function moveToEnd(accounts: State['accounts'], id: number): void {
  const account = accounts.get(id)!;
  accounts.delete(id);
  accounts.set(id, account);
}

function rotate({ accounts }: State): void {
  for (let i = 0; i < 10_000; i++) moveToEnd(accounts, accounts.keys().next().value!);
}

function total({ accounts }: State): number {
  let cents = 0;
  for (const account of accounts.values()) cents += account.cents;
  return cents;
}

/** The order alternates, so that no call finds the list sorted. */
function sort({ list }: State, call: number): void {
  list.sort(call % 2 === 0 ? (a, b) => a.cents - b.cents : (a, b) => a.id - b.id);
}

const workload = (
  kind: Workload['kind'],
  state: Workload['state'],
  run: Workload['run'],
  isDrafted = true,
): Workload => ({
  kind,
  state,
  run,
  isDrafted,
});

/** A Bloom filter with these options has 1.3 MB. */
const ITEMS = { expected: 1_100_000, falsePositiveRate: 0.01 };
const SHAPE = { width: 32_768, depth: 5 };

/** Each sketch that can grow: its built module, its class, and the method and options that create it. */
const SKETCHES = [
  ['bloom/dist/index.js', 'BloomFilter', 'forItems', ITEMS],
  ['bloom/dist/index.js', 'CountingBloomFilter', 'forItems', ITEMS],
  ['bloom/dist/index.js', 'RotatingBloomFilter', 'forItems', ITEMS],
  ['bloom/dist/index.js', 'ScalableBloomFilter', 'create', { falsePositiveRate: 0.01 }],
  ['bloom/dist/guava.js', 'GuavaBloomFilter', 'create', { expectedInsertions: ITEMS.expected }],
  ['cms/dist/index.js', 'CountMinSketch', 'create', SHAPE],
  ['cms/dist/index.js', 'ConservativeCountMin', 'create', SHAPE],
  ['cms/dist/index.js', 'WindowedCountMin', 'create', { ...SHAPE, panes: 3 }],
  ['cms/dist/index.js', 'DyadicCountMin', 'create', { ...SHAPE, bits: 24 }],
  ['cms/dist/index.js', 'CountMinTopK', 'create', { ...SHAPE, k: 1_000 }],
  ['cms/dist/index.js', 'SpaceSaving', 'create', { capacity: 1_000 }],
  ['hll/dist/index.js', 'HyperLogLog', 'create', {}],
  ['hll/dist/redis.js', 'RedisHyperLogLog', 'create', {}],
  ['hll/dist/postgres.js', 'PostgresHyperLogLog', 'create', {}],
] as const;

/** The error of a command that is meant to fail. */
export const DECLINED = 'declined';

const sketchWorkloads = SKETCHES.flatMap(([module, name, method, options]): [string, Workload][] => {
  const add = ({ sketch }: State, call: number): void =>
    void sketch.add(name === 'DyadicCountMin' ? call : `key-${call}`);
  const addAndThrow = (state: State, call: number): never => {
    add(state, call);
    throw new Error(DECLINED);
  };

  const create = (Sketch: SketchClass): Partial<State> => ({ sketch: Sketch[method]!(options) });
  const sketch = [module, name] as const;
  return [
    [`add to a ${name}`, { ...workload('small', create, add, false), sketch }],
    [`add to a ${name}, and throw`, { ...workload('small', create, addAndThrow, false), sketch }],
  ];
});

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  'increment a counter': workload(
    'small',
    () => ({ count: 0 }),
    (state) => ++state.count,
  ),
  'transfer among 100,000': workload('small', withAccounts(100_000), transfer),
  'insert a record': workload('small', withList(0), insert),
  'delete and set among 100,000': workload('small', withAccounts(100_000), ({ accounts }, call) =>
    moveToEnd(accounts, (call * 7_919) % accounts.size),
  ),
  ...Object.fromEntries(sketchWorkloads),
  'move the oldest key 10,000 times': workload('large', withAccounts(100_000), rotate),
  'shift and push, 100,000': workload('large', withList(100_000), ({ list }) => list.push(list.shift()!)),
  'splice, 100,000': workload('large', withList(100_000), ({ list }) => list.push(...list.splice(50_000, 1))),
  'sort 100,000': workload('large', withList(100_000), sort),
  'scan 10,000': workload('large', withAccounts(10_000), total),
  'scan 1,000,000': workload('large', withAccounts(1_000_000), total),
  'change one byte of 1 MB': workload(
    'large',
    () => ({ bytes: new Uint8Array(2 ** 20) }),
    ({ bytes }, call) => bytes[call % 999]!++,
    false,
  ),
  'query: scan 10,000': workload('query', withAccounts(10_000), total, false),
  'query: scan 1,000,000 with original()': workload(
    'query',
    withAccounts(1_000_000),
    (state, _, original) => total(original(state)),
    false,
  ),
  'query: return 900 records': workload('query', withList(900), ({ list }) => list, false),
  'query: filter 900 records': workload(
    'query',
    withList(900),
    ({ list }) => list.filter(({ id }) => id % 10 === 0),
    false,
  ),
  'replay 200,000 transfers': workload('replay', withAccounts(1_000), transfer),
};
