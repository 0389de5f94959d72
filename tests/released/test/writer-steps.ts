/** Steps that the writers of samples share. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterFile } from '@dsys/pbft/service';
import type { replicateShard } from '@dsys/raft/shards';
import { addressOf, type ClusterName } from './clusters-0.1.0.ts';
import { copySample, folder } from './data-writer.ts';

type Member = Pick<Awaited<ReturnType<typeof replicateShard>>, 'snapshot' | 'close'>;

/** Runs `dsys pbft init`, whose certificates never expire, and returns the cluster file. */
export function initPbft(name: ClusterName): ClusterFile {
  const program = ['--conditions=@dsys/source', 'apps/cli/src/cli.ts', 'pbft', 'init'];
  const port = addressOf(name, 'n1').split(':')[1]!;
  const options = ['--local', '4', '--clients', 'alice,bob', '--port', port, '--dir', join(folder, name)];
  execFileSync(process.execPath, [...program, ...options], { cwd: new URL('../../..', import.meta.url) });
  return JSON.parse(readFileSync(join(folder, name, 'cluster.json'), 'utf8'));
}

/** Copies a cluster before and after its members take snapshots. */
export async function copyLogAndSnapshot(members: readonly Member[], from: string, to: string) {
  copySample(from, `${to}-log`);
  for (const member of members) await member.snapshot();
  copySample(from, `${to}-snapshot`);
}

export async function closeAll(all: readonly Pick<Member, 'close'>[]): Promise<void> {
  await Promise.all(all.map((each) => each.close()));
}
