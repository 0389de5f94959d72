/** Benchmarks linearizability and transaction checking on long histories, and model checking. */
import { Bench, spread } from '@dsys/bench-kit';
import {
  checkTransactions,
  explore,
  type HistoryEvent,
  ILLEGAL,
  keyValue,
  linearizable,
  type Model,
  type TransitionSystem,
} from '@dsys/check';
import { below, type Random, seededRandom } from '@dsys/core';
import { databaseHistory } from '../test/transactions/histories.ts';

const bench = new Bench('check', { from: import.meta.url });

/** Generates a linearizable history of 32 clients. With `lie`, one read returns a wrong value. */
function history(random: Random, { operations = 10_000, keys = 100, clients = 32, lie = false } = {}): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const store = new Map<string, number>();
  const open = new Map<number, { f: string; key: string; value: number | null; done: boolean }>();
  let pending = 0;
  while (pending < operations || open.size > 0) {
    const process = below(random, clients);
    const call = open.get(process);
    if (call === undefined) {
      if (pending === operations) continue;
      pending++;
      const isWrite = below(random, 2) === 0;
      const next = {
        f: isWrite ? 'put' : 'get',
        key: `k${below(random, keys)}`,
        value: isWrite ? pending : null,
        done: false,
      };
      open.set(process, next);
      events.push({ process, type: 'invoke', f: next.f, key: next.key, value: next.value });
    } else if (!call.done) {
      call.done = true;
      if (call.f === 'put') store.set(call.key, call.value!);
      else call.value = store.get(call.key) ?? null;
    } else {
      open.delete(process);
      events.push({ process, type: 'ok', f: call.f, key: call.key, value: call.value });
    }
  }
  if (lie) {
    const at = events.findLastIndex(({ type, f }) => type === 'ok' && f === 'get');
    events[at] = { ...events[at]!, value: -1 };
  }
  return events;
}

const timed = <T>(does: () => T): [T, number] => {
  const from = performance.now();
  const result = does();
  return [result, performance.now() - from];
};

const rows = [
  ['10,000 operations, 100 keys, 32 clients', {}],
  ['the same, one answer wrong, and explained', { lie: true }],
  ['10,000 operations, 1 key, 8 clients', { keys: 1, clients: 8 }],
  ['100,000 operations, 1,000 keys, 32 clients', { operations: 100_000, keys: 1_000 }],
] as const;
bench.table(
  'linearizable, a key-value store: medians of 7 seeds',
  rows.map(([what, options]) => {
    const runs = Array.from({ length: 7 }, (_, seed) => {
      const events = history(seededRandom(seed + 1), options);
      return timed(() => linearizable(events, keyValue));
    });
    return {
      history: what,
      verdict: runs[0]![0].verdict,
      steps: runs[0]![0].steps,
      ms: spread(runs.map(([, ms]) => ms)),
    };
  }),
);

const documentOf = (revision: unknown) => ({
  revision,
  author: { name: 'Ada' },
  tags: ['new', 'paid'],
  items: [1, 2, 3].map((sku) => ({ sku, price: 9 })),
});
type Document = ReturnType<typeof documentOf>;
const DOCUMENT_IDS = Array.from({ length: 100 }, (_, i) => `k${i}`);
const DOCUMENTS = DOCUMENT_IDS.map((id) => [id, documentOf(null)] as const);

/** A model of a whole document store, which never changes its state. */
const documentStore = <S>(
  init: S,
  get: (state: S, id: string) => Document,
  put: (state: S, id: string, document: Document) => S,
): Model<S> => ({
  name: 'documents',
  init,
  step(state, { f, input, output }) {
    const { id, revision } = input as { id: string; revision: unknown };
    if (f === 'put') return put(state, id, documentOf(revision));
    return output === undefined || output === get(state, id).revision ? state : ILLEGAL;
  },
  isRead: ({ f }) => f === 'get',
  stateText: (state) => DOCUMENT_IDS.map((id) => get(state, id).revision).join(),
});
const storeInMap = () =>
  documentStore(
    new Map(DOCUMENTS),
    (state, id) => state.get(id)!,
    (state, id, document) => new Map(state).set(id, document),
  );
const storeInObject = () =>
  documentStore(
    Object.fromEntries(DOCUMENTS),
    (state, id) => state[id]!,
    (state, id, document) => ({ ...state, [id]: document }),
  );

// The key moves into the input, so that the history is not partitioned.
const documentHistory = history(seededRandom(1), { operations: 5_000, clients: 5 }).map(({ key, ...event }) =>
  event.type === 'invoke' ? { ...event, value: { id: key, revision: event.value } } : event,
);
await bench.compare({
  title: 'linearizable, 5,000 operations on a state of 100 documents',
  unit: 'operations',
  operations: 5_000,
  clock: 'cpu',
  contenders: [
    { name: 'in a Map, which is inspected', run: () => linearizable(documentHistory, storeInMap()).steps },
    { name: 'in an object, which is frozen', run: () => linearizable(documentHistory, storeInObject()).steps },
  ],
  baseline: 'in an object, which is frozen',
});

/** Returns the processor time, including garbage collection, to check a history for strict serializability. */
function checkSeconds(events: readonly HistoryEvent[]): number {
  const before = process.cpuUsage();
  checkTransactions(events, { level: 'strict-serializable' });
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

bench.table(
  'checkTransactions, strict serializability: processor seconds, medians of 3 rounds',
  (['strict-serializable', 'snapshot-isolation'] as const).map((database) => {
    const count = bench.isQuick ? 1_000 : 100_000;
    const [seconds, tenfold] = [count, 10 * count].map((size) => {
      const events = databaseHistory(size, database);
      return spread([1, 2, 3].map(() => checkSeconds(events)));
    });
    return {
      database,
      transactions: count,
      seconds,
      'ten times as many': tenfold,
    };
  }),
);

/** A minimal transition system: `count` counters that each count up to 9. */
const counters = (count: number): TransitionSystem<readonly number[]> => ({
  initial: () => [Array.from({ length: count }, () => 0)],
  *next(state) {
    for (const [i, each] of state.entries()) if (each < 9) yield { action: `${i}`, state: state.with(i, each + 1) };
  },
});
const before = process.memoryUsage().heapUsed;
const exploreCounters = () => explore(counters(5), { keepGraph: false });
const found = exploreCounters();
const bytes = process.memoryUsage().heapUsed - before;
bench.table('explore, five counters', [
  {
    states: found.states,
    'states/s': spread([1, 2, 3].map(() => (1000 * found.states) / timed(exploreCounters)[1])),
    'bytes/state (rough)': Math.round(bytes / found.states),
  },
]);
bench.end();
