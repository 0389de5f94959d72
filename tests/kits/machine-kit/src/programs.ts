/**
 * External programs that tests require. If one is missing, the test is reported as skipped, or fails with
 * `DSYS_DEMAND=1`. With `DSYS_PATH_ONLY=1`, programs outside the search path count as missing.
 *
 *     describeWith([JAVA, GUAVA], 'Guava', () => { test('reads our bytes', …) });
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, test } from 'vitest';

/** A program, file or operating system. */
export interface Program {
  readonly name: string;
  /** The Debian package that provides it, if there is one. */
  readonly aptPackage?: string;
  /** Where it is, or `null`. */
  readonly path: string | null;
}

/** For tests that use `/proc`, `/dev/full`, namespaces, or loopback addresses other than 127.0.0.1. */
export const LINUX: Program = { name: 'Linux', path: process.platform === 'linux' ? '/' : null };
/** For tests that use shell scripts, signals, FIFOs, symbolic links or file modes. */
export const POSIX: Program = { name: 'POSIX system', path: process.platform === 'win32' ? null : '/' };

/** Chromium, under any of its command names. */
export const CHROMIUM: Program =
  ['chromium', 'chromium-browser', 'google-chrome'].map((name) => command(name, 'chromium')).find(({ path }) => path) ??
  command('chromium', 'chromium');
export const FIREFOX: Program = command('firefox-esr', 'firefox-esr');
export const JAVA: Program = command('java', 'default-jre-headless');
export const JAVAC: Program = command('javac', 'default-jdk-headless');
export const GUAVA: Program = file('guava.jar', 'libguava-java', '/usr/share/java/guava.jar');
export const BINDFS: Program = command('bindfs', 'bindfs');
export const CURL: Program = command('curl', 'curl');
export const PS: Program = command('ps', 'procps');
/** OpenSSL or LibreSSL, for tests of the commands that users run. */
export const ANY_OPENSSL: Program = command('openssl', 'openssl');
/** The LibreSSL of macOS lacks options that the tests use. The version is read only if a test requires the program. */
export const OPENSSL: Program = {
  ...ANY_OPENSSL,
  name: 'OpenSSL 3',
  get path() {
    const { path } = ANY_OPENSSL;
    const version = path === null ? '' : spawnSync(path, ['version'], { encoding: 'utf8' }).stdout;
    return Number(/^OpenSSL (\d+)/.exec(version)?.[1]) >= 3 ? path : null;
  },
};
/** Builds the shim of `disk.ts`, which only Linux preloads. */
export const GCC: Program =
  process.platform === 'linux' ? command('gcc', 'gcc') : { name: 'gcc on Linux', aptPackage: 'gcc', path: null };
export const SYSTEMD: Program = command('systemd-analyze', 'systemd');
export const REDIS: Program = command('redis-server', 'redis-server');
export const ETCD: Program = command('etcd', 'etcd-server');
export const PROMETHEUS: Program = command('prometheus', 'prometheus');
export const PROMTOOL: Program = command('promtool', 'prometheus');
export const ETCDCTL: Program = command('etcdctl', 'etcd-client');
/** The newest version that is installed: each Debian and Ubuntu brings another. Extensions are built for one version. */
const POSTGRES_VERSION: string = newestIn('/usr/lib/postgresql') ?? 'NN';
export const POSTGRES: Program = file('postgres', 'postgresql', `/usr/lib/postgresql/${POSTGRES_VERSION}/bin/postgres`);
export const POSTGRES_HLL: Program = file(
  'hll.control',
  `postgresql-${POSTGRES_VERSION}-hll`,
  `/usr/share/postgresql/${POSTGRES_VERSION}/extension/hll.control`,
);

/** Like `describe`, for a suite that requires programs. */
export function describeWith(programs: readonly Program[], name: string, body: () => void): void {
  add(programs, name, (title, isSkipped) => describe.skipIf(isSkipped)(title, body));
}

/** Like `test`, for a test that requires programs. */
export function testWith(
  programs: readonly Program[],
  name: string,
  run: () => void | Promise<void>,
  timeoutMs?: number,
): void {
  add(programs, name, (title, isSkipped) => test.skipIf(isSkipped)(title, run, timeoutMs));
}

function add(programs: readonly Program[], name: string, as: (title: string, isSkipped: boolean) => void): void {
  const missing = programs.filter(({ path }) => path === null);
  if (missing.length === 0) return as(name, false);
  const packages = missing.flatMap(({ aptPackage }) => aptPackage ?? []);
  const remedy = packages.length === missing.length ? `: apt install ${packages.join(' ')}` : '';
  const why = `no ${missing.map((program) => program.name).join(', ')} here${remedy}`;
  if (process.env['DSYS_DEMAND'] !== '1') return as(`${name} (${why})`, true);
  test(name, () => {
    throw new Error(`demanded, but ${why}`);
  });
}

/** The path of a program that is there: for use inside of `describeWith`. */
export function pathOf({ name, path }: Program): string {
  if (path === null) throw new Error(`no ${name} here`);
  return path;
}

/** The folder with the highest number for a name. */
function newestIn(folder: string): string | null {
  if (!existsSync(folder)) return null;
  const versions = readdirSync(folder).sort((a, b) => Number(b) - Number(a));
  return versions[0] ?? null;
}

/** A program on the search path. */
export function command(name: string, aptPackage: string): Program {
  const fileName = process.platform === 'win32' ? `${name}.exe` : name;
  const paths = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, fileName));
  return { name, aptPackage, path: paths.find((path) => existsSync(path)) ?? null };
}

function file(name: string, aptPackage: string, path: string): Program {
  return { name, aptPackage, path: existsSync(path) && process.env['DSYS_PATH_ONLY'] !== '1' ? path : null };
}
