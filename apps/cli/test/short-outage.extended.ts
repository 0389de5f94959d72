/** Follows "Release with a short outage" of the guide "Deploying new code", with one process per member. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const PROGRAM = 'short-outage-member.ts';
const bundles = new Bundles(import.meta.dirname, [PROGRAM]);
const IDS = ['n1', 'n2', 'n3'];

async function clusterOf(family: 'raft' | 'paxos') {
  const root = newFolder('short-outage-');
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const children = new Map<string, ReturnType<typeof spawn>>();

  async function start(id: string, fee: number) {
    const options = JSON.stringify({ family, fee, name: 'bank', id, members, dir: join(root, id) });
    const child = spawn(process.execPath, [...bundles.argv(PROGRAM), options], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    children.set(id, child);
    let stderr = '';
    child.stderr!.on('data', (chunk) => (stderr += chunk));
    if ((await Promise.race([once(child, 'message'), once(child, 'close')]))[0] !== 'ready') throw new Error(stderr);
  }

  async function stop(id: string, signal: NodeJS.Signals = 'SIGTERM') {
    const child = children.get(id)!;
    if (child.kill(signal)) await once(child, 'exit');
  }

  async function ask(id: string): Promise<{ cents: number; isLeader: boolean }> {
    children.get(id)!.send('read');
    return (await once(children.get(id)!, 'message'))[0];
  }

  const connect = () => ({ raft, paxos })[family].connect({ name: 'bank', members, log() {} });
  const check = (id: string, ...flags: string[]) =>
    dsys([family, 'inspect', join(root, id), '--check-snapshot', ...flags]);
  onTestFinished(async () => void (await Promise.all([...children.keys()].map((id) => stop(id, 'SIGKILL')))));

  return {
    root,
    stop,
    ask,
    connect,
    check,
    startAll: (fee: number) => Promise.all(IDS.map((id) => start(id, fee))),
    stopAll: () => Promise.all(IDS.map((id) => stop(id))),
    exitCodes: async () => (await Promise.all(IDS.map((id) => check(id)))).map(({ code }) => code),
    balances: async () => (await Promise.all(IDS.map(ask))).map(({ cents }) => cents),
    /** Deposits 100 cents five times, alone and in a batch, and then stops the caller. */
    async deposit() {
      const client = await connect();
      await client.call.deposit(100);
      await Promise.all([1, 2, 3, 4].map(() => client.call.deposit(100)));
      await client.close();
    },
  };
}

describe.each(['raft', 'paxos'] as const)('a release with a short outage on %s', { timeout: 300_000 }, (family) => {
  test('ten idle stops pass the check in any order, and each edit and rollback keeps the balance', async () => {
    const cluster = await clusterOf(family);
    let cents = 0;

    for (let round = 0; round < 10; round++) {
      const fee = round % 2;
      await cluster.startAll(fee);
      expect(await cluster.balances()).toEqual([cents, cents, cents]);

      await cluster.deposit();
      cents += 5 * (100 - fee);
      await sleep(1_000); // The guide's pause. Asking the members first would bring them up to date.

      if (round % 3 === 0) await cluster.stopAll();
      else {
        const leader = (await Promise.all(IDS.map(cluster.ask))).findIndex(({ isLeader }) => isLeader);
        const leaderFirst = IDS.map((_, i) => IDS[(Math.max(leader, 0) + i) % IDS.length]!);
        for (const id of round % 3 === 1 ? leaderFirst : leaderFirst.reverse()) await cluster.stop(id);
      }
      expect(await cluster.exitCodes(), `stop ${round + 1}`).toEqual([0, 0, 0]);
    }

    await cluster.startAll(0);
    expect(await cluster.balances()).toEqual([cents, cents, cents]);
  });

  test('the check refuses a killed member and a folder without a log, and passes after its remedy', async () => {
    const cluster = await clusterOf(family);
    await cluster.startAll(0);
    await cluster.deposit();
    await cluster.balances();
    await cluster.stop('n2', 'SIGKILL');
    await cluster.stopAll();
    expect(await cluster.exitCodes()).toEqual([0, 1, 0]);
    expect((await cluster.check('n2')).out).toMatch(/check failed: the log has \d entries with calls/);

    mkdirSync(join(cluster.root, 'empty'));
    expect((await cluster.check('empty')).code).not.toBe(0);

    await cluster.startAll(0);
    await cluster.stopAll();
    expect(await cluster.exitCodes()).toEqual([0, 0, 0]);
  });

  test('a member that was closed before the last calls passes, and gets their results instead of running them', async () => {
    const cluster = await clusterOf(family);
    await cluster.startAll(0);
    await cluster.stop('n3');
    await cluster.deposit();
    await Promise.all(['n1', 'n2'].map(cluster.ask));
    await cluster.stopAll();
    expect(await cluster.exitCodes()).toEqual([0, 0, 0]);

    await cluster.startAll(1);
    expect(await cluster.balances()).toEqual([500, 500, 500]);
  });

  test('if callers are still running, the check refuses every member whose replay would run a call', async () => {
    const cluster = await clusterOf(family);
    const definition = { state: { cents: 0 }, commands: { deposit: (account, cents) => (account.cents += cents) } };

    await cluster.startAll(0);
    const client = await cluster.connect();
    await client.call.deposit(1);
    await cluster.balances();
    const callers = Promise.allSettled(
      Array.from({ length: 8 }, async () => {
        for (;;) await client.call.deposit(1);
      }),
    );

    // Whether a closed member is left with calls depends on timing, but a killed one always is.
    await Promise.all([cluster.stop('n1', 'SIGKILL'), cluster.stop('n2'), cluster.stop('n3')]);
    await client.close();
    await callers;

    for (const id of IDS) {
      const { commands } = await { raft, paxos }[family].replayData({ path: join(cluster.root, id), definition });
      const { snapshotCheck } = JSON.parse((await cluster.check(id, '--json')).out);
      if (id === 'n1') expect(commands).toBeGreaterThan(0);
      if (commands > 0) expect(snapshotCheck.passed, id).toBe(false);
    }
  });
});
