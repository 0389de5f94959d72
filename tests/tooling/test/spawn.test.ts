import { delimiter, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { readRepository } from '../../../scripts/check/workspace.ts';
import { invocation, toolEnvironment } from '../../../scripts/spawn.mjs';
import { type Files, folder } from './fixture.ts';

describe('on Windows', () => {
  function start(files: Files, args: readonly string[]) {
    const root = folder(files);
    const PATH = [join(root, 'R & D/.bin'), `"${join(root, 'Program Files')}"`].join(delimiter);
    return { root, call: invocation('tool', args, { env: { PATH } }, 'win32') };
  }
  const ARGS = ['C:\\R & D\\', '--filter=a^...'];
  const NO_SHELL = { env: expect.anything() };

  test.each([
    ['local', 'R & D/.bin', 'R & D/tool'],
    ['global', 'Program Files', 'Program Files/node_modules/tool'],
  ])("a %s package's command runs as a Node.js script", (_, bin, home) => {
    const files = {
      [`${bin}/tool.cmd`]: '',
      [`${home}/package.json`]: { bin: { tool: 'cli' } },
      [`${home}/cli`]: '#!/usr/bin/env node\r\n',
    };
    const { root, call } = start(files, ARGS);
    expect(call).toEqual([process.execPath, [join(root, home, 'cli'), ...ARGS], NO_SHELL]);
  });

  test('an executable runs directly, and a shell script of the same name is ignored', () => {
    const { root, call } = start({ 'R & D/.bin/tool': '', 'Program Files/tool.exe': '' }, ARGS);
    expect(call).toEqual([join(root, 'Program Files/tool.exe'), ARGS, NO_SHELL]);
  });

  test('another .cmd file gets quoted arguments', () => {
    const { root, call } = start({ 'Program Files/tool.cmd': '' }, ARGS);
    const line = `"${join(root, 'Program Files/tool.cmd')}" "C:\\R & D\\\\" "--filter=a^..."`;
    expect(call[1]).toEqual(['/d', '/s', '/c', `"${line}"`]);
    expect(call[2].windowsVerbatimArguments).toBe(true);
  });

  test.each(['%TEMP%', 'a"b', 'a\nb'])('%j is refused if cmd.exe would have to pass it', (argument) => {
    expect(() => start({ 'Program Files/tool.cmd': '' }, [argument])).toThrow('cmd.exe would change');
  });

  test("the tools get one search path, which includes the user's", () => {
    vi.stubEnv('Path', process.env['PATH']);
    onTestFinished(() => void vi.unstubAllEnvs());
    const paths = Object.entries(toolEnvironment(ROOT)).filter(([name]) => name.toUpperCase() === 'PATH');
    expect(paths).toEqual([['PATH', expect.stringContaining(process.env['PATH']!)]]);
  });
});

test('no script starts a process without spawn.mjs', { tags: 'extended' }, () => {
  const repository = readRepository(ROOT);
  const scripts = repository.files.filter((file) => /^scripts\/.*\.(ts|mjs)$/.test(file));
  const direct = scripts.filter((file) => repository.source(file).text.includes("from 'node:child_process'"));
  expect(direct).toEqual(['scripts/spawn.mjs']);
});
