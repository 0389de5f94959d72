/**
 * Benchmarks three-process clusters over TCP with synced disks and one request in flight per client: `examples/advanced/lin-kv`
 * with Multi-Paxos, Raft and CASPaxos, and etcd and gryadka if they are installed.
 *
 *     npm run bench -- paxos --only 'three processes' [--rounds 7]
 */
import { parseArgs } from 'node:util';
import { Bench } from '@dsys/bench-kit';
import { compareServed, etcd, startLinKv } from '@dsys/bench-kit/served';
import { gryadka } from './gryadka.ts';

const bench = new Bench('paxos', { peers: ['gryadka'], from: import.meta.url });
const { values: flags } = parseArgs({ options: { rounds: { type: 'string', default: '7' } }, strict: false });
const title = 'three processes, TCP and fdatasync';
if (!bench.skips(title))
  await compareServed(bench, {
    title,
    contenders: [
      { name: 'multi-paxos', start: (folder) => startLinKv(folder, 'multi-paxos') },
      { name: 'raft', start: (folder) => startLinKv(folder, 'raft') },
      { name: 'caspaxos', start: (folder) => startLinKv(folder, 'caspaxos') },
      ...etcd(),
      ...gryadka(),
    ],
    loads: [{ what: 'put', clients: 64 }],
    rounds: bench.isQuick ? 1 : Number(flags.rounds),
    seconds: bench.isQuick ? 1 : 2,
    baseline: 'etcd',
  });
bench.end();
