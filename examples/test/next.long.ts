/** Runs the recipe of the hot-reload guide in Next.js, which is too large for the workspace and so is installed here. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startTestEtcd } from '@dsys/kv/etcd-server';
import { describeWith, newFolder, POSIX } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { installKv, writeGuideFiles } from './guide-project.ts';

const PACKAGES = ['next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1'];
/** Without `agentUpgrade: false`, Next.js looks up security advisories on the internet. */
const CONFIG = 'export default { experimental: { cpus: 1, agentUpgrade: false } };';
const project = realpathSync(newFolder('next-'));
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 300_000, interval: 250 });

/** Runs a command of Next.js against a new store. */
async function next(command: string, isStoreDown = false) {
  const etcd = await startTestEtcd();
  if (isStoreDown) await etcd.close();
  const port = await freePort();
  const flags = command === 'build' ? [] : ['-H', '127.0.0.1', '-p', `${port}`];
  const env = { PATH: process.env['PATH'], HOME: project, NEXT_TELEMETRY_DISABLED: '1', DSYS_KV_ENDPOINTS: etcd.url };
  const child = spawn(process.execPath, ['node_modules/next/dist/bin/next', command, ...flags], { cwd: project, env });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const exited = once(child, 'close');
  onTestFinished(async () => {
    child.kill();
    await exited;
    await etcd.close();
  });
  const visit = async () => (await fetch(`http://127.0.0.1:${port}/visits`, { method: 'POST' })).json();
  return { etcd, exited, visit, output: () => output };
}

describeWith([POSIX], 'Next.js', () => {
  beforeAll(async () => {
    writeFileSync(join(project, 'package.json'), '{ "private": true }');
    writeFileSync(join(project, 'next.config.mjs'), CONFIG);
    execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--prefer-offline', ...PACKAGES], {
      cwd: project,
    });
    writeGuideFiles(project, 'hot-reload');
    await installKv(project);
  });

  test('the build does not call the store, and the server runs the job without a request or exits', async () => {
    const build = await next('build');
    expect(await build.exited, build.output()).toEqual([0, null]);
    const metrics = await (await fetch(`${build.etcd.url}/metrics`)).text();
    expect(metrics).not.toMatch(/^grpc_server_started_total\S* [1-9]/m);
    const server = await next('start');
    await eventually(server.output).toMatch(/runs tick.*runs tick/s);
    expect([await server.visit(), await server.visit()]).toEqual([1, 2]);
    expect(await (await next('start', true)).exited).toEqual([1, null]);
  });

  test('the development server runs each tick once, also after a route is edited', async () => {
    const dev = await next('dev');
    await eventually(dev.output).toContain('runs tick');
    expect(await dev.visit()).toBe(1);
    const route = join(project, 'app/visits/route.js');
    writeFileSync(route, readFileSync(route, 'utf8').replace('json(', 'json(-'));
    await eventually(dev.visit).toBeLessThan(0);
    const ticks = () => dev.output().match(/runs tick \d+/g)!;
    await eventually(() => ticks().length).toBeGreaterThan(ticks().length + 2);
    expect(ticks()).toEqual([...new Set(ticks())]);
    expect(dev.output()).not.toMatch(/dsys (warn|error)/);
  });
});
