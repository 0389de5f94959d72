/**
 * Measures a store of three processes over TCP:
 *
 * 1. Writes from a client in another process, alternating with three Valkey servers if `valkey-server` is in `PATH`.
 * 2. Requests from callers inside a node, alternating between the quorum configurations and Raft.
 */
import { alternate, Bench, median, ratioSpread, spread } from '@dsys/bench-kit';
import { startValkey, VALKEY_MISSING, valkeyVersion } from '@dsys/bench-kit/valkey';
import type { ClientLoad, Contender, Wait } from './client-process.ts';
import type { Pace } from './closed-loop.ts';
import type { Load, Setting } from './node-process.ts';
import { type Nodes, runLoad, start, withNodes } from './processes.ts';

const bench = new Bench('quorum', { from: import.meta.url });
const SETTINGS: readonly Setting[] = ['R = W = 1', 'R = W = 2', 'linearizable', 'Raft'];
const WAITS: readonly Wait[] = ['WAIT', 'WAIT + WAITAOF'];

const REMOTE = 'client in another process, three synced servers on one disk, writes of 256 bytes';
if (!bench.skips(REMOTE)) {
  const version = valkeyVersion();
  if (version === null) console.error(`Valkey is not measured: ${VALKEY_MISSING}`);
  const rows = await withNodes({ logs: 'on one disk', hasRaft: false }, (nodes) =>
    remoteWrites(nodes, version !== null),
  );
  bench.table(version === null ? REMOTE : `${REMOTE}; Valkey ${version} with appendfsync always`, rows);
}

// In production each node has its own disk. Here three processes share one, so background flushes compete with those
// that a client waits for.
for (const logs of ['in memory', 'on one disk'] as const) {
  const title = `callers inside a node, three processes over TCP, logs ${logs}, values of 256 bytes`;
  if (!bench.skips(title)) bench.table(title, await withNodes({ logs, hasRaft: true }, localRequests));
}
bench.end();

function loadsOf(contender: Contender, wait: Wait | null): ClientLoad[] {
  // A single caller has nothing to batch.
  const counts = contender === 'Valkey, batched' ? [64, 640] : [1, 64, 640];
  return counts.map((callers) => ({ contender, wait, callers, ms: callers === 1 ? 500 : 1_000 }));
}

async function remoteWrites(nodes: Nodes, hasValkey: boolean): Promise<Record<string, unknown>[]> {
  const rounds = bench.isQuick ? 1 : 5;
  const waits = hasValkey ? WAITS : [];
  const series = [
    ...loadsOf('quorum store', null),
    ...waits.flatMap((wait) => [...loadsOf('Valkey', wait), ...loadsOf('Valkey, batched', wait)]),
  ];
  // `client-process.ts` explains why this is no baseline. It is also too slow to warm up.
  if (hasValkey) series.push({ contender: 'Valkey', wait: 'WAITAOF', callers: 1, ms: 1_000 });
  const valkey = hasValkey ? await startValkey({ servers: 3 }) : null;
  const startClient = () => start('client-process.ts', [JSON.stringify(nodes.urls), `${valkey?.port}`]);
  const ours = { client: startClient(), servers: nodes.pids };
  const theirs = valkey && { client: startClient(), servers: valkey.pids };
  const sides = series.map((load) => {
    const { contender, wait, callers } = load;
    const { client, servers } = contender === 'quorum store' ? ours : theirs!;
    const run = async (round: number): Promise<Pace> => {
      // The JIT compiler needs this many requests, in the store's nodes and in both clients.
      const warmUpRequests = callers === 1 ? 6_000 : 40_000;
      if (round < 0 && !bench.isQuick && wait !== 'WAITAOF')
        for (let requests = 0; requests < warmUpRequests;) requests += (await runLoad(client, load)).requests;
      return runLoad(client, load);
    };
    return { pids: [client.pid!, ...servers], run };
  });
  const measured = await alternate(sides, { rounds }).finally(() => {
    ours.client.kill('SIGKILL');
    theirs?.client.kill('SIGKILL');
    return valkey?.close();
  });
  const rates = measured.map((paces) => paces.map(({ perSecond }) => perSecond));
  return series.map(({ contender, wait, callers }, i) => {
    const of = (field: keyof Pace): number => rounded(median(measured[i]!.map((pace) => pace[field])));
    const ratios = waits.map((baseline) => {
      const modes = rates.filter((_, k) => series[k]!.wait === baseline && series[k]!.callers === callers);
      const [fastest] = modes.sort((a, b) => median(b) - median(a));
      return [`÷ fastest ${baseline}`, ratioSpread(rates[i]!, fastest!)];
    });
    return {
      contender: wait === null ? contender : `${contender}, ${wait}`,
      callers,
      'writes/s': spread(rates[i]!),
      ...Object.fromEntries(ratios),
      'p50, ms': of('p50Ms'),
      'p99, ms': of('p99Ms'),
      'client CPU, µs/write': of('cpuUs'),
      cores: spread(measured[i]!.map(({ cores }) => cores)),
    };
  });
}

async function localRequests({ leader }: Nodes): Promise<Record<string, unknown>[]> {
  const rounds = bench.isQuick ? 1 : 3;
  const seen = new Map(SETTINGS.map((setting) => [setting, [] as Record<string, Pace>[]]));
  // Round 0 is a warm-up.
  for (let round = 0; round <= rounds; round++)
    for (const setting of SETTINGS) {
      const paces: Record<string, Pace> = {};
      for (const clients of [1, 64])
        for (const what of ['write', 'read'] as const) {
          const ms = clients === 1 ? 100 : round === 0 && what === 'write' ? 1_000 : 450;
          paces[`${what} ${clients}`] = await runLoad(leader, { setting, what, clients, ms } satisfies Load);
        }
      if (round > 0) seen.get(setting)!.push(paces);
    }
  return SETTINGS.map((setting) => {
    const of = (name: string, field: keyof Pace): number =>
      rounded(median(seen.get(setting)!.map((paces) => paces[name]![field])));
    const rateOf = (name: string): string => spread(seen.get(setting)!.map((paces) => paces[name]!.perSecond));
    return {
      setting,
      'write, ms': of('write 1', 'p50Ms'),
      'read, ms': of('read 1', 'p50Ms'),
      '64 clients: writes/s': rateOf('write 64'),
      'reads/s': rateOf('read 64'),
      'write p99, ms': of('write 64', 'p99Ms'),
      'read p99, ms': of('read 64', 'p99Ms'),
    };
  });
}

function rounded(value: number): number {
  return Number(value.toPrecision(3));
}
