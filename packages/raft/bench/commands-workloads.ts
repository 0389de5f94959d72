/** The workloads of `commands.ts`. */

interface Account {
  readonly id: number;
  readonly name: string;
  cents: number;
  readonly plan: string;
  readonly visits: number;
}

/** Each workload fills only the fields that it uses. */
export interface State {
  count: number;
  accounts: Map<number, Account>;
  list: Account[];
  bytes: Uint8Array;
}

export interface Workload {
  readonly state: () => Partial<State>;
  /** @param original - The variant's way to read a part at full speed. */
  readonly run: (state: State, call: number, original: <T>(part: T) => T) => unknown;
  /**
   * - `small`: 64 callers and three members. The target is 1.25 times the baseline.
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
