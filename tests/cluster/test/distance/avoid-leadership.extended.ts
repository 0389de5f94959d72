/**
 * `avoidLeadership` under faults of n1, which is the only voter without it. The distant n3 leads at first. Callers on n2
 * and n3 make five writes and five reads per second, and on kv, n2 holds a lock. None of them may notice a fault.
 */
import { describe, expect, test } from 'vitest';
import { COUNTER, SERVICES, type Service, TwoRegions } from './two-regions.ts';

const RETURN_MS = 20_000;

interface Fault {
  /** Whether n1 must lead within `RETURN_MS`, or must never lead. Without it, either is correct. */
  readonly returns?: boolean;
  /** @defaultValue 25, which covers the first attempt */
  readonly seconds?: number;
  readonly services?: readonly Service[];
  /** `sinceMs()` is the time since the fault began, and is negative before that. */
  options?(id: string, cluster: TwoRegions, sinceMs: () => number): object;
  /** Runs before the callers start. */
  prepare?(cluster: TwoRegions): Promise<void> | void;
  /** Runs concurrently with the callers, and need not end. */
  run?(cluster: TwoRegions, sinceMs: () => number): unknown;
}

const TYPED: Service[] = ['Raft', 'Multi-Paxos'];

const crashLoop = (id: string, periodMs: number, downMs = 1_000): Fault => ({
  async run(cluster) {
    for (;;) {
      await cluster.area.sleep(periodMs - downMs);
      cluster.crash(id);
      await cluster.area.sleep(downMs);
      void cluster.start(id);
    }
  },
});

const cut = (isLost: (from: string, to: string) => boolean): Fault => ({
  returns: false,
  run: ({ area }) => (area.isLost = isLost),
});

/** A counter as a custom state machine, whose `apply` on n1 waits while `isHung` holds. */
function hungApply(isHung: (cluster: TwoRegions, sinceMs: number) => boolean): Fault {
  const counts = {};
  const encode = (count: number) => Uint8Array.of(count >> 8, count & 255);
  return {
    services: TYPED,
    options(id, cluster, sinceMs) {
      counts[id] = 0;
      const stateMachine = {
        async apply(entries) {
          while (id === 'n1' && sinceMs() >= 0 && isHung(cluster, sinceMs())) await cluster.area.sleep(100);
          return entries.map(() => encode(++counts[id]));
        },
        snapshot: () => expect.unreachable('the log is too short for a snapshot'),
        restore: () => expect.unreachable('the log is too short for a snapshot'),
      };
      return { stateMachine };
    },
    prepare(cluster) {
      const call = { timeoutMs: 5_000 };
      cluster.write = (id) =>
        cluster.members[id].propose(Uint8Array.of(0), call).then(([high, low]) => high * 256 + low);
      cluster.read = (id) => cluster.members[id].read(() => counts[id], call);
    },
  };
}

const FAULTS: Record<string, Fault> = {
  'is healthy': { returns: true },
  'is healthy, and reads use leases': {
    returns: true,
    options: () => ({ nodeOptions: { leaseReads: { maxDriftPpm: 1_000 } } }),
  },
  'is dead': { returns: false, run: (cluster) => cluster.crash('n1') },
  'crashes every 10 s': { ...crashLoop('n1', 10_000), returns: false },
  'crashes every 40 s': { ...crashLoop('n1', 40_000), returns: true, seconds: 85 },
  'crashes every 120 s': { ...crashLoop('n1', 120_000), returns: true, seconds: 130 },
  'dies during the handover': {
    run(cluster) {
      const { node } = cluster.members.n3;
      const transfer = node.transferLeadership.bind(node);
      node.transferLeadership = (...args) => {
        void cluster.area.sleep(80).then(() => cluster.crash('n1'));
        return transfer(...args);
      };
    },
  },
  'is cut off for 3 s in every 20': {
    seconds: 45,
    run: ({ area }, sinceMs) => (area.isLost = (...ends) => ends.includes('n1') && sinceMs() % 20_000 > 17_000),
  },
  'cannot send': cut((from) => from === 'n1'),
  'cannot receive': cut((_, to) => to === 'n1'),
  'cannot send to n2': cut((from, to) => from === 'n1' && to === 'n2'),
  'cannot receive from n2': cut((from, to) => from === 'n2' && to === 'n1'),
  'hangs in apply': { ...hungApply(() => true), returns: false },
  'hangs in apply for 5 s in every 30': { ...hungApply((_, sinceMs) => sinceMs % 30_000 > 25_000), seconds: 65 },
  'hangs in apply whenever it leads': { ...hungApply(({ leader }) => leader === 'n1'), seconds: 60 },
  'needs a snapshot': {
    seconds: 60,
    options: (_, { service }) => ({
      ...(service === 'kv' && { history: { maxBytes: 0 } }),
      nodeOptions: { chunkBytes: 1_024, snapshotAfterBytes: 50_000, keepBytes: 0 },
    }),
    async prepare(cluster) {
      const { n3 } = cluster.members;
      const bytes = new Uint8Array(50_000);
      cluster.crash('n1');
      await cluster.area.sleep(5_000);
      for (let i = 0; i < 32; i++)
        await (cluster.service === 'kv' ? n3.put(`${i % 8}`, bytes) : n3.call.keep(i % 8, bytes));
    },
    run: (cluster) => cluster.start('n1'),
  },
  diverges: {
    services: TYPED,
    seconds: 60,
    options: (id, _, sinceMs) => ({
      commands: { ...COUNTER.commands, add: (state) => (state.count += id === 'n1' && sinceMs() >= 0 ? 2 : 1) },
    }),
  },
  'is removed just before the transfer': {
    returns: false,
    run: ({ area, members }) => area.sleep(13_000).then(() => members.n2.members.remove('n1')),
  },
  'is removed just after the transfer': {
    returns: true,
    run: ({ area, members }) => area.sleep(17_000).then(() => members.n2.members.remove('n1')),
  },
  'has the option too': { returns: false, options: () => ({ avoidLeadership: true }) },
};

