/**
 * Compares the embedded API with etcd and its Go client. Both have three processes and flush every write, and both are
 * called on the leader with 256-byte values. Our callers run inside that member, and etcd's in a process of their own.
 */
import { Bench } from '@dsys/bench-kit';
import { compareServed, etcd } from '@dsys/bench-kit/served';
import { startEmbedded } from './services.ts';

const bench = new Bench('kv', { peers: [], from: import.meta.url });

await compareServed(bench, {
  title: 'three processes, TCP and fdatasync',
  contenders: [{ name: 'embedded', start: startEmbedded }, ...etcd()],
  loads: [
    { what: 'put', clients: 64 },
    { what: 'get', clients: 64 },
    { what: 'put', clients: 1 },
    { what: 'get', clients: 1 },
  ],
  rounds: bench.isQuick ? 2 : 5,
  seconds: bench.isQuick ? 1 : 2,
  baseline: 'etcd',
});
bench.end();
