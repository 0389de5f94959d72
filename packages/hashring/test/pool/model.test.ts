/** Random histories of calls, streams, list changes and faults, in which every hook can also fail, be late or hang. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ring } from '../../src/index.ts';
import { openPool, type RunContext } from '../../src/pool/index.ts';
import { holds } from '../properties.ts';
import { errorWith, never, TestClock } from './clock.ts';

const IDS = ['a', 'b', 'c', 'd'];
const KEYS = Array.from({ length: 100 }, (_, i) => i);
const TIMEOUT_MS = 100;
const DRAIN_MS = 60;
const FAULTS = ['none', 'none', 'none', 'late', 'hang', 'ECONNRESET', 'ECONNREFUSED', 'WRONGTYPE'];

interface Client {
  readonly id: string;
  closes: number;
  /** Whether its connection is half-open, which never heals. */
  isSilent: boolean;
}

/** A call that has returned with a hold. */
interface Stream {
  readonly client: Client;
  readonly signal: AbortSignal;
  release(): void;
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
  const streams = new Set<Stream>();
  /** The times at which a node was removed, or the pool was closed. */
  const drains: { id: string; atMs: number }[] = [];
  const violations: string[] = [];
  let unsettled = 0;

  async function respond(id: string): Promise<void> {
    const fault = faults.get(id) ?? 'none';
    if (fault === 'hang') await never();
    await clock.sleep(fault === 'late' ? TIMEOUT_MS - 2 + below(50) : below(20));
    if (fault !== 'none' && fault !== 'late') throw errorWith(fault);
  }
  function use({ id, closes, isSilent }: Client): Promise<void> {
    if (closes > 0) violations.push(`a closed client of ${id} was used`);
    return isSilent ? never() : respond(id);
  }
  const isOpen = ({ signal }: Stream): boolean => !signal.aborted;

  const hasFailover = below(3) > 0;
  const pool = openPool({
    nodes: IDS.map((id) => ({ id, port: 0 })),
    placement: (nodes) => Ring.of(nodes, { pointsPerNode: 8 }),
    async open({ id }, { signal }): Promise<Client> {
      await respond(id);
      if (signal.aborted) covered.add('late open');
      if (pool.status().nodes.find((node) => node.id === id)?.state === 'ejected') {
        if (clients.some((client) => client.id === id && client.closes === 0)) covered.add('reopening');
        if ([...streams].some((stream) => stream.client.id === id && isOpen(stream)))
          covered.add('reopening with a hold');
      }
      clients.push({ id, closes: 0, isSilent: false });
      return clients.at(-1)!;
    },
    close(client) {
      client.closes++;
      if ([...streams].some((stream) => stream.client === client && isOpen(stream)))
        violations.push(`a client of ${client.id} was closed during a stream`);
      return respond(client.id);
    },
    probe: below(2) ? use : undefined,
    reset: below(2) ? use : undefined,
    failover: hasFailover,
    bounded: hasFailover && below(2) ? { epsilon: 0.25 } : undefined,
    isUnsent: (error) => (error as Error).message === 'ECONNREFUSED',
    timeoutMs: TIMEOUT_MS,
    probeIntervalMs: 50,
    drainTimeoutMs: DRAIN_MS,
    clock,
  });
  pool.on('readmit', () => covered.add('readmission'));
  pool.on('change', ({ removed }) => drains.push(...removed.map(({ id }) => ({ id, atMs: clock.nowMs }))));

  function startStream(stream: Stream): void {
    const { id } = stream.client;
    streams.add(stream);
    stream.signal.addEventListener('abort', () => {
      covered.add('stream cut');
      if (!drains.some((drain) => drain.id === id && drain.atMs + DRAIN_MS <= clock.nowMs))
        violations.push(`a stream on ${id} was cut before a drain deadline`);
    });
  }
  function endStream(stream: Stream): void {
    streams.delete(stream);
    stream.release();
  }

