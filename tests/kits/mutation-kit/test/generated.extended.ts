import { join } from 'node:path';
import { expect, test } from 'vitest';
import { generateCommand } from '../src/generated/command.ts';

async function runOn(name: string, ...flags: string[]): Promise<{ code: number; lines: string[] }> {
  const lines: string[] = [];
  const print = (line: string) => lines.push(line.replace(/ +(!?) +src\S+ +/, ' $1 '));
  const code = await generateCommand(['--generate', name, ...flags], join(import.meta.dirname, 'fixture'), print);
  return { code, lines: lines.filter((line) => !line.endsWith('processor time')) };
}

const run = (...flags: string[]) => runOn('votes', ...flags);

test('detected, endless, surviving, uncovered and equivalent mutants are distinguished, also from the cache', async () => {
  const expected = {
    code: 1,
    lines: [
      'stale entry in the list of equivalent mutants: gone: a < b → <=',
      'uncovered ! majority: Math.floor(voters / 2) + 1 → half, rounded up',
      'survived ! isNewer: term > current → >=',
      'uncovered  whenReady: if (!isReady) → no return',
      'votes, critical: 5 mutants, 3 killed, 0 equivalent, 1 survived, 1 uncovered, 0 capped; 60.0 % of non-equivalent killed',
      'votes, others: 6 mutants, 4 killed, 1 equivalent, 0 survived, 1 uncovered, 0 capped; 80.0 % of non-equivalent killed',
    ],
  };
  expect(await run('--survivors', '--fresh', '--cap', '1000')).toEqual(expected);
  expect(await run('--survivors', '--cap', '1000')).toEqual(expected);
});

test('an undetected mutant that is not critical does not fail the command', async () => {
  expect((await run('--id', 'whenReady')).code).toBe(0);
});

test('a suite has its own critical names and test files', async () => {
  const lines: string[] = [];
  const args = ['--generate', 'votes/ready', '--id', 'isNewer', '--fresh'];
  await generateCommand(args, join(import.meta.dirname, 'fixture'), (line) => lines.push(line));
  expect(lines[0]).toMatch(/^votes\/ready, critical: (\d) mutants, 0 killed, 0 equivalent, 0 survived, \1 uncovered/);
  lines.length = 0;
  await generateCommand(
    ['--generate', 'votes/ready', '--list', '--critical'],
    join(import.meta.dirname, 'fixture'),
    (line) => lines.push(line),
  );
  expect(lines.join('\n')).toContain('countDown: left === 0');
});

test('a sample depends only on its seed', async () => {
  const sample = (seed: string) => run('--list', '--sample', '2', '--seed', seed);
  expect(await sample('1')).toEqual(await sample('1'));
  expect(await sample('1')).not.toEqual(await sample('2'));
});

test('calls and awaits are dropped, except for diagnostics, super() and awaits whose value is used', async () => {
  const { lines } = await runOn('journal', '--list');
  expect(lines.map((line) => line.trim())).toEqual([
    'write: log.append(entry) → no call',
    'write: await log.sync() → no await',
    'write: log.sync() → no call',
    'readLocked: await disk.read() → no await',
    'readLocked: disk.unlock() → no call',
    'trySync: await disk.sync() → no await',
    'trySync: disk.sync() → no call',
    'notifyQuorum: notify() → no call',
  ]);
});

test('a dropped await is detected by a wrong order or an unhandled rejection, and survivors are not critical', async () => {
  expect(await runOn('journal', '--survivors', '--fresh', '--cap', '1000')).toEqual({
    code: 0,
    lines: [
      'survived  write: log.append(entry) → no call',
      'survived  trySync: disk.sync() → no call',
      'uncovered  notifyQuorum: notify() → no call',
      'journal, others: 8 mutants, 5 killed, 0 equivalent, 2 survived, 1 uncovered, 0 capped; 62.5 % of non-equivalent killed',
    ],
  });
  expect(await runOn('journal', '--gate', '20')).toEqual({ code: 0, lines: [] });
});

test('a sample is drawn from the mutants that pass the filters', async () => {
  const sample = async (...flags: string[]) => (await runOn('journal', '--list', '--sample', '2', ...flags)).lines;
  const twice = (text: string) => [expect.stringContaining(text), expect.stringContaining(text)];
  expect(await sample('--operators', 'await,exit')).toEqual(twice('no await'));
  expect(await sample('--id', 'readLocked')).toEqual(twice('readLocked'));
  expect(await sample('--id', 'append', '--id', 'unlock')).toEqual(twice('no call'));
});

test('an unknown operator is rejected with the list of operators', async () => {
  await expect(run('--operators', 'call,wait')).rejects.toThrow(/unknown operator "wait"; choose from condition, /);
});
