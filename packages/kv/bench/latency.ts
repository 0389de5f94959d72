/**
 * Compares the latency of 256-byte puts that arrive at a fixed mean rate, at the leader of three members: in the
 * embedded store, through its etcd API, and in etcd. Arrivals are a Poisson process, and do not wait for earlier puts.
 *
 *     npm run bench -- kv-latency [--rounds 5] [--only '500 per second']
 */
import { parseArgs } from 'node:util';
import { Bench } from '@dsys/bench-kit';
import { compareServed, etcd } from '@dsys/bench-kit/served';
import { startEmbedded, startEtcdServers } from './services.ts';

const bench = new Bench('kv-latency', { peers: [], from: import.meta.url });
const { values: flags } = parseArgs({ options: { rounds: { type: 'string', default: '5' } }, strict: false });

const baseline = etcd();
await compareServed(bench, {
  title: 'latency at a fixed rate, three processes',
  contenders: [
    { name: 'embedded', start: startEmbedded },
    // Its load generator needs etcd's Go client.
    ...(baseline.length > 0 ? [{ name: 'etcd API', start: startEtcdServers }] : []),
    ...baseline,
  ],
  loads: [50, 500, 2_000].map((rate) => ({ what: 'put', clients: 1, rate })),
  rounds: bench.isQuick ? 1 : Number(flags.rounds),
  seconds: bench.isQuick ? 1 : 2,
  baseline: 'etcd',
});
bench.end();
