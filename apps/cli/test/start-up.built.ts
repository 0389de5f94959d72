/** The packages that the built command loads, which decide its start-up time. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const cli = fileURLToPath(new URL('../dist/cli.js', import.meta.url));

const PRINT_LOADS = `
import { registerHooks } from 'node:module';
registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) });`;

/** Runs a command on some lines, and returns the sorted names of the packages that it loaded. */
function packagesOf(command: string, input: string): string[] {
  const hook = `data:text/javascript,${encodeURIComponent(PRINT_LOADS)}`;
  const args = ['--import', hook, cli, command, '--keys', '-'];
  const { status, stderr } = spawnSync(process.execPath, args, { input, encoding: 'utf8' });
  expect(status, stderr).toBe(0);

  const names = stderr.matchAll(/^file:.*\/(?:node_modules|packages)\/((?:@[^/]+\/)?[^/]+)\//gm);
  return [...new Set(Array.from(names, ([, name]) => name!))].sort();
}

test('distinct loads only the argument parser and its sketch', () => {
  expect(packagesOf('distinct', 'a\n')).toEqual(['codec', 'commander', 'hash', 'hll']);
});

test('a table of ASCII does not load string-width', () => {
  expect(packagesOf('top', 'a\n')).not.toContain('string-width');
});

test('a table with a wide character loads string-width', () => {
  expect(packagesOf('top', 'a\n東京\n')).toContain('string-width');
});
