import { POSIX, testWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, cluster, type ExperimentOptions, experiment } from '../src/index.ts';
import { idle, quiet } from './nodes.ts';

let system: Cluster;
beforeAll(async () => {
  system = await cluster({ nodes: { a: idle, b: idle }, proxyPorts: 'per-caller', ...quiet });
});
afterAll(() => system.close());

const isFaulty = (): boolean => system.events.at(-1)!.isFaulty;
const lastEvents = (): string[] => system.events.slice(-2).map(({ type, target }) => `${type} ${target}`);
const respond = (isOk: boolean): Response => new Response(null, { status: isOk ? 200 : 503 });
const run = (options: Partial<ExperimentOptions>) =>
  experiment(system, {
    control: 'a',
    experiment: 'b',
    request: () => respond(true),
    fault: (id) => system.kill(id),
    durationMs: 30,
    requestsPerSecond: 1000,
    ...quiet,
    ...options,
  });

test('a tolerated fault is ok, and is ended afterwards', async () => {
  const stats = { requests: 30, errors: 0 };
  expect(await run({})).toMatchObject({ verdict: 'ok', control: stats, experiment: stats });
  expect(lastEvents()).toEqual(['kill b', 'start b']);
});

testWith([POSIX], 'a paused node is resumed afterwards', async () => {
  expect((await run({ fault: (id) => system.pause(id) })).verdict).toBe('ok');
  expect(lastEvents()).toEqual(['pause b', 'resume b']);
});

test('an exceeded budget ends the fault without waiting for pending requests', async () => {
  let affected = 0;
  const request = (id: string) => {
    if (id === 'a' || !isFaulty()) return respond(true);
    affected++;
    return affected === 1 ? new Promise(() => undefined) : respond(false);
  };
  const result = await run({ request, budget: 3, durationMs: 3_600_000, timeoutMs: 3_600_000 });
  expect(result).toMatchObject({ verdict: 'aborted', control: { errors: 0 }, experiment: { errors: 4 } });
  expect([affected, isFaulty()]).toEqual([5, false]);
});

test.each(['a', 'b'])(
  'one failed assertion in a request to %s is not ok, although the budget allows an error',
  async (id) => {
    let requests = 0;
    const request = (to: string) => expect(to === id && ++requests === 5, 'wrong answer').toBe(false);
    const { verdict, summary } = await run({ request });
    expect(verdict).toBe('unknown');
    expect(summary).toMatch(new RegExp(`assertion failed in a request to ${id}: wrong answer.*experiment\\.test\\.ts`));
  },
);

test('one programming error in a request is not ok, although the budget allows an error', async () => {
  let requests = 0;
  const { verdict, summary } = await run({ request: () => (++requests === 5 ? undefined : {}).value });
  expect(verdict).toBe('unknown');
  expect(summary).toMatch(/has a bug: .*'value'.*experiment\.test\.ts/);
});

test('a fault that also breaks the control is unknown', async () => {
  expect((await run({ request: () => respond(!isFaulty()) })).summary).toMatch(/^unknown.*the control failed/s);
});

test('a network fault on unused links is unknown', async () => {
  expect((await run({ fault: (id) => system.partition(id) })).summary).toMatch(/^unknown.*proves nothing/s);
});

test('no fault is injected into an instance that is already failing', async () => {
  const before = system.events.length;
  const { summary } = await run({ request: (id) => respond(id === 'a'), waitTimeoutMs: 20 });
  expect(summary).toMatch(/^unknown.*request to b \(last error: HTTP status 503/s);
  expect(system.events).toHaveLength(before);
});

test('the control and the experiment must be different nodes', async () => {
  await expect(run({ experiment: 'a' })).rejects.toThrow('experiment must be one of b, got "a"');
});
