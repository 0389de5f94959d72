import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { unpackPrograms } from './archive.ts';

const CONFIGURATION = {
  extends: join(import.meta.dirname, '../tsconfig.json'),
  compilerOptions: { lib: ['esnext', 'dom', 'dom.iterable'], moduleDetection: 'force' },
  include: ['**/*'],
  exclude: ['examples/vitest.config.ts'],
};

test('all TypeScript programs of the latest release compile', async () => {
  const project = join(unpackPrograms(), 'tsconfig.programs.json');
  writeFileSync(project, JSON.stringify(CONFIGURATION));
  const { status, output } = await program('tsc', ['-p', project, '--singleThreaded'], { cwd: ROOT });
  expect(status, output).toBe(0);
});
