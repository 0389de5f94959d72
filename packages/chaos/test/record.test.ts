/** The stores here are variables of the test, so that each verdict is certain. */
import assert from 'node:assert';
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  type Cluster,
  cluster,
  idempotencyWorkload,
  listAppendWorkload,
  lockWorkload,
  queueWorkload,
  type RecordOptions,
  randomFaults,
  record,
  registerWorkload,
  setWorkload,
  type Workload,
} from '../src/index.ts';
import { reportPage } from '../src/report/page.ts';
import { idle, pidsIn, pretendPlatform, program, quiet, start } from './nodes.ts';

let system: Cluster<'a' | 'b'>;
beforeAll(async () => {
  system = await cluster({
    nodes: { a: idle, b: program("console.log('</pre><script>ready')") },
    proxyPorts: 'per-caller',
    ...quiet,
  });
});
afterAll(() => system.close());

const run = (workload: Workload, options: Partial<RecordOptions> = {}, on: Cluster = system) =>
  record(on, { workload, intervalMs: 0, settleMs: 0, seed: 1, timeoutMs: 60_000, ...quiet, ...options });
const refuse = (): Promise<never> => Promise.reject(new Error('<b>refused\u001b'));
const hang = (): Promise<never> => new Promise(() => undefined);

/** With a split brain, each client has its own copy of the store. */
function storeOf<V>(isSplit: boolean): (client: number) => Map<unknown, V> {
  const copies = Array.from({ length: 5 }, () => new Map<unknown, V>());
  return (client) => copies[isSplit ? client : 0]!;
}

function set(isSplit = false): Workload {
  const at = storeOf<true>(isSplit);
  return setWorkload({
    add: (element, { client }) => at(client).set(element, true),
    read: ({ client }) => at(client).keys(),
  });
}

function register(isSplit: boolean): Workload {
  const at = storeOf<string>(isSplit);
  return registerWorkload({
    read: (key, { client }) => at(client).get(key),
    write: (key, value, { client }) => at(client).set(key, `${value}`),
  });
}

function lists(isSplit: boolean): Workload {
  const at = storeOf<number[]>(isSplit);
  return listAppendWorkload({
    transact: async (steps, { client }) =>
      steps.map((step) => {
        const list = at(client).get(step.key);
        return step.f === 'read' ? list : at(client).set(step.key, [...(list ?? []), step.element]);
      }),
  });
}

function lock(isSplit: boolean): Workload {
  const at = storeOf<true>(isSplit);
  return lockWorkload({
    acquire: async ({ client }) => at(client).size === 0 && at(client).set('lock', true),
    release: (store) => store.clear(),
    hold: () => new Promise(setImmediate),
  });
}

function payments(isSplit: boolean): Workload {
  const at = storeOf<number>(isSplit);
  const paid: number[] = [];
  return idempotencyWorkload({
    send: (key, { client }) => at(client).get(key) ?? at(client).set(key, paid.push(key)).get(key),
    read: () => paid,
  });
}

test.each([
  ['idempotency', 'duplicate-request', payments],
  ['set', 'lost-write', set],
  ['register', 'not-linearizable', register],
  ['list-append', 'incompatible-order', lists],
  ['lock', 'two-holders', lock],
])(
  'the %s workload accepts one store, and reports %s for a split brain',
  { tags: 'extended' },
  async (_, name, workload) => {
    expect((await run(workload(false))).summary).toMatch(/^ok: found no anomaly/);
    const { verdict, anomalies } = await run(workload(true));
    expect(verdict).toBe('illegal');
    expect(anomalies.map((anomaly) => anomaly.name)).toContain(name);
  },
);

test.each([
  ['nothing responds', setWorkload({ add: hang, read: hang }), 'The initial state could not be read'],
  ['every add fails', setWorkload({ add: refuse, read: () => [] }), 'waiting for an operation to succeed'],
  ['only reads succeed', registerWorkload({ write: refuse, read: () => null }), 'Only 0 writes succeeded'],
])('a run in which %s is unknown', async (_, workload, reason) => {
  const { verdict, summary } = await run(workload, { timeoutMs: 10, waitTimeoutMs: 50 });
  expect(verdict).toBe('unknown');
  expect(summary).toContain(reason);
});

test('a run without a final read is unknown', async () => {
  let adds = 0;
  const workload = setWorkload({ add: () => adds++, read: () => (adds === 0 ? [] : refuse()) });
  expect((await run(workload, { waitTimeoutMs: 50 })).summary).toMatch(/^unknown.*final state could not be read/s);
});