  async function call(): Promise<void> {
    const keys = Array.from({ length: 1 + below(3) }, (_, i) => `${i}:${below(100)}`);
    const caller = below(10) === 0 ? new AbortController() : undefined;
    if (caller) clock.wakeAfter(below(30), () => caller.abort('aborted'));
    const options = { idempotent: below(2) === 0, failover: hasFailover && below(4) > 0, signal: caller?.signal };
    const received = new Map(keys.map((key) => [key, [] as Client[]]));
    async function send(client: Client, ownKeys: string[], { hold, signal }: RunContext): Promise<string> {
      for (const key of ownKeys) {
        const earlier = received.get(key)!;
        if (earlier.length > 0) covered.add('retry');
        if (earlier.length > 0 && !options.idempotent) violations.push(`${key} was sent twice`);
        if (earlier.includes(client)) violations.push(`${key} was retried on the same client`);
        if (!options.failover && pool.owner(key)?.id !== client.id) violations.push(`${key} left its owner`);
        if (faults.get(client.id) !== 'ECONNREFUSED') earlier.push(client);
      }
      const release = below(3) === 0 ? hold() : undefined;
      await use(client);
      if (release && !signal.aborted) startStream({ client, signal, release });
      return ownKeys.join();
    }
    unsettled++;
    const runOne = () => pool.run(keys[0]!, (client, context) => send(client, keys, context), options);
    const groups =
      keys.length > 1
        ? await pool.runMany(keys, send, options)
        : [{ keys, ...(await Promise.allSettled([runOne()]))[0] }];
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

  function silenceOneNode(): void {
    const id = IDS[below(IDS.length)];
    for (const client of clients) if (client.id === id) client.isSilent = true;
  }

  /** Repeats calls until every node serves them, which it must even if its connection is half-open. */
  async function recover(send: (client: Client, context: RunContext) => unknown): Promise<void> {
    const keys = IDS.flatMap((id) => KEYS.filter((key) => pool.owner(key)?.id === id).slice(0, 3));
    for (let rounds = 0; ; rounds++) {
      expect(rounds).toBeLessThan(30);
      const results = Promise.allSettled(keys.map((key) => pool.run(key, send, { failover: false })));
      await clock.advance(3 * TIMEOUT_MS);
      if ((await results).every(({ status }) => status === 'fulfilled')) return;
    }
  }

  for (let step = 0; step < 100; step++) {
    const action = below(22);
    if (action === 0) pool.setNodes(IDS.filter(() => below(3) > 0).map((id) => ({ id, port: below(4) >> 1 })));
    else if (action < 4) faults.set(IDS[below(IDS.length)]!, FAULTS[below(FAULTS.length)]!);
    else if (action < 10) await clock.advance(below(60));
    else if (action === 10) for (const stream of [...streams].filter(() => below(2))) endStream(stream);
    else if (action === 11) silenceOneNode();
    else void call();
  }
  if (below(4) === 0) {
    faults.clear();
    await recover(use);
    await recover((client, { hold, signal }) => startStream({ client, signal, release: hold() }));
    silenceOneNode();
    await recover(use);
    const inFlight = pool.status().nodes.reduce((sum, node) => sum + node.inFlight, 0);
    expect([unsettled, inFlight]).toEqual([0, [...streams].filter(isOpen).length]);
  }
  drains.push(...IDS.map((id) => ({ id, atMs: clock.nowMs })));
  const closed = pool.close();
  void call();
  await clock.advance(4 * TIMEOUT_MS);
  await closed;
  expect({ violations, unsettled, timers: clock.timers.size }).toEqual({ violations: [], unsettled: 0, timers: 0 });
  expect(clients.filter(({ closes }) => closes !== 1)).toEqual([]);
}

test('under random faults, only idempotent calls are sent twice, and every client is closed once, after its streams', async () => {
  const covered = new Set<string>();
  await holds(
    fc.property(fc.noShrink(fc.noBias(fc.nat())), (seed) => simulate(seed, covered)),
    240,
  );
  const errors = ['timeout', 'node-down', 'no-node-up', 'closed', 'aborted', 'ECONNRESET', 'ECONNREFUSED', 'WRONGTYPE'];
  const events = ['late open', 'readmission', 'retry', 'reopening', 'reopening with a hold', 'stream cut'];
  expect([...covered].sort()).toEqual([...events, ...errors].sort());
});
