/**
 * etcd from Debian's packages: `apt-get install etcd-server golang-1.19-go golang-etcd-server-dev`. The load generator
 * uses the Go client, because the Node.js clients are slower than the server.
 */
import { execFile, execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePort } from '@dsys/machine-kit/ports';
import { Cluster, type Command } from './cluster.ts';
import type { Service } from './index.ts';

const ETCD = '/usr/bin/etcd';
const GO = '/usr/lib/go-1.19/bin/go';
const SOURCES = '/usr/share/gocode/src/go.etcd.io/etcd/clientv3';

/** Returns a three-node etcd service. If etcd is not installed, prints a notice and returns none. */
export function etcd(): Service[] {
  const missing = [ETCD, GO, SOURCES].filter((path) => !existsSync(path));
  if (missing.length === 0) return [{ name: 'etcd', start }];
  console.error(`etcd is not measured: there is no ${missing.join(', ')}`);
  return [];
}

async function start(folder: string): Promise<Cluster> {
  const { commands, urls } = await etcdMembers(folder);
  return etcdCluster(folder, commands, urls);
}

/** Starts servers of etcd's API, and builds their load generator in `folder`. */
export function etcdCluster(folder: string, commands: readonly Command[], endpoints: readonly string[]): Cluster {
  const loader = buildGoClient(fileURLToPath(new URL('../../etcd-load', import.meta.url)), folder);
  return new Cluster(
    commands,
    (what, callers, seconds, rate) => [loader, endpoints.join(), what, `${callers}`, `${seconds}`, `${rate}`],
    async () => (await promisify(execFile)(loader, [endpoints.join(), 'leader'])).stdout,
  );
}

/** Returns the commands and client URLs of three members with the default settings, which sync every write. */
export async function etcdMembers(folder: string): Promise<{ commands: Command[]; urls: string[] }> {
  const names = ['e1', 'e2', 'e3'];
  const url = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
  const peers = await Promise.all(names.map(url));
  const clients = await Promise.all(names.map(url));
  const cluster = names.map((name, i) => `${name}=${peers[i]}`).join();

  return {
    commands: names.map((name, i) => [
      ETCD,
      ...['--name', name, '--data-dir', join(folder, name), '--logger', 'zap', '--log-level', 'error'],
      ...['--listen-peer-urls', peers[i]!, '--initial-advertise-peer-urls', peers[i]!],
      ...['--listen-client-urls', clients[i]!, '--advertise-client-urls', clients[i]!],
      ...['--initial-cluster', cluster, '--initial-cluster-state', 'new', '--initial-cluster-token', 'bench'],
    ]),
    urls: clients,
  };
}

/** Compiles a folder with a Go program that uses etcd's client into `folder`, and returns the program's path. */
export function buildGoClient(sources: string, folder: string): string {
  const program = join(folder, basename(sources));
  const env = { ...process.env, GO111MODULE: 'off', GOPATH: '/usr/share/gocode' };
  execFileSync(GO, ['build', '-o', program, '.'], { cwd: sources, env });
  return program;
}
