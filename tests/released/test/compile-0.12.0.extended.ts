import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { unpackPrograms } from './archive.ts';

test('all TypeScript programs of the latest release compile', async () => {
  unpackPrograms();
  const project = join(import.meta.dirname, 'tsconfig.programs.json');
  const { status, output } = await program('tsc', ['-p', project, '--singleThreaded'], { cwd: ROOT });
  expect(status, output).toBe(0);
});
