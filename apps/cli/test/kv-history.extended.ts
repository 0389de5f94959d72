/** Follows the guide's steps to keep the history of a key-value store, with three `dsys kv serve` processes. */
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { POSIX, testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import { dsys, file } from './dsys.ts';
import { folder, newAddress, startDsys } from './kv-processes.ts';

/** A killed member leaves the socket of its lock behind, which cannot be copied. */
const isFile = (path: string) => !path.endsWith('.socket');
const IDS = ['n1', 'n2', 'n3'];
const guide = readFileSync(new URL('../../docs/guide/backups.md', import.meta.url), 'utf8');
const section = guide.split('### Recover a key-value store')[1]!.split('\n#')[0]!;
const STEPS = section.replace(/\\\n */g, '').match(/^dsys .*/gm)!;

testWith([POSIX], 'a store whose majority started from old copies keeps the writes of the stopped member', async () => {
  const addresses = await Promise.all(IDS.map(() => newAddress()));
  const secret = file('secret', '0123456789abcdef'.repeat(4));
  /** Returns the arguments of a command on the machine of a member. */
  const on = (id: string, line: string) =>
    line
      .replace(/10\.0\.0\.(\d):2380/g, (_, number) => addresses[number - 1]!)
      .split(' ')
      .slice(1)
      .map((word) => (word === 'secret' ? secret : word.replace('/var/lib', () => join(folder, id))));
  const launch = (id: string, line: string) => startDsys(...on(id, line), '--listen', '127.0.0.1:0');
  async function serve(id: string, line: string) {
    const member = launch(id, line);
    return { ...member, url: (await member.printed(/serves (\S+)\n/))[1]! };
  }
  const kv = ({ url }: { url: string }, ...args: string[]) => dsys([...args, '--endpoints', url, '--timeout', '120']);
  const termOf = async ({ url }: { url: string }) =>
    Number(/"term":(\d+)/.exec((await dsys(['kv', 'status', '--json', '--endpoints', url])).out)![1]);

  const [recover, serveFirst, addFirst, addSecond, serveOther] = STEPS as [string, string, string, string, string];
  const newLine = (id: string) => serveOther.replace('--id n1', `--id ${id}`);
  const oldLine = (id: string) => newLine(id).replaceAll('shop-2', 'shop');
  const serveOld = (ids: string[]) => Promise.all(ids.map((id) => serve(id, oldLine(id))));
  const dirOf = (id: string) => join(folder, id, 'shop');

  // While n3 is paused, n1 and n2 start from copies that lack bob, and write eve in his place.
  const [n1, n2, n3] = await serveOld(IDS);
  await kv(n3!, 'kv', 'put', 'ada', '1');
  await Promise.all([n1!.stop('SIGKILL'), n2!.stop('SIGKILL')]);
  for (const id of ['n1', 'n2']) cpSync(dirOf(id), `${dirOf(id)}.copy`, { recursive: true, filter: isFile });
  const restarted = await serveOld(['n1', 'n2']);
  await kv(n3!, 'kv', 'put', 'bob', '2');
  const lastTerm = await termOf(n3!);
  void n3!.stop('SIGSTOP');
  await Promise.all(restarted.map((member) => member.stop('SIGKILL')));
  for (const id of ['n1', 'n2']) {
    rmSync(dirOf(id), { recursive: true });
    cpSync(`${dirOf(id)}.copy`, dirOf(id), { recursive: true });
  }
  // In an earlier or equal term, the contradiction could remain silent.
  let copies = await serveOld(['n1', 'n2']);
  while ((await termOf(copies[0]!)) <= lastTerm) {
    await Promise.all(copies.map((member) => member.stop('SIGKILL')));
    copies = await serveOld(['n1', 'n2']);
  }
  await kv(copies[0]!, 'kv', 'put', 'eve', '3');

  expect(await n3!.stop('SIGCONT')).toBe(1);
  const again = launch('n3', oldLine('n3'));
  expect(await again.exited).toBe(3);
  for (const member of [n3!, again]) {
    const { input } = await member.printed(/dsys kv serve.*dsys kv add/);
    expect(input.match(/(?<=recover-from-survivor ).*(?= --into)/g)).toEqual([expect.stringContaining(dirOf('n3'))]);
  }

  await Promise.all(copies.map((member) => member.stop('SIGTERM')));
  expect(await dsys(on('n3', recover))).toMatchObject({ code: 0, out: expect.stringContaining('dsys kv add') });
  const first = await serve('n3', serveFirst);
  for (const add of [addFirst, addSecond]) expect(await kv(first, ...on('n3', add))).toMatchObject({ code: 0 });
  const others = await Promise.all(['n1', 'n2'].map((id) => serve(id, newLine(id))));
  const voters = async () => (await kv(first, 'kv', 'members')).out.match(/voter/g)?.length;
  await expect.poll(voters, { timeout: 120_000 }).toBe(3);

  // The others serve without n3, which then starts with the same flags as they.
  await first.stop('SIGTERM');
  expect(await kv(others[0]!, 'kv', 'put', 'cy', '4')).toMatchObject({ code: 0 });
  for (const member of [...others, await serve('n3', newLine('n3'))]) {
    const { out } = await kv(member, 'kv', 'get', '', '--prefix', '--keys-only');
    expect(out.match(/\w+/g)).toEqual(['ada', 'bob', 'cy']);
  }
});
