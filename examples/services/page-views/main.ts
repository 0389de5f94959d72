/**
 * A hash ring routes page views to three collectors, which merge their sketches into a replicated service. Every member
 * and collector is a process. The output is the same on each protocol, although two members are killed in turn.
 *
 *     node services/page-views/main.ts [--protocol raft|paxos|pbft]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { COLLECTORS } from './collector.ts';
import { connectAs, openIngestion } from './deployment.ts';
import { Processes, prepare } from './processes.ts';
import { Router } from './router.ts';
import { PAGES, SUBSCRIBERS, Traffic } from './traffic.ts';

const { protocol } = parseArgs({ options: { protocol: { type: 'string', default: 'raft' } } }).values;
if (protocol !== 'raft' && protocol !== 'paxos' && protocol !== 'pbft')
  throw new RangeError(`--protocol must be raft, paxos or pbft, got "${protocol}"`);

const folder = mkdtempSync(join(tmpdir(), 'page-views-'));
const processes = new Processes(new URL('node.ts', import.meta.url));
const resources: { close(): Promise<void> }[] = [processes];
try {
  const deployment = await prepare(protocol, folder);
  const members = Object.keys(deployment.members);
  await Promise.all([...members, ...COLLECTORS].map((id) => processes.start(id, deployment)));
  const db = await connectAs(deployment, 'router');
  const transport = await openIngestion(deployment, 'router', COLLECTORS);
  resources.unshift(db, transport);
  // A transport drops frames until it is connected.
  const connected = new Set<string>();
  await new Promise<void>((resolve) =>
    transport.on('up', ({ peer }) => {
      connected.add(peer);
      if (connected.size === COLLECTORS.length) resolve();
    }),
  );

  const router = new Router(transport, AbortSignal.timeout(240_000));
  const traffic = new Traffic();
  const flush = () => Promise.all(COLLECTORS.map((id) => router.flush(id)));
  const shares = await router.route(traffic.next(10_000));
  await flush();
  console.log(`merged 10000 views: ${Array.from(shares, ([id, count]) => `${count} from ${id}`).join(', ')}`);

  const leader = await processes.leaderKnownTo('n1');
  await router.route(traffic.next(10_000));
  await Promise.all([flush(), processes.kill(leader)]);
  console.log('merged 10000 more while the leader was killed');

  await processes.start(leader, deployment);
  await processes.kill(members.findLast((id) => id !== leader)!);
  await router.route(traffic.next(10_000));
  await flush();
  console.log('merged 10000 more with that member restarted and another killed');

  for (const { label, sketch, estimate, exact } of traffic.compare(await db.query.report(PAGES, SUBSCRIBERS)))
    console.log(`${label}: ${estimate} (${sketch}), exactly ${exact}`);
} finally {
  for (const resource of resources) await resource.close();
  rmSync(folder, { recursive: true });
}
