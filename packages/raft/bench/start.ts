/**
 * Measures the counter of the repository's README, from the launch of its process to its first result: once on empty
 * directories, and once more on the data of that run. The checkouts take turns.
 *
 *     npm run bench -- raft-start [--quick] [--baseline CHECKOUT]
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { entryPoints, ratioSpread, spread } from '@dsys/bench-kit';
import { freePort } from '@dsys/machine-kit/ports';

const ROUNDS = process.argv.includes('--quick') ? 5 : 15;

const members: Record<string, string> = {};
for (const id of ['n1', 'n2', 'n3']) members[id] = `127.0.0.1:${await freePort()}`;

const counter = (mainUrl: string): string => `
import { replicate } from ${JSON.stringify(new URL('service.js', mainUrl))};

const members = ${JSON.stringify(members)};
const [n1, n2, n3] = await Promise.all(Object.keys(members).map((id) => replicate({
  name: 'counter', id, members, dir: id,
  state: { count: 0 },
  commands: { add: (state, n) => (state.count += n) },
})));

await n1.call.add(1);
console.log(String(Date.now()));
await n1.close();
await n2.call.add(1);
await Promise.all([n2.close(), n3.close()]);`;

function firstResultMs(mainUrl: string, cwd: string): number {
  const args = ['--input-type=module', '--eval', counter(mainUrl)];
  const launchedAt = Date.now();
  return Number(execFileSync(process.execPath, args, { cwd, encoding: 'utf8', timeout: 60_000 })) - launchedAt;
}

const sides = entryPoints('raft').map(([name, url]) => ({ name, url, start: [] as number[], restart: [] as number[] }));
for (let round = 0; round < ROUNDS; round++) {
  for (const { url, start, restart } of sides) {
    const folder = mkdtempSync(join(process.cwd(), '.bench-'));
    try {
      start.push(firstResultMs(url, folder));
      restart.push(firstResultMs(url, folder));
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
}

const [ours, baseline] = sides;
for (const kind of ['start', 'restart'] as const) {
  for (const side of sides) console.log(`${kind}, ${side.name}: ${spread(side[kind], ' ms')}`);
  if (baseline !== undefined) console.log(`${kind}, ratio: ${ratioSpread(ours![kind], baseline[kind])}`);
}
