/** `dsys raft` on nodes that run, and on the disks of those that don't. */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { dsys, type Given } from './dsys.ts';
import { Nodes, until } from './raft-nodes.ts';

const nodes = new Nodes();
afterAll(() => nodes.close());

/** Runs `dsys raft` against all running nodes. */
const raft = (call: string, given: Given = {}) =>
  dsys(['raft', ...call.split(' ')], { env: { DSYS_RAFT_URL: nodes.urls }, ...given });
/** Simulates a user at a terminal. */
const typing = (answer: string): Given => ({
  stdin: `${answer}\n`,
  isTTY: true,
  env: { DSYS_RAFT_URL: nodes.urls, NO_COLOR: '1' },
});
const traces = (folder: string) =>
  readdirSync(folder, { recursive: true }).map((name) => [name, statSync(join(folder, String(name))).mtimeMs]);

describe('one cluster, from one node to three and on', () => {
  beforeAll(async () => {
    await nodes.start('bootstrap', 'n1');
    await nodes.say('one');
    for (const id of ['n2', 'n3']) await nodes.start('join', id);
  });

  test('add: a joining node catches up, then votes', async () => {
    const { code, out, err } = await raft('add n2=n2:7000 n3=n3:7000');
    expect([code, err]).toEqual([0, '']);
    expect(out).toContain('now       n1\n');
    expect(out).toContain('voters    n1 at n1:7000; n2 at n2:7000; n3 at n3:7000');
    expect(out).toContain('may fail  1 node of 3');
    expect(out).toMatch(/done, and committed as entry \d+\n$/);
  });

  test('add: warns about a loopback address, and does not advertise a wildcard address', async () => {
    const { out, err } = await raft('add n9=0.0.0.0:7000 --learner --json');
    expect(err).toMatch(
      /^dsys: warning: Only the local machine can reach n9 \(127\.0\.0\.1:7000\), .*dsys raft add n9=HOST:PORT\n$/,
    );
    expect(JSON.parse(out)).toMatchObject({
      outcome: 'changed',
      members: { learners: [{ address: '127.0.0.1:7000' }] },
    });
    expect((await raft('remove n9 --yes')).code).toBe(0);
  });

  test('status: shows the leader, progress and health', async () => {
    await until(async () => (await raft('status')).out.match(/ready/g)?.length === 3);
    const { out } = await raft('status');
    expect(out).toMatch(/^cluster words: leader n1, 3 voters\n/);
    expect(out).toMatch(/n1 +leader +\d+ +\d+ +\d+ +\d+ +1 +ready\n/);
    const [all, gone] = [nodes.urls, 'http://127.0.0.1:1'];
    const partly = await dsys(['raft', 'status', '--url', `${all},${gone}`]);
    expect(partly).toMatchObject({ code: 1, out: expect.stringMatching(/:1 .* connection refused\n$/) });
    const lines = (await raft('status --json')).out.trimEnd().split('\n');
    expect(lines.map((line) => (JSON.parse(line) as { id: string }).id)).toEqual(['n1', 'n2', 'n3']);
  });

  test('members: shows roles and reachability', async () => {
    await nodes.untilCaughtUp('n3');
    const { code, out } = await raft('members');
    expect(code).toBe(0);
    expect(out).toMatch(/n1 +votes +n1:7000 +1 +leader +yes\n/);
    expect(out).toMatch(/n3 +votes +n3:7000 +1 +0 +yes\n/);
    expect(JSON.parse((await raft('members --json')).out)).toMatchObject({
      kind: 'dsys-raft-members',
      leader: 'n1',
      voters: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
      learners: [],
    });
  });

  test('transfer: moves leadership to the given node', async () => {
    expect(await raft('transfer n2')).toEqual({ code: 0, out: 'transferred leadership from n1 to n2\n', err: '' });
    expect((await raft('transfer n2')).out).toBe('n2 is already the leader\n');
    const refused = await raft('transfer n9');
    expect([refused.code, refused.err]).toEqual([1, expect.stringContaining('refused: ')]);
    const one = await dsys(['raft', 'transfer', 'n1', '--url', nodes.running.get('n3')!.url]);
    expect(one).toMatchObject({
      code: 3,
      err: expect.stringContaining('the leader is n2, which is not among the URLs'),
    });
  });

  test('replace and remove require confirmation', async () => {
    const unasked = await raft('remove n1');
    expect([unasked.code, unasked.err]).toEqual([2, expect.stringContaining('Add --yes')]);
    const no = await raft('replace n1 n4=n4:7000', typing('no'));
    expect([no.code, no.err]).toEqual([1, 'Replace n1 by n4=n4:7000? [y/N] dsys: nothing was done\n']);
    expect(JSON.parse((await raft('members --json')).out)).toMatchObject({
      voters: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
      learners: [],
    });
  });

  test('replace: replaces a node, or a lost disk with the next incarnation', async () => {
    await nodes.start('join', 'n4');
    const replaced = await raft('replace n1 n4=n4:7000', typing('yes'));
    expect([replaced.code, replaced.err]).toEqual([0, 'Replace n1 by n4=n4:7000? [y/N] ']);
    expect(replaced.out).toContain('voters    n2 at n2:7000; n3 at n3:7000; n4 at n4:7000');
    await nodes.stop('n1');
    await nodes.stop('n3');
    await nodes.start('join', 'n3', { folder: join(nodes.folder, 'n3-anew'), incarnation: 2 });
    const again = await raft('replace n3 n3=n3:7000 --yes');
    expect([again.code, again.err]).toEqual([0, '']);
    expect(again.out).toContain('n3 at n3:7000, disk 2');
    await nodes.say('two');
    await until(() => nodes.lists.get('n3')!.length === 2);
  });

  test('backup: writes a verified file, and never overwrites one', async () => {
    const file = join(nodes.folder, 'first.backup');
    const { code, out, err } = await raft(`backup ${file}`);
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(/: everything up to entry \d+, 13 B, by n[34]\n$/);
    const before = readFileSync(file);
    expect(await raft(`backup ${file}`)).toMatchObject({ code: 3, err: expect.stringContaining('already exists') });
    expect(readFileSync(file)).toEqual(before);
    expect(await raft('backup not-there/a')).toMatchObject({
      code: 3,
      err: expect.stringContaining("can't be written"),
    });
  });

  test('remove: the remaining nodes stay available', async () => {
    const removed = await raft('remove n4 --yes --json');
    expect(JSON.parse(removed.out)).toMatchObject({
      kind: 'dsys-raft-change',
      outcome: 'changed',
      members: { voters: [{ id: 'n2' }, { id: 'n3' }] },
    });
    const unknown = await raft('remove n22 --yes');
    expect([unknown.code, unknown.err]).toEqual([2, expect.stringContaining('n22 is not a member')]);
    await nodes.untilCaughtUp('n4');
    await nodes.stop('n4');
    await nodes.say('three');
  });

  test('inspect: rejects a folder in use, and reads a stopped node without modifying it', async () => {
    const used = await raft(`inspect ${nodes.diskOf('n2')}`);
    expect([used.code, used.err]).toEqual([3, expect.stringContaining('a node is running on it')]);
    const folder = nodes.diskOf('n4');
    const before = traces(folder);
    const { code, out, err } = await raft(`inspect ${folder}`);
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(/: node n4 of cluster words, started 1 time\n/);
    expect(out).toMatch(/log +entries \d+\.\.\d+, the last of term \d+\n/);
    expect(traces(folder)).toEqual(before);
    expect(JSON.parse((await raft(`inspect ${folder} --json`)).out)).toMatchObject({
      kind: 'dsys-raft-disk',
      identity: { cluster: 'words', id: 'n4', incarnation: 1 },
      damage: null,
    });
  });

  test('restore: creates a single-node cluster that others can join', { tags: 'extended' }, async () => {
    const [file, folder] = [join(nodes.folder, 'first.backup'), join(nodes.folder, 'restored')];
    const call = `restore ${file} ${folder} --id r1 --address r1:7000 --cluster`;
    expect(await raft(`${call} words`)).toMatchObject({ code: 2, err: expect.stringContaining('words') });
    const { code, out, err } = await raft(`${call} again`);
    expect([code, err]).toEqual([0, '']);
    expect(out).toContain('restored: node r1 of the new cluster again');
    await nodes.start('restart', 'r1', { folder, cluster: 'again' });
    await until(() => nodes.lists.get('r1')!.length > 0);
    expect(nodes.lists.get('r1')).toEqual(['one', 'two']);
    await nodes.stop('r1');
    expect(await raft(`${call} again`)).toMatchObject({ code: 3, err: expect.stringContaining('is not empty') });
    writeFileSync(join(nodes.folder, 'cut.backup'), readFileSync(file).subarray(0, -1));
    const cut = await raft(
      `restore ${join(nodes.folder, 'cut.backup')} ${join(nodes.folder, 'none')} --id r1 --address r1:7000 --cluster again`,
    );
    expect(cut).toMatchObject({ code: 3, err: expect.stringContaining('its end is missing') });
    expect(readdirSync(nodes.folder)).not.toContain('none');
    expect(readdirSync(nodes.folder).filter((name) => name.startsWith('.'))).toEqual([]);
  });

  test('recover-from-survivor: shows what may be lost, prompts, and does not modify the survivor', {
    tags: 'extended',
  }, async () => {
    await nodes.stop('n2');
    await nodes.stop('n3');
    const survivor = nodes.diskOf('n2');
    const before = traces(survivor);
    const into = join(nodes.folder, 'second');
    const call = `recover-from-survivor ${survivor} --into ${into} --cluster second`;
    const unasked = await raft(call);
    expect([unasked.code, unasked.err]).toEqual([2, expect.stringContaining('Add --yes')]);
    expect(unasked.out).toMatch(/lost +all entries that the others committed after entry \d+/);
    expect(readdirSync(nodes.folder)).not.toContain('second');
    const done = await raft(call, typing('y'));
    expect(done.code).toBe(0);
    expect(done.out).toMatch(/voters +n2, n3 → n2 alone/);
    expect(traces(survivor)).toEqual(before);
    await nodes.start('restart', 'n2', { folder: into, cluster: 'second' });
    await until(() => nodes.lists.get('n2')!.length === 3);
    expect(nodes.lists.get('n2')).toEqual(['one', 'two', 'three']);
    await nodes.say('four');
  });
});