/** Runs the callers under a fault, and returns what they noticed, and when n1 won elections. */
async function observe(cluster: TwoRegions, fault: Fault) {
  const { area, members } = cluster;
  const problems: string[] = [];
  let startMs = Number.POSITIVE_INFINITY;
  const sinceMs = () => area.now - startMs;
  const report = (problem: unknown) => void problems.push(`${problem} at ${Math.round(sinceMs())} ms`);
  cluster.optionsOf = (id) => ({ avoidLeadership: id !== 'n1', ...fault.options?.(id, cluster, sinceMs) });

  await cluster.run('n3', async () => {
    await fault.prepare?.(cluster);
    if (cluster.service === 'kv') {
      const { signal } = await members.n2.lock('lock', { ttlSeconds: 5 });
      signal.addEventListener('abort', () => report('a lost lock'));
    }
    startMs = area.now;
    Promise.resolve(fault.run?.(cluster, sinceMs)).catch(report);

    const calls: Promise<unknown>[] = [];
    let acknowledged = 0;
    for (let step = 0; step < (fault.seconds ?? 25) * 5; step++) {
      const atLeast = acknowledged;
      calls.push(cluster.write('n2').then((count) => (acknowledged = Math.max(acknowledged, count)), report));
      // Reads on n3 would show a read lease that outlives the transfer.
      const read = cluster.read(step % 2 === 0 ? 'n3' : 'n2');
      calls.push(read.then((count) => count < atLeast && report('a stale read'), report));
      await area.sleep(200);
    }
    await Promise.all(calls);
  });
  return { problems, winsMs: cluster.elections.filter(({ id }) => id === 'n1').map(({ atMs }) => atMs - startMs) };
}

describe.each(SERVICES)('%s', (service) => {
  const faults = Object.entries(FAULTS).filter(([, { services = SERVICES }]) => services.includes(service));

  describe.each([3, 5])('with %i voters', (voters) => {
    test.each(faults)('no call fails and no lock is lost if the preferred voter %s', async (_, fault) => {
      const { problems, winsMs } = await observe(new TwoRegions(service, voters), fault);
      expect(problems).toEqual([]);
      if (fault.returns === true) expect(winsMs[0]).toBeLessThanOrEqual(RETURN_MS);
      if (fault.returns === false) expect(winsMs).toEqual([]);
    });
  });

  test('leadership returns although another follower keeps crashing', async () => {
    const { problems, winsMs } = await observe(new TwoRegions(service, 5), crashLoop('n4', 8_000, 3_000));
    expect(problems).toEqual([]);
    expect(winsMs[0]).toBeLessThanOrEqual(RETURN_MS);
  });

  test('each manual transfer to the distant member is undone, after twice the time of the one before', async () => {
    const cluster = new TwoRegions(service);
    cluster.optionsOf = (id) => ({ avoidLeadership: id === 'n3' });
    await cluster.run('n1', async () => {
      for (const seconds of [15, 30, 60]) {
        await cluster.lead('n3');
        await cluster.area.sleep(seconds * 1_000 - 1_000);
        expect(cluster.leader).toBe('n3');
        await cluster.area.sleep(4_000);
        expect(['n1', 'n2']).toContain(cluster.leader);
      }
    });
  });

  test('an idle cluster sends no more frames while the member with the option follows', async () => {
    async function framesWith(avoidLeadership: boolean): Promise<number> {
      const cluster = new TwoRegions(service);
      cluster.optionsOf = (id) => ({ avoidLeadership: avoidLeadership && id === 'n3' });
      await cluster.run('n1', () => cluster.area.sleep(10_000));
      return cluster.area.sentFrames;
    }
    expect(await framesWith(true)).toBe(await framesWith(false));
  });
});

test('after an idle hour as a follower, the member with the option hands over as quickly as at first', async () => {
  const cluster = new TwoRegions('Raft');
  cluster.area.maxRunMs += 3_600_000;
  cluster.optionsOf = (id) => ({ avoidLeadership: id === 'n3' });
  await cluster.run('n3', async () => {
    await cluster.area.sleep(RETURN_MS + 3_600_000);
    expect(cluster.elections).toHaveLength(1);

    await cluster.lead('n3');
    await cluster.area.sleep(RETURN_MS);
    expect(['n1', 'n2']).toContain(cluster.leader);
  });
});

test.each([
  [40, 1],
  [100, 2],
])('an abandoned kv lease of %i s expires on time across %i returns', async (ttlSeconds, returns) => {
  const cluster = new TwoRegions('kv');
  const { area, members } = cluster;
  cluster.optionsOf = (id) => ({ avoidLeadership: id === 'n3' });
  await cluster.run('n3', async () => {
    const lease = await members.n2.backend.grantLease(ttlSeconds, 0n);
    const grantedAtMs = area.now;
    await members.n2.put('abandoned', 'v', { lease: lease.id });
    for (let i = 1; i < returns; i++) {
      await area.sleep(RETURN_MS);
      await members[cluster.leader!].transferLeadership('n3');
    }

    // No periodic checkpoint precedes the first return, so only the one before the transfer carries the time over.
    while ((await members.n2.get('abandoned')) != null) await area.sleep(200);
    expect(area.now - grantedAtMs).toBeGreaterThan(ttlSeconds * 1_000 - 500);
    expect(area.now - grantedAtMs).toBeLessThan(ttlSeconds * 1_000 + 2_000);
  });
  expect(cluster.elections.filter(({ id }) => id !== 'n3')).toHaveLength(returns);
});
