/**
 * Checks every order of the real shard commands for two transactions on two shards. A commit, finish or forget can
 * arrive at any later time, any number of times, or never, which covers callers that die, stall or repeat requests.
 * The home's clock passes the deadlines, and is reset, at any moment. The participant's clock is far ahead.
 */
import { explore, type Transition } from '@dsys/check';
import { expect, test } from 'vitest';
import type { Held, Resolution } from '../../../core/src/replicated/shards/messages.ts';
import { areConsistent } from '../../../core/src/replicated/shards/restore-check.ts';
import type { ShardState } from '../../../core/src/replicated/shards/state.ts';
import { summaryOf } from '../../../core/src/replicated/shards/summary.ts';
import { decodeValue } from '../../../core/src/values/values.ts';
import { contextAt, HANDLERS, openShard } from '../../../core/test/shards/plain-shard.ts';

const [PARTICIPANT, HOME] = [0, 1];
const KEYS = ['ada', 'bob'];
/** The elements that each transaction appends, by its ticket. The second only reads the participant's key. */
const TRANSACTIONS = new Map([
  [1, [1, 1]],
  [2, [null, 2]],
]);

interface World {
  shards: ShardState[];
  clock: { now: number; clockEpoch: number };
  held: Record<number, Held>;
  /** The requests to finish each ticket that have been sent, with and without writes. */
  finishes: Record<number, { commit?: Resolution; abort?: null }>;
  /** The values that the home's recovery has read so far. */
  forget: { sequence: number; tickets?: number[] };
  /** The lists of a serial execution in the order of the commits. */
  serial: number[][];
  hasWrongResult: boolean;
}

const copyOf = (state: ShardState): ShardState => ({
  ...state,
  buckets: new Map(Array.from(state.buckets, ([number, bucket]) => [number, new Map(bucket)])),
  locks: new Map(state.locks),
  lockedKeys: new Set(state.lockedKeys),
  waiters: new Map(), // The queue only delays requests, so an empty one allows the most orders.
  decisions: new Map(Array.from(state.decisions, ([id, decision]) => [id, { ...decision }])),
  committed: [...state.committed],
  finished: [...state.finished],
});

function call(world: World, shard: number, index: number, name: string, ...args: unknown[]) {
  const context = { ...contextAt(1_000), index, ...(shard === HOME && world.clock) };
  world.shards = world.shards.with(shard, copyOf(world.shards[shard]!));
  return HANDLERS.commands
    .get(name)![0]!
    .get(1)!
    .call(context, world.shards[shard], ...args);
}

function sendFinish(world: World, ticket: number, writes: Resolution | 'undecided'): void {
  if (writes === 'undecided') return;
  world.finishes = {
    ...world.finishes,
    [ticket]: { ...world.finishes[ticket], [writes ? 'commit' : 'abort']: writes },
  };
}

function lock(world: World, ticket: number): void {
  const deadline = { ms: world.clock.now, clockEpoch: world.clock.clockEpoch };
  const reply = call(world, PARTICIPANT, ticket, '$lock', ['ada'], null, {
    id: '',
    home: HOME,
    deadline,
    timeoutMs: 1,
  });
  if (reply.type === 'held') world.held = { ...world.held, [ticket]: reply };
}

function commit(world: World, held: Held): void {
  const elements = TRANSACTIONS.get(held.ticket)!;
  const reply = call(world, HOME, 0, 'append', KEYS, null, [held], elements);
  if (reply.type !== 'committed') return;
  world.serial = world.serial.map((list, i) => list.concat(elements[i] ?? []));
  world.hasWrongResult = JSON.stringify(decodeValue(reply.result)) !== JSON.stringify(world.serial);
  sendFinish(world, held.ticket, reply.parts[0].writes);
}

