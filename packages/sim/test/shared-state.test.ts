import { expect, test } from 'vitest';
import { NO_FAULTS, type ServiceEnv, type ServiceRun, type ServiceSystem, simulateService } from '../src/index.ts';

type Operation = { f: string; value?: string };
type Handler = (request: Request) => Promise<Response>;

function createStore(onRequest: () => unknown = () => undefined): Handler {
  let value = '';
  return async (request) => {
    onRequest();
    if (request.method === 'PUT') value = await request.text();
    return new Response(value);
  };
}

const requestOf = ({ value }: Operation) =>
  new Request('http://localhost', value ? { method: 'PUT', body: value } : {});

/** One client alternates between writes and reads. A single node restarts after each write. */
function run(nodes: string[], start: (env: ServiceEnv) => Handler, globals: 'simulated' | 'forbidden' = 'simulated') {
  let control: ServiceRun<Handler>;
  const system: ServiceSystem<Handler, Operation> = {
    name: 'shared',
    nodes,
    globals,
    start,
    prepare: (given) => (control = given),
    workload: {
      next: (_, _client, count) => (count % 2 === 0 ? { f: 'write', value: `value-${count}` } : { f: 'read' }),
      describe: (operation) => operation,
      async ask(handler, operation) {
        const value = await (await (globals === 'simulated' ? fetch : handler)(requestOf(operation))).text();
        if (nodes.length === 1 && operation.f === 'write') {
          control.inject('crash a 0', 1);
          control.inject('restart a', 2);
        }
        return { type: 'ok', value };
      },
    },
  };
  const clients = nodes.length === 1 ? 1 : 4;
  return simulateService(system, {
    seed: 1,
    profile: NO_FAULTS,
    clients,
    operations: 30,
    thinkUs: 20_000,
    recoveryUs: 1000,
  });
}

test.each([
  [['a', 'b'], 'simulated', /same service for . and ./],
  [['a', 'b'], 'forbidden', /same service for . and ./],
  [['a'], 'simulated', /same service for each restart of a/],
  [['a'], 'forbidden', /same service for each restart of a/],
] as const)('one store for all processes of %j is refused with %s globals', async (nodes, globals, message) => {
  const store = createStore();
  await expect(run([...nodes], () => store, globals)).rejects.toThrow(message);
});

test('a shared store is refused even if it reads the clock, as a logger does', async () => {
  const store = createStore(() => Date.now());
  await expect(run(['a'], () => store)).rejects.toThrow('same service');
});

test.each<[string, Handler]>([
  ['echoes its request', async (request) => new Response(await request.text())],
  ['returns the time and a random ID', async () => new Response(`${Date.now()} ${crypto.randomUUID()}`)],
  ['forwards to a database', (request) => fetch(new Request('http://db', request))],
])('a stateless handler that %s may be shared', async (_, handler) => {
  const { acknowledged } = await run(['a', 'b', 'db'], ({ id }) => (id === 'db' ? createStore() : handler));
  expect(acknowledged).toBeGreaterThanOrEqual(30);
});

test.each<[string, (env: ServiceEnv, old: Handler) => Handler]>([
  ['resets its state', () => createStore()],
  ['can have loaded its state', ({ storage: _ }, old) => old],
  ['can have taken its state from env.shared', ({ shared: _ }, old) => old],
])('one node may keep its handler if start %s', async (_, recover) => {
  let store = createStore();
  const handler: Handler = (request) => store(request);
  const { acknowledged } = await run(['a'], (env) => {
    store = recover(env, store);
    return handler;
  });
  expect(acknowledged).toBeGreaterThanOrEqual(30);
});
