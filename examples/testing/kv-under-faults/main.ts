/**
 * Shows that three members of `@dsys/kv` stay linearizable under random faults, and that `stale` reads do not. It needs
 * Linux.
 *
 *     node testing/kv-under-faults/main.ts [FOLDER FOR REPORTS]
 */
import { fileURLToPath } from 'node:url';
import { cluster, type NodeOptions, randomFaults } from '@dsys/chaos';
import { isolateEach, testReads } from './reads.ts';

const reports = process.argv[2];
const program = fileURLToPath(new URL('node.ts', import.meta.url));

const member: NodeOptions<string, 'peer'> = {
  command({ id, dir, listenPort, ports }, nodes) {
    // A member listens on its own port, but the member list has the addresses of the proxies.
    const listen = `127.0.0.1:${ports.peer.listenPort}`;
    const members = Object.fromEntries(Object.values(nodes).map((node) => [node.id, node.ports.peer.address]));
    const options = { id, dir, listen, members, api: `127.0.0.1:${listenPort}` };
    return [process.execPath, ...process.execArgv, program, JSON.stringify(options)];
  },
};

const system = await cluster({ ports: ['peer'], nodes: { n1: member, n2: member, n3: member } });
try {
  const schedules = { default: randomFaults({ count: 5, durationMs: 1500 }), stale: isolateEach };
  for (const reads of ['default', 'stale'] as const) {
    const report = reports && `${reports}/${reads}-reads.html`;
    const { summary } = await testReads(system, reads, { faults: schedules[reads], report });
    console.log(`${reads} reads → ${summary}\n`);
  }
} finally {
  await system.close();
}
