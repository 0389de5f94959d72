import * as childProcess from 'node:child_process';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Bundles } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { probePort } from '../src/driver/ports.ts';
import { processTable, processTrees } from '../src/driver/process-tree.ts';
import { FORKING, isLinux, pidsIn, stateOf, until } from './nodes.ts';

const bundles = new Bundles(import.meta.dirname, ['node-process.ts']);
const cwd = bundles.folder;
const vitest = join(dirname(createRequire(import.meta.url).resolve('vitest/package.json')), 'vitest.mjs');
fs.renameSync(bundles.path('node-process.ts'), join(cwd, 'endless.mjs'));
fs.writeFileSync(join(cwd, 'endless.test.mjs'), "test('endless', () => import('./endless.mjs'), 600_000);");

test.runIf(isLinux).each([
  ['a script', ['endless.mjs'], 1],
  ["a script's process group", ['endless.mjs'], -1],
  ['the main process of node --test', ['--test', 'endless.mjs'], 1],
  ['the main process of Vitest', [vitest, 'run', '--globals'], 1],
])('only the seed and the logs remain after SIGKILL to %s (needs Linux)', async (name, args, sign) => {
  const started = join(cwd, `${name}.json`);
  const temporary = fs.mkdtempSync(join(cwd, 'tmp-'));
  const env = { PATH: process.env['PATH'], SCRIPT: FORKING, STARTED: started, TMPDIR: temporary };
  const runner = childProcess.spawn(process.execPath, args, { cwd, env, detached: true, stdio: 'ignore' });
  onTestFinished(() => void runner.kill('SIGKILL'));
  await until('the cluster', () => fs.statSync(started).size > 0);
  const { log, port, dir } = JSON.parse(fs.readFileSync(started, 'utf8'));
  expect(pidsIn(log).map(stateOf)).not.toContain('gone');
  // The runner's tree includes the watchdog, and the log includes the daemons.
  const pids = [
    ...pidsIn(log),
    ...processTrees(processTable({ fs, childProcess }), [{ pid: runner.pid!, marker: started, known: [] }])[0]!,
  ];

  const killedAt = performance.now();
  process.kill(sign * runner.pid!, 'SIGKILL');
  await until('the processes to end', () => pids.every((pid) => stateOf(pid) === 'gone'));
  await until('the port to close', () =>
    probePort(port).then(
      () => false,
      () => true,
    ),
  );
  expect(fs.existsSync(dir)).toBe(false);
  const [report] = fs.readdirSync(temporary).filter((file) => file.startsWith('dsys-run-'));
  expect(fs.readFileSync(join(temporary, report!), 'utf8')).toMatch(/seed \d+.*pid \d+/s);
  console.log(`${new Set(pids).size} processes ended within ${Math.ceil(performance.now() - killedAt)} ms`);
});
