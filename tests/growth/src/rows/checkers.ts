import { strictEqual } from 'node:assert';
import { casRegister, checkTransactions, type HistoryEvent, linearizable, type Model, queue, set } from '@dsys/check';
import { type ServiceSystem, simulateService } from '@dsys/sim';
import { type Row, type Subject, times } from '../row.ts';

type Call = readonly [f: string, input: unknown, output?: unknown];

const historyOf = (calls: readonly Call[]): HistoryEvent[] =>
  calls.flatMap(([f, input, output = input], i): HistoryEvent[] => [
    { process: i % 5, type: 'invoke', f, value: input },
    { process: i % 5, type: 'ok', f, value: output },
  ]);

/** The values repeat, so that the checker needs its search. */
const registerCalls = (count: number): Call[] =>
  times(count, (i) => (i % 2 === 0 ? ['write', i % 10] : ['read', null, (i - 1) % 10]));

const STALE_READ: readonly Call[] = [
  ['write', 0],
  ['write', 2],
  ['read', null, 0],
];

function checking<S>(
  model: Model<S>,
  calls: readonly Call[],
  verdict: 'ok' | 'illegal',
  explainSteps?: number,
): Subject {
  const history = historyOf(calls);
  const options = explainSteps === undefined ? {} : { explainSteps };
  return { run: () => strictEqual(linearizable(history, model, options).verdict, verdict) };
}

const IMMUTABLE_STATES = 'The search backtracks, so each step copies the state.';

export const CHECKER_ROWS: readonly Row[] = [
  {
    operation: 'check: verdict on a register',
    quantity: 'operations',
    n: 1_000,
    expected: 'linear',
    setUp: (n) => checking(casRegister, registerCalls(n), 'ok'),
  },
  {
    operation: 'check: witness of a stale read',
    quantity: 'operations',
    n: 20_000,
    expected: {
      atMost: 10,
      times: 'the verdict',
      setUp: (n) => checking(casRegister, [...registerCalls(n), ...STALE_READ], 'illegal', 0),
    },
    setUp: (n) => checking(casRegister, [...registerCalls(n), ...STALE_READ], 'illegal'),
  },
  {
    operation: 'check: 1,000 steps of a set',
    quantity: 'elements',
    n: 30,
    expected: 'linear',
    accepted: IMMUTABLE_STATES,
    setUp(n) {
      const calls = times(1_000, (i): Call => [i % 2 === 0 ? 'add' : 'remove', 'x']);
      return checking({ ...set, init: times(n, String).sort() }, calls, 'ok');
    },
  },
  {
    operation: 'check: 1,000 steps of a queue',
    quantity: 'elements',
    n: 30,
    expected: 'linear',
    accepted: IMMUTABLE_STATES,
    setUp(n) {
      const calls = times(1_000, (i): Call => (i % 2 === 0 ? ['enqueue', 'x'] : ['dequeue', null, 'x']));
      return checking({ ...queue, init: times(n, () => 'x') }, calls, 'ok');
    },
  },
  {
    operation: 'check: isolation of transactions',
    quantity: 'transactions',
    n: 1_000,
    expected: 'linear',
    setUp(n) {
      // Each key is read and appended to by ten transactions.
      const calls = times(n, (i): Call => {
        const [key, length] = [Math.floor(i / 10), i % 10];
        const append = ['append', key, length];
        return ['txn', [['r', key, null], append], [['r', key, times(length, (j) => j)], append]];
      });
      const history = historyOf(calls);
      return { run: () => strictEqual(checkTransactions(history, { level: 'strict-serializable' }).verdict, 'ok') };
    },
  },
  {
    operation: 'sim: simulate a service',
    quantity: 'operations',
    n: 5_000,
    expected: 'linear',
    setUp(operations) {
      const echo: ServiceSystem<(value: number) => Promise<number>, number> = {
        name: 'echo',
        nodes: ['n1', 'n2', 'n3'],
        start: async () => async (value) => value,
        workload: {
          next: (_random, _client, count) => count,
          describe: (value) => ({ f: 'echo', value }),
          ask: async (call, value) => ({ type: 'ok', value: await call(value) }),
        },
      };
      return { run: () => simulateService(echo, { seed: 3, operations }) };
    },
  },
];