test('an error is definite only if the user says so, and a timeout never is', async () => {
  const countsOf = async (add: () => unknown, isDefinite: boolean) => {
    const options = { timeoutMs: 10, waitTimeoutMs: 1, isDefiniteFailure: () => isDefinite };
    return (await run(setWorkload({ add, read: () => [] }), options)).counts;
  };
  expect(await countsOf(refuse, true)).toMatchObject({ ok: 6, info: 0 });
  expect(await countsOf(refuse, false)).toMatchObject({ ok: 6, fail: 0 });
  expect(await countsOf(hang, true)).toMatchObject({ ok: 6, fail: 0 });
});

test('a lock that is granted after its timeout is released', async () => {
  const released: string[] = [];
  const workload = lockWorkload({
    acquire: ({ signal }) => new Promise<string>((resolve) => signal.addEventListener('abort', () => resolve('late'))),
    release: (handle) => released.push(handle),
  });
  await run(workload, { timeoutMs: 5, waitTimeoutMs: 1 });
  expect(released).toContain('late');
});

test("an acquisition that overlaps the same client's late release does not count as a hold", async () => {
  const grants: ((handle: string) => void)[] = [];
  const released: string[] = [];
  const workload = lockWorkload({
    acquire: () => new Promise<string>((resolve) => grants.push(resolve)),
    release: (handle) => released.push(handle),
  });
  const signals = [AbortSignal.abort()];
  const client: Parameters<Workload['step']>[0] = {
    below: () => 0,
    sleep: hang,
    perform: (_, call) =>
      call({ client: 0, signal: signals.pop() ?? new AbortController().signal }).then(
        () => true,
        () => false,
      ),
  };
  const steps = [workload.step(client), workload.step(client)];
  grants[0]!('late');
  grants[1]!('next');
  expect(await Promise.all(steps)).toEqual([false, false]);
  expect(released).toEqual(['late', 'next']);
});

test('the bodies of the responses to one idempotency key must be equal', { tags: 'extended' }, async () => {
  const payment = (bodyOf: (key: number) => number, paid = new Set<number>()) =>
    idempotencyWorkload({ send: (key) => paid.add(key) && Response.json(bodyOf(key)), read: () => paid });
  let calls = 0;
  expect((await run(payment((key) => key))).verdict).toBe('ok');
  expect((await run(payment(() => ++calls))).summary).toMatch(/^illegal: found inconsistent-response/);
});

test('data from an earlier run is an error, not an anomaly', { tags: 'extended' }, async () => {
  for (const workload of [set(), register(false), lists(false)]) {
    await run(workload);
    await expect(run(workload)).rejects.toMatchObject({ code: 'not-empty' });
  }
});

test('a node that exits by itself makes the run unknown, unless that is allowed', async () => {
  const own = await start({ a: program("console.log('pid ' + process.pid + ' ready')") });
  const faults: RecordOptions['faults'] = async ({ until, progress }) => {
    process.kill(pidsIn(own.log('a')).at(-1)!);
    await until('its exit', () => !own.isRunning('a'));
    await progress(20);
  };
  expect((await run(set(), { faults }, own)).summary).toMatch(/^unknown.*a exited by itself.*pid \d+/s);
  expect((await run(set(), { faults, allowExits: true }, own)).verdict).toBe('ok');
});

const scheduleOf = async (options: Parameters<typeof randomFaults>[0], on: Cluster = system): Promise<string[]> => {
  const { faults } = await run(set(), { faults: randomFaults({ durationMs: 0, ...options }) }, on);
  return faults.map(({ type, target }) => `${type} ${target}`);
};

test('with a count, a seed gives the schedule that it gave in 0.4.0', { tags: 'extended' }, async () => {
  expect(await scheduleOf({ count: 7 })).toEqual([
    'delay b → a by 99 ms',
    'kill a',
    'pause b',
    'partition a ↔ b',
    'partition b → a',
    'pause b',
    'kill b',
  ]);
});

test('by default, each node is killed, paused and partitioned, from its clients if it has no peers', {
  tags: 'extended',
}, async () => {
  const schedule = await scheduleOf({});
  for (const id of system.ids)
    expect(schedule).toEqual(expect.arrayContaining([`kill ${id}`, `pause ${id}`, `partition ${id} ↔ client`]));
});

test('without /proc, the default schedule names the faults that it leaves out, and an explicit one throws', {
  tags: 'extended',
}, async () => {
  const own = await start({ a: idle, b: idle });
  pretendPlatform('darwin');
  const { summary } = await run(set(), { faults: randomFaults({ count: 1, durationMs: 0 }) }, own);
  expect(summary).toMatch(/^ok.*uses kill, pause\..*per-caller/s);
  await expect(scheduleOf({ kinds: ['kill', 'delay'] }, own)).rejects.toMatchObject({ code: 'unsupported' });
});

