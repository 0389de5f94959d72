import { describe, expect, test } from 'vitest';
import { withDependents } from '../../../scripts/check/build.ts';
import * as command from '../../../scripts/check/command.ts';
import { folder, library, repository } from './fixture.ts';

/** Runs the command on a repository of one package, in which a random number is drawn. */
async function check(...args: string[]) {
  const stdout: string[] = [];
  const stderr: string[] = [];
  const io = { log: (line: string) => stdout.push(line), error: (line: string) => stderr.push(line) };
  const status = await command.check(args, {
    root: folder(library('hash', { 'src/one.ts': 'export const one: number = Math.random();\n' })),
    ...io,
  });
  return { status, stdout: stdout.join('\n'), stderr: stderr.join('\n') };
}

test('a package that does not build takes those along that need it', () => {
  const needs = (name: string) => ({ dependencies: { [`@dsys/${name}`]: 'workspace:^' } });
  const { members } = repository({
    ...library('hash'),
    ...library('codec', {}, needs('hash')),
    ...library('hashring', {}, needs('codec')),
    ...library('other'),
  });
  expect(withDependents(['@dsys/hash'], members).sort()).toEqual(['@dsys/codec', '@dsys/hash', '@dsys/hashring']);
  expect(withDependents(['@dsys/other'], members)).toEqual(['@dsys/other']);
});

describe('npm run check', () => {
  test('lists what there is, each with what it holds', async () => {
    const ended = await check('--list');
    expect(ended.status).toBe(0);
    for (const name of ['style', 'conventions', 'snippets', 'api', 'packages', 'sizes', 'docs']) {
      expect(ended.stdout).toMatch(new RegExp(`^ {2}${name} +[A-Z].*\\.$`, 'm'));
    }
  });

  test('refuses a name that is none', async () => {
    const ended = await check('tide');
    expect(ended.status).toBe(2);
    expect(ended.stderr).toContain('There is no check tide; there are conventions,');
  });

  test('gives its findings as JSON, and a status that agrees with them', async () => {
    const ended = await check('conventions', '--json');
    const [conventions] = JSON.parse(ended.stdout) as [
      { check: string; findings: readonly { at: string; what: string; todo: string }[] },
    ];
    expect(conventions.check).toBe('conventions');
    expect(conventions.findings.length).toBeGreaterThan(0);
    expect(ended.status).toBe(1);
    for (const finding of conventions.findings) expect(finding.todo).not.toBe('');
  });
});
