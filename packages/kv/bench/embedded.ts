/**
 * Compares the embedded API with etcd and its Go client. Both have three processes and flush every write, and both are
 * called on the leader with 256-byte values. Our callers run inside that member, and etcd's in a process of their own.
 */
import { Bench } from '@dsys/bench-kit';
import { compareServed, etcd, type Running } from '@dsys/bench-kit/served';
import { Members } from './members.js';

const bench = new Bench('kv', { peers: [], from: import.meta.url });

async function start(folder: string): Promise<Running> {
  const members = await Members.start(folder);
  const cpuUs = async (): Promise<number> => (await members.statuses()).reduce((sum, each) => sum + each.cpuUs, 0);
  return {
    pids: members.pids,
    async serve(what, callers, seconds) {
      const [leader, before] = [await members.leader(), await cpuUs()];
      const { requests, ...pace } = await members.run(leader, 'load', what, callers, seconds);
      return { ...pace, costUs: ((await cpuUs()) - before) / requests };
    },
    leadership: async () => `term ${Math.max(...(await members.statuses()).map(({ term }) => term))}`,
    close: () => members.close(),
  };
}

await compareServed(bench, {
  title: 'three processes, TCP and fdatasync',
  contenders: [{ name: 'embedded', start }, ...etcd()],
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
