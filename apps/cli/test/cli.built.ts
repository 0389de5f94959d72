/** Runs the built command in child processes: pipes, signals, exit codes, memory. */

import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeEach, expect, test } from 'vitest';

const cli = fileURLToPath(new URL('../dist/cli.js', import.meta.url));
const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-built-'));
afterAll(remove);
beforeEach(({ skip }) => skip(process.platform === 'win32', 'needs bash and POSIX signals'));

/**
 * Runs a shell line in which `dsys` is the built command, and returns its output and exit code. It fails if any
 * stage of a pipeline fails.
 */
async function shell(line: string): Promise<{ code: number; out: string; err: string }> {
  return ended(
    spawn('bash', ['-c', `set -o pipefail\ndsys() { '${process.execPath}' '${cli}' "$@"; }\n${line}`], { cwd: folder }),
  );
}

function dsys(...args: string[]): ChildProcessWithoutNullStreams {
  return spawn(process.execPath, [cli, ...args], { cwd: folder });
}

async function ended(child: ChildProcessWithoutNullStreams): Promise<{ code: number; out: string; err: string }> {
  let [out, err] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk));
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
  return { code: code ?? -1, out, err: signal === null ? err : `${err}ended by ${signal}` };
}

test('the file that npm links is executable and has a #! line', () => {
  expect(readFileSync(cli, 'utf8')).toMatch(/^#!\/usr\/bin\/env node\n/);
  expect(execFileSync(cli, ['--version'], { encoding: 'utf8' })).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test("the README's npx command passes a leading flag to dsys, and not to npm", { tags: 'extended' }, async () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const [command] = /npx [^`]* --version/.exec(readme)!;
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  symlinkSync(cli, join(folder, 'node_modules/.bin/dsys'));

  const { code, out } = await shell(`npm_config_offline=true npm_config_update_notifier=false ${command}`);

  expect([code, out]).toEqual([0, (await shell('dsys --version')).out]);
});

test('reads keys from a shell pipe by default', async () => {
  const { code, out, err } = await shell('seq 1 1000 | dsys ring ownership --nodes a,b,c --json');
  expect([code, err]).toEqual([0, '']);
  expect(JSON.parse(out).keys).toMatchObject({ source: 'stdin', count: 1_000 });
});

test('reads a redirected file by default, but not /dev/null or an inherited socket', { tags: 'extended' }, async () => {
  writeFileSync(join(folder, 'keys.txt'), 'k1\nk2\n');
  expect(JSON.parse((await shell('dsys ring ownership --nodes a,b --json < keys.txt')).out).keys).toMatchObject({
    count: 2,
  });
  expect(JSON.parse((await shell('dsys ring ownership --nodes a,b --json < /dev/null')).out).keys).toBeNull();
  // Node gives its children such a socket; nothing is ever written to this one, and it stays open.
  const { code, out } = await ended(dsys('ring', 'ownership', '--nodes', 'a,b', '--json'));
  expect(code).toBe(0);
  expect(JSON.parse(out).keys).toBeNull();
});

test('accepts process substitution for nodes and keys', { tags: 'extended' }, async () => {
  const { code, out } = await shell('dsys ring ownership --nodes <(printf "a\\nb 2\\n") --keys <(seq 1 50) --json');
  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ nodes: [{ id: 'a' }, { id: 'b', weight: 2 }], keys: { count: 50 } });
});

test('exit codes reach the shell', async () => {
  const { out } = await shell(`
    dsys ring ownership --nodes a,b > /dev/null; echo $?
    dsys ring compare --a jump --b rendezvous --nodes a,b > /dev/null; echo $?
    dsys ring ownership 2> /dev/null; echo $?
    dsys ring ownership --nodes nodes.txt 2> /dev/null; echo $?`);
  expect(out).toBe('0\n1\n2\n3\n');
});

test('a million keys are read in a hundred megabytes, give or take, and each is counted', {
  tags: 'extended',
}, async () => {
  // /usr/bin/time is not always installed, so the process reports its own peak memory on exit.
  const peak = join(folder, 'peak.mjs');
  writeFileSync(peak, `process.on('exit', () => process.stderr.write(String(process.resourceUsage().maxRSS)));`);
  const { code, out, err } = await shell(
    `seq 1 1000000 | '${process.execPath}' --import '${peak}' '${cli}' ring ownership --nodes a,b,c --json`,
  );
  expect(code).toBe(0);
  expect(JSON.parse(out).keys.count).toBe(1_000_000);
  // In kilobytes. The keys alone, held as strings, would take more than this.
  expect(Number(err)).toBeLessThan(160_000);
});

test('a million answers go through a pipe whole', { tags: 'extended' }, async () => {
  const { code, out } = await shell('seq 1 1000000 | dsys ring explain --nodes a,b,c --next 0 | tail -1');
  expect(code).toBe(0);
  expect(out).toMatch(/^1000000\t[abc]\n$/);
});

test('stops without an error when the output pipe is closed', { tags: 'extended' }, async () => {
  const { code, out, err } = await shell('(yes || true) | dsys ring explain --nodes a,b --next 0 | head -2');
  expect([code, err]).toEqual([0, '']);
  expect(out).toMatch(/^y\t[ab]\ny\t[ab]\n$/);
});

test('reports a full disk and exits with 3', { tags: 'extended' }, async ({ skip }) => {
  skip(process.platform !== 'linux', 'needs /dev/full');
  const { code, err } = await shell('seq 1 100000 | dsys ring explain --nodes a,b > /dev/full');
  expect(code).toBe(3);
  expect(err).toContain("the output can't be written");
});

test.each([
  ['SIGHUP', 129],
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)('%s while keys come in ends with %i, at once and without a stack', async (signal, expected) => {
  const child = dsys('ring', 'ownership', '--nodes', 'a,b', '--keys', '-');
  const end = ended(child);
  // The pipe is full only when the command has begun to read, so its handlers are there.
  const line = 'key\n'.repeat(10_000);
  for (let full = 0; full < 20; full++) if (!child.stdin.write(line)) await once(child.stdin, 'drain');
  child.stdin.on('error', () => undefined);
  child.kill(signal);
  const { code, out, err } = await end;
  expect([code, out]).toEqual([expected, '']);
  expect(err).toBe('dsys: the command was interrupted, and its output is not complete\n');
});

test('prints a note while waiting for keys on stdin', { tags: 'extended' }, async () => {
  const child = dsys('ring', 'ownership', '--nodes', 'a,b', '--keys', '-');
  const end = ended(child);
  await once(child.stderr, 'data');
  child.stdin.end('k1\n');
  const { code, err } = await end;
  expect(code).toBe(0);
  expect(err).toContain('waiting for keys on stdin');
});
