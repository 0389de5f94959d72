/** Random histories of calls, list changes and faults, in which every hook can also fail, be late or hang. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ring } from '../../src/index.js';
import { openPool } from '../../src/pool/index.js';
import { holds } from '../properties.js';
import { errorWith, never, TestClock } from './clock.js';

const IDS = ['a', 'b', 'c', 'd'];
const TIMEOUT_MS = 100;
const FAULTS = ['none', 'none', 'none', 'late', 'hang', 'ECONNRESET', 'ECONNREFUSED', 'WRONGTYPE'];

interface Client {
  readonly id: string;
  closes: number;
}

async function simulate(seed: number, covered: Set<string>): Promise<void> {
  let state = seed;
  const below = (n: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
  const clock = new TestClock();
  const faults = new Map<string, string>();
  const clients: Client[] = [];
  const violations: string[] = [];
  let unsettled = 0;

  async function respond(id: string): Promise<void> {
    const fault = faults.get(id) ?? 'none';
    if (fault === 'hang') await never();
    await clock.sleep(fault === 'late' ? TIMEOUT_MS - 2 + below(50) : below(20));
    if (fault !== 'none' && fault !== 'late') throw errorWith(fault);
  }
  function use({ id, closes }: Client): Promise<void> {
    if (closes > 0) violations.push(`a closed client of ${id} was used`);
    return respond(id);
  }

  const hasFailover = below(3) > 0;
  const pool = openPool({
    nodes: IDS.map((id) => ({ id, port: 0 })),
    placement: (nodes) => Ring.of(nodes, { pointsPerNode: 8 }),
    async open({ id }, { signal }): Promise<Client> {
      await respond(id);
      if (signal.aborted) covered.add('late open');
      clients.push({ id, closes: 0 });
      return clients.at(-1)!;
    },
    close(client) {
      client.closes++;
      return respond(client.id);
    },
    probe: below(2) ? use : undefined,
    reset: below(2) ? use : undefined,
    failover: hasFailover,
    bounded: hasFailover && below(2) ? { epsilon: 0.25 } : undefined,
    isUnsent: (error) => (error as Error).message === 'ECONNREFUSED',
    timeoutMs: TIMEOUT_MS,
    probeIntervalMs: 50,
    drainTimeoutMs: 60,
    clock,
  });
  pool.on('readmit', () => covered.add('readmission'));

  async function call(): Promise<void> {
    const keys = Array.from({ length: 1 + below(3) }, (_, i) => `${i}:${below(100)}`);
    const caller = below(10) === 0 ? new AbortController() : undefined;
    if (caller) clock.wakeAfter(below(30), () => caller.abort('aborted'));
    const options = { idempotent: below(2) === 0, failover: hasFailover && below(4) > 0, signal: caller?.signal };
    const received = new Map(keys.map((key) => [key, [] as Client[]]));
    async function send(client: Client, ownKeys: string[]): Promise<string> {
      for (const key of ownKeys) {
        const earlier = received.get(key)!;
        if (earlier.length > 0) covered.add('retry');
        if (earlier.length > 0 && !options.idempotent) violations.push(`${key} was sent twice`);
        if (earlier.includes(client)) violations.push(`${key} was retried on the same client`);
        if (!options.failover && pool.owner(key)?.id !== client.id) violations.push(`${key} left its owner`);
        if (faults.get(client.id) !== 'ECONNREFUSED') earlier.push(client);
      }
      await use(client);
      return ownKeys.join();
    }
    unsettled++;
    const groups =
      keys.length > 1
        ? await pool.runMany(keys, send, options)
        : [{ keys, ...(await Promise.allSettled([pool.run(keys[0]!, (client) => send(client, keys), options)]))[0] }];
    unsettled--;
    if (
      groups
        .flatMap((group) => group.keys)
        .sort()
        .join() !== keys.join()
    )
      violations.push(`${keys} were regrouped wrongly`);
    for (const group of groups) {
      if (group.status === 'rejected') covered.add(group.reason.code ?? String(group.reason));
      else if (group.value !== group.keys.join()) violations.push(`${group.keys} got the result of ${group.value}`);
    }
  }

  for (let step = 0; step < 100; step++) {
    const action = below(20);
    if (action === 0) pool.setNodes(IDS.filter(() => below(3) > 0).map((id) => ({ id, port: below(4) >> 1 })));
    else if (action < 4) faults.set(IDS[below(IDS.length)]!, FAULTS[below(FAULTS.length)]!);
    else if (action < 10) await clock.advance(below(60));
    else void call();
  }
  if (below(3) === 0) {
    faults.clear();
    await clock.advance(1_500);
    for (let key = 0; key < 60; key++) void pool.run(key, () => {}).catch(() => {});
    await clock.advance();
    expect(pool.status().nodes.filter((node) => node.state !== 'up')).toEqual([]);
  }
  const closed = pool.close();
  void call();
  await clock.advance(4 * TIMEOUT_MS);
  await closed;
  expect({ violations, unsettled, timers: clock.timers.size }).toEqual({ violations: [], unsettled: 0, timers: 0 });
  expect(clients.filter(({ closes }) => closes !== 1)).toEqual([]);
}

test('under random faults, only idempotent calls are sent twice, and every client is closed once', async () => {
  const covered = new Set<string>();
  await holds(
    fc.asyncProperty(fc.noShrink(fc.noBias(fc.nat())), (seed) => simulate(seed, covered)),
    240,
  );
  const errors = ['timeout', 'node-down', 'no-node-up', 'closed', 'aborted', 'ECONNRESET', 'ECONNREFUSED', 'WRONGTYPE'];
  expect([...covered].sort()).toEqual(['late open', 'readmission', 'retry', ...errors].sort());
});
