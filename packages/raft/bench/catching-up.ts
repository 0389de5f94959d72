/**
 * Measures how a follower's catch-up affects the cluster. Runs three `node-process.ts` processes and pauses one of
 * them.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@dsys/machine-kit/ports';
import type { Progress } from './node-process.ts';

/** Throughput and cost during one phase. */
export interface Stretch {
  /** Commands per second. */
  readonly perSecond: number;
  /** CPU time of the leader and its clients per command, in µs. */
  readonly costUs: number;
  readonly tookMs: number;
}

/** The phases of one round, in order. */
export interface CatchingUp {
  readonly withAll: Stretch;
  readonly without: Stretch;
  readonly catchingUp: Stretch;
}

const AWAY = 'n3';
/** A follower that is at most this many entries behind has caught up. */
const NEARLY = 1000;
const STRETCH_MS = 1500;

/** Runs closed-loop clients. Each round pauses a follower until it is `entries` behind. */
export async function catchUp(
  folder: string,
  { clients, entries, rounds }: { readonly clients: number; readonly entries: number; readonly rounds: number },
): Promise<CatchingUp[]> {
  const ids = ['n1', 'n2', AWAY];
  const addresses: Record<string, string> = {};
  for (const id of ids) addresses[id] = `127.0.0.1:${await freePort()}`;
  const program = fileURLToPath(new URL('node-process.ts', import.meta.url));
  const children = ids.map((id) =>
    fork(program, [id, join(folder, id), JSON.stringify(addresses), id === AWAY ? 'idle' : 'busy']),
  );
  try {
    const leader = await Promise.race(children.map((child) => messageOf(child).then(() => child)));
    leader.send({ clients });
    const away = children[ids.indexOf(AWAY)]!;
    const lacks = ({ lastIndex, matchIndex }: Progress): number => lastIndex - matchIndex[AWAY]!;
    await until(leader, (now, first) => now.atMs - first.atMs > 3 * STRETCH_MS); // Warm up.
    const seen: CatchingUp[] = [];
    for (let round = 0; round < rounds; round++) {
      const withAll = await until(leader, (now, first) => now.atMs - first.atMs > STRETCH_MS);
      away.kill('SIGSTOP');
      const without = await until(leader, (now) => lacks(now) >= entries);
      away.kill('SIGCONT');
      const catchingUp = await until(leader, (now) => lacks(now) < NEARLY);
      seen.push({ withAll, without, catchingUp });
    }
    return seen;
  } finally {
    for (const child of children) child.kill('SIGKILL');
  }
}

/** Polls until the condition holds. */
async function until(leader: ChildProcess, isSo: (now: Progress, first: Progress) => boolean): Promise<Stretch> {
  const first = await lookAt(leader);
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    const now = await lookAt(leader);
    if (!isSo(now, first)) continue;
    const commands = now.lastIndex - first.lastIndex;
    const tookMs = now.atMs - first.atMs;
    return { perSecond: (commands / tookMs) * 1000, costUs: (now.cpuUs - first.cpuUs) / commands, tookMs };
  }
}

async function lookAt(leader: ChildProcess): Promise<Progress> {
  const said = messageOf(leader);
  leader.send({});
  return (await said) as Progress;
}

/** Resolves with the child's next message. Rejects if the process exits first. */
function messageOf(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null): void => reject(new Error(`a node exited with code ${code}`));
    child.once('exit', onExit);
    child.once('message', (message) => {
      child.off('exit', onExit);
      resolve(message);
    });
  });
}
