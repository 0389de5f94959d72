/**
 * Compares the etcd server with etcd. Each runs as three processes with `fdatasync`, and receives 256-byte puts and
 * gets at its leader from etcd's Go client with 64 callers. The rounds alternate, and the tables show their medians.
 * "nodes µs/request" is the processor time of all three members per request.
 *
 *     npm run bench -- kv-etcd-server [--rounds 11]
 */
import { parseArgs } from 'node:util';
import { Bench } from '@dsys/bench-kit';
import { compareServed, etcd } from '@dsys/bench-kit/served';
import { startEtcdServers } from './services.ts';

const bench = new Bench('kv-etcd-server', { peers: [], from: import.meta.url });
const { values: flags } = parseArgs({ options: { rounds: { type: 'string', default: '11' } }, strict: false });

const baseline = etcd();
if (baseline.length > 0)
  await compareServed(bench, {
    title: "etcd's v3 API, three processes",
    contenders: [...baseline, { name: 'dsys', start: startEtcdServers }],
    loads: [
      { what: 'put', clients: 64 },
      { what: 'get', clients: 64 },
    ],
    rounds: bench.isQuick ? 2 : Number(flags.rounds),
    seconds: bench.isQuick ? 1 : 2,
    baseline: 'etcd',
  });
bench.end();
