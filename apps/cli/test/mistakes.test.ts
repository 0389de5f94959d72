/** Common usage mistakes. */
import { readFileSync, symlinkSync } from 'node:fs';
import { HyperLogLog } from '@dsys/hll';
import { POSIX, testWith } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { dsys, file, missing } from './dsys.ts';

testWith([POSIX], 'output never overwrites an input file of keys, histories or runs', async () => {
  const event = (type: string): string =>
    `${JSON.stringify({ process: 1, type, f: 'put', value: 1, at: 0, node: 'a' })}\n`;
  const text = event('invoke') + event('ok');
  const path = file('precious.txt', text);
  const link = missing('').replace(/not-there.*$/, 'link-to-precious');
  symlinkSync(path, link);
  for (const call of [
    ['distinct', '--keys', path, '--out', path],
    ['top', '--keys', path, '--out', link],
    ['bloom', 'build', '--expected', '9', '--keys', link, '--out', path],
    ['check', path, '--html', path],
    ['trace', path, '--html', path],
  ]) {
    expect(await dsys(call)).toMatchObject({ code: 2, out: '', err: expect.stringContaining('would be replaced') });
    expect(readFileSync(path, 'utf8')).toBe(text);
  }
});

test('a sketch can be merged with lines and written back', async () => {
  const path = file('all.hll', HyperLogLog.create().toBytes());
  expect((await dsys(['distinct', path, '--out', path], { stdin: 'a\nb\n' })).code).toBe(0);
  expect(HyperLogLog.fromBytes(readFileSync(path)).estimate()).toBe(2);
});

test('a history that is missing does not keep the others from being checked', async () => {
  const html = file('nothing.html', 'before');
  expect((await dsys(['check', missing('x'), '--html', html])).code).toBe(3);
  expect(readFileSync(html, 'utf8')).toBe('before');
  const events = ['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 1, type, f: 'put', value: 1 })}\n`);
  const { code, out, err } = await dsys(['check', missing('x'), file('good.ndjson', events.join(''))]);
  expect(code).toBe(3);
  expect(out).toContain('good.ndjson: linearizable');
  expect(err).toContain('there is no file');
});

test('NUL-terminated keys from find -print0 are refused with a command that converts them', async () => {
  const { code, err } = await dsys('distinct', { stdin: 'a file\0another\0' });
  expect([code, err]).toEqual([3, expect.stringContaining("tr '\\0' '\\n'")]);
});

test('a list with spaces after its commas gets a hint', async () => {
  expect((await dsys('ring ownership --nodes a, b, c')).err).toContain('Write a list without spaces: a,b,c.');
});

test.each([
  ['distinct --keys a.txt --keys b.txt', '--keys'],
  ['distinct --precision 10 --precision 12', '--precision'],
  ['top -n 1 --number 2', '--number'],
  ['bloom build --out a --rate 0.1 --rate 0.2', '--rate'],
  ['ring ownership --nodes a --strategy jump --strategy ring', '--strategy'],
  ['ring plan --before a --nodes b --add c', '--nodes'],
])('%s is a usage error, because the option takes one value', async (call, option) => {
  const { code, out, err } = await dsys(call);
  expect([code, out, err]).toEqual([2, '', expect.stringContaining(`${option} is given more than once`)]);
});

test.each([
  ['--add d --add e', '--add d,e'],
  ['--remove a --remove b', '--remove a,b'],
  ['--reweight a=2 --reweight b=3', '--reweight a=2,b=3'],
])('ring plan %s is the same as %s', async (repeated, listed) => {
  const plan = (change: string) => dsys(`ring plan --nodes a,b,c --points 8 ${change}`);
  expect(await plan(repeated)).toEqual({ code: 0, out: (await plan(listed)).out, err: '' });
});

test.each(['--add d --add d', '--reweight a=2 --reweight a=3'])('ring plan %s is a usage error', async (change) => {
  expect((await dsys(`ring plan --nodes a,b,c ${change}`)).code).toBe(2);
});

test('spaces around a weight are not part of the id', async () => {
  expect((await dsys('ring ownership --json --nodes a,b=2')).out).toBe(
    (await dsys(['ring', 'ownership', '--json', '--nodes', 'a, b = 2'])).out,
  );
});

test('an invalid event in a JSON array is named by its line', async () => {
  const { err } = await dsys('check -', { stdin: '[{"process":1,"type":"invoke","f":"get"},\n{}]' });
  expect(err).toContain('line 2: "process" must be');
});

test('a ~ that no shell has replaced is explained', async () => {
  expect((await dsys('distinct --keys ~/keys.txt')).err).toMatch(/there is no file ~\/keys\.txt\n {6}A shell replaces/);
});

test('detects a sketch that was saved as text', async () => {
  const bytes = Buffer.from(HyperLogLog.create().toBytes());
  const utf16 = Buffer.from(`\ufeff${bytes.toString('latin1')}`, 'utf16le');
  for (const spoilt of [utf16, Buffer.from(bytes.toString('utf8'))])
    expect((await dsys(['explain', file('spoilt.hll', spoilt)])).err).toContain(
      'a program has saved its bytes as text',
    );
});

test.each([
  ['distinct', 'a\nb\n', 'dsys distinct --keys'],
  ['distinct', 'a\nb\n', 'dsys explain'],
  ['distinct --keys', '\x1f\x8b\x08\0', 'gzip -t'],
])('%s with the content %j suggests %s with a quoted file name', async (call, content, suggestion) => {
  const path = file('cost $& (1).txt', Buffer.from(content, 'latin1'));
  expect((await dsys([...call.split(' '), path])).err).toContain(`${suggestion} '${path}'`);
});

test.each(['raft', 'paxos', 'quorum', 'kv'])(
  'dsys %s add accepts --yes, as remove does',
  { tags: 'extended' },
  async (family) => {
    expect((await dsys([family, 'add', '--help'])).out).toContain('--yes');
  },
);