function* next(before: World): Iterable<Transition<World>> {
  const step = (action: string, change: (world: World) => unknown): Transition<World> => {
    const state = { ...before };
    change(state);
    return { action, state };
  };
  const set = (action: string, change: Partial<World>) => ({ action, state: { ...before, ...change } });
  const { clock, forget, shards } = before;
  for (const ticket of TRANSACTIONS.keys())
    if (!(ticket in before.held)) yield step(`lock ${ticket}`, (world) => lock(world, ticket));
  for (const held of Object.values(before.held)) {
    const { ticket } = held;
    yield step(`commit ${ticket}`, (world) => commit(world, held));
    for (const mustDecide of [false, true])
      yield step(`resolve ${ticket} ${mustDecide}`, (world) =>
        sendFinish(world, ticket, call(world, HOME, 0, '$resolve', held, mustDecide)),
      );
    for (const [outcome, writes] of Object.entries(before.finishes[ticket] ?? {}))
      yield step(`finish ${ticket} ${outcome}`, (world) => call(world, PARTICIPANT, 0, '$finish', ticket, writes));
  }
  yield set('read the sequence', { forget: { sequence: shards[HOME]!.committed[PARTICIPANT]! } });
  yield set('read the locks', { forget: { ...forget, tickets: [...shards[PARTICIPANT]!.locks.keys()] } });
  if (forget.tickets)
    yield step('forget', (world) => call(world, HOME, 0, '$forget', PARTICIPANT, forget.sequence, forget.tickets));
  for (const shard of [PARTICIPANT, HOME]) yield step(`sweep ${shard}`, (world) => call(world, shard, 0, '$sweep'));
  if (clock.clockEpoch > 0) return;
  yield set('advance the clock', { clock: { now: 1, clockEpoch: 0 } });
  yield set('reset the clock', { clock: { now: 0, clockEpoch: 1 } });
}

/** Returns each key's list, or null if a read of it has to wait. */
const readsOf = ({ shards }: World) =>
  shards.map((state, shard) => {
    const result = HANDLERS.queries.get('read')![0]!.get(1)!.call(undefined, state, [KEYS[shard]], null);
    return result && String(decodeValue(result));
  });

function canRecover(before: World): boolean {
  const world = { ...before, clock: { ...before.clock, now: 2 } };
  for (const ticket of before.shards[PARTICIPANT]!.locks.keys())
    call(world, PARTICIPANT, 0, '$finish', ticket, call(world, HOME, 0, '$resolve', world.held[ticket], false));
  call(world, HOME, 0, '$forget', PARTICIPANT, TRANSACTIONS.size, []);
  call(world, HOME, 0, '$sweep');
  return (
    world.shards[HOME]!.decisions.size === 0 && readsOf(world).every((list, i) => list === String(world.serial[i]))
  );
}

function fingerprint({ shards, ...rest }: World): string {
  const stored = shards.map(({ buckets, locks, lockedKeys, decisions, committed, finished }) => [
    Array.from(buckets.values(), (bucket) => String([...bucket])),
    [...locks.keys()],
    [...lockedKeys],
    [...decisions],
    committed,
    finished,
  ]);
  return JSON.stringify([stored, rest]);
}

test('two transactions on two shards are atomic and serial in every order', { timeout: 600_000 }, () => {
  const first: World = {
    shards: [openShard(PARTICIPANT, 2), openShard(HOME, 2)],
    clock: { now: 0, clockEpoch: 0 },
    held: {},
    finishes: {},
    forget: { sequence: 0 },
    serial: [[], []],
    hasWrongResult: false,
  };
  const { violation, isComplete, sometimes, states } = explore(
    { initial: () => [first], next, fingerprint },
    {
      invariants: {
        'a commit sees all earlier commits': (world) => !world.hasWrongResult,
        'a transaction commits at most once': ({ serial }) =>
          serial.every((list) => new Set(list).size === list.length),
        'a read waits or sees all commits': (world) =>
          readsOf(world).every((list, i) => list === null || list === String(world.serial[i])),
        'the restore check accepts the shards': ({ shards }) =>
          areConsistent(summaryOf(shards[0]!, 1), summaryOf(shards[1]!, 1)),
        'recovery leaves no lock or decision': canRecover,
      },
      sometimes: {
        'both commit in order': ({ serial }) => String(serial[HOME]) === '1,2',
        'both commit in reverse order': ({ serial }) => String(serial[HOME]) === '2,1',
        'both abort': ({ finishes, serial }) => Object.keys(finishes).length === 2 && serial[HOME]!.length === 0,
        'both decisions are deleted': ({ serial, shards }) =>
          serial[HOME]!.length === 2 && shards[HOME]!.decisions.size === 0,
      },
    },
  );
  expect(violation && [violation.invariant, ...violation.path]).toBeNull();
  expect(isComplete).toBe(true);
  expect(Object.values(sometimes)).not.toContain(0);
  console.log(`${states} states`);
});