test('a network fault on unused links makes the run unknown', async () => {
  const { summary } = await run(set(), { faults: randomFaults({ kinds: ['partition'], count: 1, durationMs: 0 }) });
  expect(summary).toMatch(/^unknown.*proves nothing.*partition . ↔ .: 0 bytes/s);
});

test('a client that cannot write after a fault makes the run unknown, even if the next fault would repair it', async () => {
  const from = system.events.length;
  const store = new Map<string, number>();
  const workload = registerWorkload({
    read: (key) => store.get(key),
    write: (key, value, { client }) =>
      client === 3 && system.events.length === from + 2 ? refuse() : store.set(key, value),
  });
  const faults = randomFaults({ kinds: ['kill'], count: 2, durationMs: 0 });
  const { summary } = await run(workload, {
    faults: (context) => faults({ ...context, progress: async () => undefined }),
    waitTimeoutMs: 50,
  });
  expect(summary).toMatch(/^unknown.*Client 3 did not recover: no (read or )?write/s);
});

test.each([1, 2, 3, 4])(
  'a register that the last fault empties is read before it is overwritten, with seed %i',
  async (seed) => {
    const store = new Map<string, number>();
    const workload = registerWorkload({
      keys: 1,
      read: (key) => store.get(key),
      write: (key, value) => store.set(key, value),
    });
    const faults: RecordOptions['faults'] = ({ progress }) => progress(20).then(() => store.clear());
    expect((await run(workload, { faults, seed })).verdict).toBe('illegal');
  },
);

test('a write that only one client lacks is lost', async () => {
  const items: number[] = [];
  const workload = setWorkload({
    add: (item) => items.push(item),
    read: ({ client }) => items.slice(client === 3 ? 1 : 0),
  });
  expect((await run(workload)).summary).toMatch(/^illegal.*through client 3 lacks 1 of/s);
});

test('a write that appears during a later final read, or during the settle hook, is not lost', {
  tags: 'extended',
}, async () => {
  let reads = 0;
  const delayed = (items: number[] = []) =>
    setWorkload({ add: (item) => items.push(item), read: () => (++reads > 6 ? items : []) });
  expect((await run(delayed(), { settleMs: 60_000 })).verdict).toBe('ok');
  reads = 0;
  expect((await run(delayed(), { settle: () => (reads = 6) })).verdict).toBe('ok');
});

test('a queue is read once it has drained, and one that does not drain is unknown', { tags: 'extended' }, async () => {
  const queue = (batch: number, drainTimeoutMs: number): Workload => {
    const [jobs, done]: [number[], number[]] = [[], []];
    const pending = (): number => {
      done.push(...jobs.splice(0, Math.ceil(batch * (jobs.length + done.length))));
      return jobs.length;
    };
    return queueWorkload({ enqueue: (job) => jobs.push(job), pending, read: () => done, drainTimeoutMs });
  };
  expect((await run(queue(0.4, 60_000))).verdict).toBe('ok');
  expect((await run(queue(0, 1))).summary).toMatch(/^unknown.*\d+ jobs are pending/s);
});

test.each([
  ['empty text', '', /^illegal: found corrupt-value/],
  ['a response with broken JSON', new Response('"1'), /^illegal: found corrupt-value/],
  ['an error response', new Response('busy', { status: 503 }), /^ok/],
  ['the body of an error response', { statusCode: 500 }, /^ok/],
])('a read that returns %s gets the right verdict', { tags: 'extended' }, async (_, value, expected) => {
  const store = new Map<string, number>();
  let reads = 0;
  const read = (key: string) => (++reads === 10 ? value : store.get(key));
  expect((await run(registerWorkload({ read, write: (key, next) => store.set(key, next) }))).summary).toMatch(expected);
});

test('a lock is held across a restart, and does not block a schedule that waits for progress during a fault', {
  tags: 'extended',
}, async () => {
  let isTaken = false;
  const workload = lockWorkload({
    async acquire() {
      if (isTaken) return false;
      isTaken = true;
      return true;
    },
    release: () => (isTaken = false),
  });
  const faults: RecordOptions['faults'] = async ({ progress, sleep }) => {
    await progress(2);
    system.pause('b');
    await progress(2);
    system.resume('b');
    await progress(2);
    await system.kill('a');
    await sleep(60);
    isTaken = false;
  };
  const { summary, history, anomalies, faults: impacts } = await run(workload, { faults, waitTimeoutMs: 2 ** 30 });
  expect(summary).toMatch(/^illegal: found two-holders/);
  expect(history[anomalies[0]!.invocations[0]!]!.time).toBeLessThan(impacts[1]!.time);
});

