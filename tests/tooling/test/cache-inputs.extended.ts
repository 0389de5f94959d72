import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { listFiles } from '../../../scripts/check/workspace.ts';

// Turbo's `inputs` globs ignore .gitignore and follow links, so a glob over a workspace also matches its node_modules.
test('in a built checkout, no cache key depends on an installed or generated file', async () => {
  const names = ['site', 'components', 'build', 'typecheck', 'test', 'test:built'];
  const { status, stdout, stderr } = await program('turbo', ['run', ...names, '--dry=json'], { cwd: ROOT });
  expect(status, stderr).toBe(0);
  const { tasks } = JSON.parse(stdout.slice(stdout.indexOf('{')));
  const sources = new Set(listFiles(ROOT));
  const others = tasks.flatMap(({ taskId, directory, inputs }) =>
    Object.keys(inputs)
      .map((file) => join(directory, file))
      .filter((file) => !sources.has(file))
      .map((file) => `${taskId}: ${file}`),
  );
  expect(tasks.map(({ taskId }) => taskId)).toContain('@dsys/docs#site');
  expect(others.slice(0, 10)).toEqual([]);
});
