import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { output, program, ROOT } from '../../../scripts/check/program.js';

const REFERENCE = join(ROOT, '.reference');
const TIMEOUT_MS = 600_000;

const changes = (): Promise<string> => output(ROOT, 'git', 'status', '--porcelain');
const page = (path: string): string => readFileSync(join(REFERENCE, path), 'utf8');

test('`npx typedoc` documents the packages without a warning, in an ignored folder', {
  timeout: TIMEOUT_MS,
}, async () => {
  // TypeDoc empties its output folder, which is the tracked `docs/` by default.
  expect(JSON.parse(readFileSync(join(ROOT, 'typedoc.json'), 'utf8')).out).toBe('.reference');
  rmSync(REFERENCE, { recursive: true, force: true });
  const before = await changes();

  const ended = await program('npx', ['--no', 'typedoc'], { cwd: ROOT, timeoutMs: TIMEOUT_MS });

  expect(ended.status, ended.output).toBe(0);
  expect(page('classes/_dsys_hashring.Ring.html')).toContain('owners');
  expect(page('functions/_dsys_raft.service.replicate.html')).toContain('Example');
  expect(await changes()).toBe(before);
});
