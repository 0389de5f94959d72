/** A test that never ends. It starts a running and a paused node that both fork, and writes what it started to a file. */
import { writeFileSync } from 'node:fs';
import { cluster, type NodeOptions, record, setWorkload } from '../src/index.ts';

const node: NodeOptions = { command: () => ['sh', '-c', process.env['SCRIPT']!], ready: /ready/ };
const system = await cluster({ nodes: { a: node, b: node } });
system.pause('b');
const log = `pid ${process.pid} ${system.log('a')}${system.log('b')}`;
await record(system, {
  workload: setWorkload({ add: () => 0, read: () => [] }),
  faults({ sleep }) {
    writeFileSync(process.env['STARTED']!, JSON.stringify({ ...system.nodes.a, log }));
    return sleep(600_000);
  },
});
