/** Follows the quick start of `@dsys/chaos` from its tarball, as a user without root. */
import { spawnSync } from 'node:child_process';
import { chmodSync, chownSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { beforeAll, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { published, readMembers } from '../../../scripts/check/workspace.ts';
import { pack } from '../../../scripts/pack.ts';
import { install } from './consumer.ts';

/** Set `DSYS_RUNS=20` to measure the detection rate. */
const RUNS = Number(process.env['DSYS_RUNS'] ?? 1);
const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;
const readme = readFileSync(join(ROOT, 'packages/chaos/README.md'), 'utf8');
const catalog = readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8');
const [suite, service] = [...readme.matchAll(/^```js.*\n([\s\S]*?)^```/gm)].map(([, text]) => text!);
const versionOf = (name: string): string => new RegExp(`^  ${name}: (.+)$`, 'm').exec(catalog)![1]!;

describeWith([REDIS], 'the quick start of @dsys/chaos', () => {
  let cwd: string;
  beforeAll(async () => {
    const folder = newFolder('dsys-quick-start-');
    chmodSync(folder, 0o755);
    const tarballs = new Map<string, string>();
    for (const member of published(readMembers(ROOT)))
      if (/\/(?:chaos|check|codec|hash)$/.test(member.folder))
        tarballs.set(member.manifest.name, await pack(member, join(folder, 'tarballs')));
    const user = { ours: ['@dsys/chaos'], others: { vitest: versionOf('vitest'), iovalkey: versionOf('iovalkey') } };
    cwd = (await install(join(folder, 'projects'), { user }, tarballs)).user.folder;
    writeFileSync(join(cwd, 'lock.test.mjs'), suite!);
    writeFileSync(join(cwd, 'service.mjs'), service!);
    if (isRoot) for (const path of [cwd, join(cwd, 'node_modules')]) chownSync(path, NOBODY, NOBODY);
  });

  /** Returns the number of runs that pass, and the number that find the loss. */
  function repeat(env: Record<string, string>): { passed: number; found: number } {
    const counts = { passed: 0, found: 0 };
    for (let i = 0; i < RUNS; i++) {
      const { status, output, error } = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
        cwd,
        env: { PATH: process.env['PATH'], HOME: cwd, ...env },
        ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}),
      });
      if (status === 0) counts.passed++;
      else if (String(output).includes('illegal: found lost-write')) counts.found++;
      else throw error ?? new Error(String(output));
    }
    console.log(`${counts.passed} runs passed and ${counts.found} found the loss, load average ${loadavg()[0]}`);
    return counts;
  }

  test('has at most 40 lines, and misses the loss in at most one of 20 runs', { timeout: RUNS * 300_000 }, () => {
    expect(suite!.split('\n').length).toBeLessThanOrEqual(40);
    expect(repeat({}).passed).toBeLessThanOrEqual(Math.ceil(RUNS / 20));
  });

  test('passes every run with a fencing token', { timeout: RUNS * 300_000 }, () => {
    expect(repeat({ FENCED: '1' }).passed).toBe(RUNS);
  });
});
