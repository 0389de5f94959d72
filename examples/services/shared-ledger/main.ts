/**
 * Four mutually distrusting organizations share a ledger. Each runs a PBFT member with its own key. In this example,
 * all four are local processes. `low-level/` has a ledger on `PbftNode`, with WebSockets for clients.
 *
 *     node services/shared-ledger/main.ts
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { connect } from '@dsys/pbft/service';
import { freePorts } from '../../advanced/http-kv/free-ports.ts';
import type { ledger } from './ledger.ts';

const PROGRAM = fileURLToPath(new URL('node.ts', import.meta.url));
/** The command that `npx --no -- dsys` runs. */
const DSYS = join(createRequire(`${process.cwd()}/`).resolve('@dsys/cli/package.json'), '../dist/cli.js');
const ids = ['n1', 'n2', 'n3', 'n4'];
const folder = mkdtempSync(join(tmpdir(), 'shared-ledger-'));
const cluster = join(folder, 'cluster.json');
const running = new Map<string, ChildProcess>();
const clients: { close(): Promise<void> }[] = [];

try {
  // In production, each organization runs `dsys pbft init` on its own machine, and shares only the printed entry.
  const init = ['pbft', 'init', '--local', '4', '--clients', 'acme,bolt', '--dir', folder, '--json'];
  const file = JSON.parse(execFileSync(process.execPath, [DSYS, ...init], { encoding: 'utf8' })).cluster;
  for (const [i, port] of (await freePorts(ids.length)).entries()) file.replicas[i].address = `127.0.0.1:${port}`;
  writeFileSync(cluster, JSON.stringify(file));
  await Promise.all(ids.map(start));

  const [acme, bolt] = [await connectAs('acme'), await connectAs('bolt')];
  console.log('acme pays bolt 30, and has', await acme.call.pay('bolt', 30));
  console.log('acme pays bolt 80:', await acme.call.pay('bolt', 80).catch(({ message }) => message));
  console.log('acme pays bolt -50:', await acme.call.pay('bolt', -50).catch(({ name }) => name));

  await kill('n1'); // the primary, so this causes a view change
  console.log('n1 is gone; bolt pays corn 5, and has', await bolt.call.pay('corn', 5));
  await start('n1');
  await kill('n4'); // the quorum now needs all three remaining members
  console.log('n1 is back, n4 is gone; bolt has', await bolt.query.balance());
} finally {
  for (const client of clients) await client.close();
  await Promise.all(ids.map(kill));
  rmSync(folder, { recursive: true });
}

async function connectAs(name: string) {
  const client = await connect<typeof ledger>({ cluster, dir: join(folder, name) });
  clients.push(client);
  return client;
}

async function start(id: string): Promise<void> {
  const child = spawn(process.execPath, [...process.execArgv, PROGRAM, cluster, join(folder, id)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running.set(id, child);
  const ended = once(child, 'exit').then(() => Promise.reject(new Error(`${id} has ended`)));
  ended.catch(() => undefined);
  await Promise.race([once(child.stdout, 'data'), ended]);
}

async function kill(id: string): Promise<void> {
  const child = running.get(id);
  running.delete(id);
  if (child === undefined || child.exitCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}
