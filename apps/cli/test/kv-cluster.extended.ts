/** `dsys kv status` and `dsys kv dev` with three members over TCP. */
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { openKv } from '@dsys/kv';
import { serveEtcd } from '@dsys/kv/etcd-server';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test, vi } from 'vitest';
import { dsys } from './dsys.ts';
import { running } from './running.ts';

const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 100_000 });

test('status shows the lag and health of members that have no etcd endpoint', async () => {
  const folder = newFolder('dsys-kv-status-');
  const members: Record<string, string> = {};
  for (const id of ['n1', 'n2', 'n3']) members[id] = `127.0.0.1:${await freePort()}`;
  const all = await Promise.all(
    Object.keys(members).map((id) => openKv({ name: 'shop', id, members, dir: join(folder, id), log() {} })),
  );
  onTestFinished(async () => void (await Promise.all(all.map((kv) => kv.node.close().then(() => kv.close())))));
  const n3 = all[2]!;
  const { url } = await serveEtcd(all[0]!, { listen: '127.0.0.1:0' });
  const status = (flags = '') => dsys(`kv status --endpoints ${url} --timeout 2 ${flags}`);
  const ended = (code: number, out: RegExp) => ({ code, out: expect.stringMatching(out) });
  await eventually(() => status('--fail-on-warning')).toMatchObject(ended(0, /lag +health(\n +n\d .* 0 +ready){3}\n$/));

  const actual = n3.status.bind(n3);
  vi.spyOn(n3, 'status').mockImplementation(() => ({
    ...actual(),
    commitIndex: 1,
    appliedIndex: actual().appliedIndex - 2,
  }));
  n3.addWarnings(() => [{ code: 'test', detail: 'Only here.' }]);
  await eventually(() => status('--fail-on-warning')).toMatchObject(
    ended(1, / 2 +ready\n\n +warning by n3: Only here/),
  );
  await eventually(async () => JSON.parse((await status('--json')).out)).toMatchObject({
    id: 'n1',
    otherMembers: [
      { id: 'n2', lag: 0 },
      { id: 'n3', lag: 2 },
    ],
  });

  await n3.close();
  await eventually(() => status()).toMatchObject(ended(0, /n3 .* UNREACHABLE/));
  expect((await status('--fail-on-warning')).code).toBe(1);
});

test('dev stops and restarts members with their data, and status --watch outlives its endpoint', async () => {
  const stdin = new PassThrough();
  const dev = running((given) => dsys('kv dev --port 0', { ...given, stdin }));
  const guide = await dev.printed('is the leader');
  const [leader] = /n\d(?= is the leader)/.exec(guide)!;
  const url = new RegExp(`${leader} +(http\\S+)`).exec(guide)![1];
  await dsys(`kv put k v --endpoints ${url} --timeout 60`);
  const watch = running((given) => dsys(`kv status --interval 0.2 --endpoints ${url} --timeout 20`, given));
  await watch.printed('3 members');

  stdin.write(`halt\nstop n9\nstart n1\n STOP ${leader}\r\n`);
  await dev.printed(/has stopped.*is the leader/s);
  await watch.printed(new RegExp(`leader (?!${leader})n\\d.*\n\n.*\n +${leader} +–`));
  expect((await watch.stop()).code).toBe(130);

  // The first start waits for a majority, and must not block the commands after it.
  stdin.end('stop n1\nstop n2\nstop n3\nstart n1\nrestart n1\nstart n2\nstart n3\n');
  const [, restarted] = new RegExp(`${leader} serves (\\S+)`).exec(await dev.printed(`${leader} serves`))!;
  expect((await dsys(`kv get k --endpoints ${restarted} --timeout 60`)).out).toBe('v\n');
  const mistakes = /unknown command: halt.*n9 is not one of.*already running.*already stopped/s;
  expect(await dev.stop()).toMatchObject({ code: 0, err: expect.stringMatching(mistakes) });
});
