/** Follows the guides on a short outage and on restores, with an alarm that is due five times a second. */
import { setTimeout as sleep } from 'node:timers/promises';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { dsys } from './dsys.ts';

const IDS = ['n1', 'n2', 'n3'];
const folder = newFolder('dsys-pause-alarm-');
const until = (condition: () => unknown) => vi.waitUntil(condition, { timeout: 60_000 });

const releaseWith = (step: number) =>
  raft.defineService({
    state: { count: 0, nextMs: 0 },
    commands: {
      tick(state) {
        state.count += step;
        state.nextMs = this.now + 200;
      },
    },
    alarm: { command: 'tick', at: (state) => state.nextMs },
  });

test.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('dsys %s pause-alarm holds through a short outage, and pauseAlarm in a restore', async (family, replicate) => {
  const members: Record<string, string> = {};
  const admins: Record<string, string> = {};
  for (const id of IDS) [members[id], admins[id]] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const dirOf = (name: string, id: string) => `${folder}/${family}-${name}-${id}`;
  const run = (command: string) => dsys(`${family} ${command} --url ${IDS.map((id) => `http://${admins[id]}`)}`);
  const countOf = (db) => db.read((state) => state.count);

  async function start(id: string, step: number, name = 'first', more = {}) {
    const own = { name, id, members, dir: dirOf(name, id), admin: admins[id], log() {} };
    const db = await replicate({ ...releaseWith(step), ...own, ...more });
    onTestFinished(() => db.close());
    return db;
  }

  const old = await Promise.all(IDS.map((id) => start(id, 1)));
  await until(async () => (await countOf(old[0])) > 2);
  expect(await run(`backup ${folder}/${family}.backup`)).toMatchObject({ code: 0 });
  expect(await run('pause-alarm')).toMatchObject({ code: 0, out: 'the alarm is paused\n' });
  await sleep(1_000);
  const count = await countOf(old[0]);
  expect((await run('status')).out).toContain(`dsys ${family} resume-alarm`);
  for (const db of old) await db.close();
  for (const id of IDS) {
    expect((await dsys(`${family} inspect ${dirOf('first', id)} --check-snapshot`)).out).toContain('check passed');
  }

  const edited = await Promise.all(IDS.map((id) => start(id, 1_000)));
  await sleep(500);
  expect(await Promise.all(edited.map(countOf))).toEqual([count, count, count]);
  expect(JSON.parse((await run('resume-alarm --json')).out)).toMatchObject({ outcome: 'resumed' });
  await until(async () => (await countOf(edited[0])) > 2_000);
  await edited[0]!.checkState();
  await Promise.all(edited.map((db) => db.close()));

  const target = `${dirOf('second', 'n1')} --cluster second --id n1 --address ${members.n1}`;
  expect(await dsys(`${family} restore ${folder}/${family}.backup ${target}`)).toMatchObject({ code: 0 });
  const restored = await start('n1', 1_000, 'second', { pauseAlarm: true });
  await restored.members.add('n2', members.n2!);
  const joined = await start('n2', 1_000, 'second');
  await restored.node.transferLeadership('n2');
  await sleep(500);
  expect(await countOf(joined)).toBeLessThanOrEqual(count);
  await run('resume-alarm');
  await until(async () => (await countOf(joined)) > 2_000);
});
