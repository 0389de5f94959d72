/** Common usage mistakes. */
import { readFileSync, symlinkSync } from 'node:fs';
import { HyperLogLog } from '@dsys/hll';
import { POSIX, testWith } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { dsys, file, missing } from './dsys.js';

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

test('warns about NUL-terminated keys from find -print0', async () => {
  const { err } = await dsys('distinct', { stdin: 'a file\0another\0' });
  expect(err).toContain(
    "stdin:1: a NUL within the line was taken as part of it; do NULs end the keys (tr '\\0' '\\n')",
  );
});

test('a list with spaces after its commas gets a hint', async () => {
  expect((await dsys('ring ownership --nodes a, b, c')).err).toContain('Write a list without spaces: a,b,c.');
});

test('warns about a repeated option', async () => {
  const [one, two] = [file('one.txt', 'a\nb\n'), file('two.txt', 'c\n')];
  const { code, out, err } = await dsys(['distinct', '--keys', one, '--keys', two]);
  expect([code, err]).toEqual([0, 'dsys: --keys is given more than once: the last one counts\n']);
  expect(out).toContain('1 different line ');
  expect((await dsys('ring plan --nodes a,b --remove a --remove b --add c')).err).toBe('');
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

test('identifies an archive passed as a sketch', async () => {
  const path = file('sketches.xz', Buffer.from('fd377a585a000004', 'hex'));
  expect((await dsys(['explain', path])).err).toContain('xz -dc');
});

test.each(['raft', 'paxos', 'quorum', 'kv'])(
  'dsys %s add accepts --yes, as remove does',
  { tags: 'extended' },
  async (family) => {
    expect((await dsys([family, 'add', '--help'])).out).toContain('--yes');
  },
);