test('a long run reports progress, and an abort ends it and its faults, and leaves its seed and logs', {
  tags: 'extended',
}, async () => {
  const lines: string[] = [];
  const stop = new AbortController();
  const running = run(setWorkload({ add: hang, read: () => [] }), {
    faults: () => Promise.all([system.pause('a'), hang()]),
    onProgress(status) {
      lines.push(status);
      stop.abort(new Error(status));
    },
    signal: stop.signal,
  });
  await expect(running).rejects.toThrow(/^\d+ s, 1 operations succeeded/);
  expect(system.events.at(-1)).toMatchObject({ type: 'resume', isFaulty: false });
  expect(lines[1]).toMatch(/^interrupted.*seed 1.*ready/s);
  const path = /logs: (.*)/.exec(lines[0]!)![1]!;
  expect(readFileSync(path, 'utf8')).toMatch(/seed 1.*pause a.*ready/s);
  rmSync(path);
});

test('the report has the faults, the anomaly and the logs, and their text stays text', async () => {
  const report = `${system.nodes.a.dir}/new/report.html`;
  const workload = setWorkload({ add: (element) => element % 2 || refuse(), read: () => [] });
  const { summary } = await run(workload, {
    report,
    faults: randomFaults({ kinds: ['kill'], count: 1, durationMs: 0 }),
  });
  const page = readFileSync(report, 'utf8');
  for (const part of ['</span> kill ', 'lost-write', '&#60;script&#62;ready', '&#60;b&#62;refused'])
    expect(page).toContain(part);
  expect(page).not.toMatch(/<script|<b>refused|NaN/);
  expect(summary).not.toContain('\u001b');
});

test('the report of 100,000 calls stays below 1 MB', () => {
  const samples = Array.from({ length: 100_000 }, (_, time) => ({
    time,
    latencyMs: time % 997,
    outcome: 'ok' as const,
  }));
  const text = { title: '', verdict: 'ok', headline: '', sections: [], events: [], faults: [] } as const;
  const page = reportPage({ ...text, series: [{ name: '', samples }], startedAt: 0, endedAt: 100_000 }, new Map());
  expect(page.length).toBeLessThan(1e6);
});

test.each([
  [{ clients: 0 }, 'clients must be an integer 1..10000, got 0'],
  [{ workload: setWorkload }, 'workload must be a workload'],
  [{ timeout: 5 }, 'Did you mean "timeoutMs"'],
  [{ seed: -1 }, 'seed must be'],
  [{ faults: randomFaults({ nodes: ['c'] }) }, 'nodes must be one of a, b, got "c"'],
])('wrong options %# are rejected', async (options, message) => {
  await expect(run(set(), options as never)).rejects.toThrow(message);
});

/** Makes one call of a workload's function fail after it has taken effect. */
function failingOnce(call, fail, at = 3) {
  let calls = 0;
  return (...parameters) => {
    const result = call(...parameters);
    if (++calls === at) fail();
    return result;
  };
}

function setThatFails(where: 'add' | 'read', fail: () => unknown, at?: number) {
  const elements = new Set<number>();
  const calls = { add: (element: number) => elements.add(element), read: () => elements };
  return setWorkload({ ...calls, [where]: failingOnce(calls[where], fail, at) });
}

test.each([
  ['expect in a write', 'add', () => expect(1, 'wrong answer').toBe(2), 3, {}],
  ['node:assert in a read', 'read', () => assert.fail('wrong answer'), 3, {}],
  ['the initial read', 'read', () => assert.fail('wrong answer'), 1, {}],
  ['a definite failure', 'read', () => assert.fail('wrong answer'), 3, { isDefiniteFailure: () => true }],
] as const)('a failed assertion is an anomaly that names its place: %s', async (_what, where, fail, at, options) => {
  const { verdict, anomalies, summary } = await run(setThatFails(where, fail, at), options);
  expect([verdict, anomalies.map(({ name }) => name)]).toEqual(['illegal', ['failed-assertion']]);
  expect(summary).toMatch(/wrong answer.*record\.test\.ts:\d+/);
});

test.each([
  ['a write', 'add', {}],
  ['a read', 'read', {}],
  ['a definite failure', 'read', { isDefiniteFailure: () => true }],
] as const)('a programming error is an anomaly that names its place: %s', async (_what, where, options) => {
  const readMissingReply = () => new Map().get('reply').value;
  const { verdict, anomalies, summary } = await run(setThatFails(where, readMissingReply, 3), options);
  expect([verdict, anomalies.map(({ name }) => name)]).toEqual(['illegal', ['programming-error']]);
  expect(summary).toMatch(/'value'.*record\.test\.ts:\d+/);
});

test.each([
  ["a client's TypeError", new TypeError('Network request failed')],
  ["a server's AssertionError", new Error('500: AssertionError')],
])('%s fails only its call', async (_what, error) => {
  const fail = () => {
    throw error;
  };

  expect(await run(setThatFails('add', fail))).toMatchObject({ verdict: 'ok', counts: { info: 1 } });
});