describe('errors', () => {
  test.each([
    ['status', 2, 'no node URL was given'],
    ['status --url here', 2, 'here is not a URL'],
    ['status --url 127.0.0.1:32111', 2, 'with its scheme: http://127.0.0.1:32111\n'],
    ['status --url localhost:32111 --ca ca.crt', 2, 'with its scheme: https://localhost:32111\n'],
    ['status --url tcp://127.0.0.1:32111', 2, 'with its scheme: http://localhost:9101\n'],
    ['status --url http://127.0.0.1:1 --cert me.crt', 2, '--cert requires --key'],
    ['status --url http://127.0.0.1:1 --cert package.json --key package.json', 3, 'the certificates can'],
    ['members --url http://127.0.0.1:1', 3, 'no node can be reached'],
    ['add n4 --url http://127.0.0.1:1', 3, 'no node can be reached'],
    ['recover-from-survivor here --into here/new --cluster b --yes', 2, 'which is only read'],
    ['inspect not-there', 3, 'not-there: the folder does not exist'],
    ['restore not-there new --cluster b --id a --address a:1', 3, 'not-there'],
  ])('%s', async (call, code, says) => {
    expect(await dsys(`raft ${call}`)).toMatchObject({ code, err: expect.stringContaining(says) });
  });

  test('a corrupted disk exits with 1, and needs --accept-damage as a survivor', { tags: 'extended' }, async () => {
    const own = new Nodes();
    try {
      await own.start('bootstrap', 'n1');
      await own.say('first', 'spoilt', 'last');
      await own.stop('n1');
      const path = join(own.diskOf('n1'), `${'1'.padStart(16, '0')}.wal`);
      const content = readFileSync(path);
      content[content.indexOf('spoilt')]! ^= 1;
      writeFileSync(path, content);
      const inspected = await raft(`inspect ${own.diskOf('n1')}`);
      expect([inspected.code, inspected.out]).toEqual([1, expect.stringContaining('damaged: ')]);
      const call = `recover-from-survivor ${own.diskOf('n1')} --into ${join(own.folder, 'new')} --cluster b --yes`;
      expect(await raft(call)).toMatchObject({ code: 3, err: expect.stringContaining('--accept-damage') });
      expect((await raft(`${call} --accept-damage`)).code).toBe(0);
    } finally {
      await own.close();
    }
  });

  test('rejects a log that Raft did not write', { tags: 'extended' }, async () => {
    const folder = join(nodes.folder, 'other');
    mkdirSync(folder);
    const { openLog } = await import('@dsys/wal/file');
    const log = await openLog(folder);
    await log.append([Buffer.from('a record of something else')]);
    await log.close();
    expect(await raft(`inspect ${folder}`)).toMatchObject({
      code: 3,
      err: expect.stringContaining('not that of a Raft'),
    });
  });
});

test.each([
  'status',
  'members',
  'add',
  'remove',
  'replace',
  'transfer',
  'activate',
  'repair',
  'reset-clock',
  'pause-alarm',
  'resume-alarm',
  'backup',
  'restore',
  'inspect',
  'recover-from-survivor',
])('raft %s --help has examples and --json, and every example runs as far as its nodes and files', async (name) => {
  const { code, out } = await dsys(['raft', name, '--help']);
  expect(code).toBe(0);
  expect(out).toContain('--json');
  const [, examples = ''] = out.split('\nExamples:\n');
  const calls = examples.split('\n').filter((line) => /^ {2}[^#]/.test(line));
  expect(calls.length).toBeGreaterThan(0);
  for (const call of calls) {
    const words = call
      .trim()
      .replace(/localhost:\d+|10\.0\.0\.1:9101/g, '127.0.0.1:1')
      .split(' ');
    expect(words[0]).toBe('dsys');
    expect([1, 3], call).toContain((await dsys(words.slice(1))).code);
  }
});
