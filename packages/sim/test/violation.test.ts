/** Built-in invariants keep their released names, and are described in standard terms wherever people read them. */
import { type HistoryEvent, linearizable, set } from '@dsys/check';
import { expect, test } from 'vitest';
import { violationOf } from '../src/batch/seed-report.ts';
import {
  describeInvariant,
  NO_FAULTS,
  parseRun,
  reportOf,
  runOf,
  type ServiceSystem,
  Summary,
  simulate,
  simulateService,
  summaryLines,
  toTestSource,
} from '../src/index.ts';
import { randomPings } from './pings.ts';

const BRIEF = { seed: 1, operations: 5, maxUs: 2_000_000, recoveryUs: 1_000, profile: NO_FAULTS, record: true };

const throwing: ServiceSystem<never, string> = {
  name: 'throwing',
  nodes: ['n1'],
  start: () => Promise.reject(new Error('a bug')),
};

test.each([
  {
    name: 'no node fails of itself',
    description: 'no node stops with an uncaught error',
    fail: async () => reportOf(await simulateService(throwing, BRIEF)),
  },
  {
    name: 'it comes right again when faults end',
    description: 'the system recovers after faults stop',
    fail: async () => reportOf(simulate({ ...randomPings, checkAfterRecovery: () => 'a bug' }, BRIEF)),
  },
  {
    name: 'what clients saw can be explained',
    description: 'the client history passes the consistency check',
    fail: async () => reportOf(simulate(randomPings, BRIEF), () => ({ verdict: 'illegal', detail: 'a bug' })),
  },
])(
  'a violation of "$description" has a message, and keeps its released fields',
  async ({ name, description, fail }) => {
    const report = await fail();
    const { detail, message } = report.violation!;
    expect(report.violation).toStrictEqual({ invariant: name, detail: expect.stringContaining('a bug') });
    expect(message).toBe(`The invariant "${description}" is violated: ${detail}`);
    expect(describeInvariant(name)).toBe(description);
    const summary = new Summary();
    summary.add(report);
    expect(summary.totals().violations).toStrictEqual([{ seed: 1, invariant: name, detail }]);
    expect(summaryLines(summary.totals()).at(-1)).toBe(`violations    1: ${description} (1)`);
  },
);

test('a saved run has no message, and its regression test is titled with the description', async () => {
  const saved = JSON.stringify(runOf(throwing, await simulateService(throwing, BRIEF)));
  const run = parseRun(saved);
  expect(Object.keys(run.violation!)).toEqual(['invariant', 'detail']);
  expect(toTestSource(run, { from: './system.js' })).toContain("test('seed 1: no node stops with an uncaught error'");
});

test.each(['at most one leader is elected in a term', 'constructor', ''])(
  'the name "%s" is its own description',
  (name) => {
    expect(describeInvariant(name)).toBe(name);
  },
);

test('the detail of a long witness is cut, but names the refused operation', () => {
  const call = (f: string, input: number, output: unknown): HistoryEvent[] => [
    { process: 0, type: 'invoke', f, value: input },
    { process: 0, type: 'ok', f, value: output },
  ];
  const history = [...Array.from({ length: 60 }, (_, i) => call('add', i, i)).flat(), ...call('contains', 7, false)];
  const { detail } = violationOf(linearizable(history, set, { explainSteps: 1 }))!;
  expect(detail).toHaveLength(2_000);
  expect(detail).toMatch(/^\{"refused":\[\{[^}]*"f":"contains"/);
});
