/**
 * `npm run check`: runs the static checks.
 *
 *     npm run check                        run all checks
 *     npm run check -- conventions api     run the named checks
 *     npm run check -- --list              list the checks
 *     npm run -s check -- --json           print the findings as JSON, and progress to stderr
 *
 * It does not modify tracked files; use `npm run fix` for that. Exits with code 1 if there are findings, and 2 on a
 * usage error.
 */
import { parseArgs } from 'node:util';
import { api } from './api/api.ts';
import { build } from './build.ts';
import type { Check, Finding } from './check.ts';
import { conventions } from './conventions/conventions.ts';
import { docs } from './docs.ts';
import { packages } from './packages.ts';
import { inParallel } from './program.ts';
import { sizes } from './sizes.ts';
import { snippets } from './snippets/snippets.ts';
import { style } from './style.ts';

/** Fast checks come first, so that simple mistakes are reported within seconds. */
const CHECKS: readonly Check[] = [conventions, style, api, sizes, snippets, packages, docs];

/**
 * Number of checks that run concurrently. Most of them wait for a child process, and the smallest supported machine has
 * two cores.
 */
const WIDTH = 2;

interface Verdict {
  readonly check: Check;
  readonly findings: readonly Finding[];
  readonly seconds: number;
}

/** The repository root to check, and the output functions. */
export interface CheckIo {
  readonly root: string;
  readonly log: (line: string) => void;
  readonly error: (line: string) => void;
}

/** Runs the command with the given arguments and returns its exit code. */
export async function check(argv: readonly string[], io: CheckIo): Promise<number> {
  const { values, positionals: names } = parseArgs({
    args: [...argv],
    allowPositionals: true,
    options: { list: { type: 'boolean' }, json: { type: 'boolean' }, help: { type: 'boolean', short: 'h' } },
  });

  if (values.help || values.list) {
    io.log('npm run check [-- NAME … | --list | --json]\n');
    for (const check of CHECKS) io.log(`  ${check.name.padEnd(10)} ${check.holds}`);
    return 0;
  }

  const unknown = names.filter((name) => !CHECKS.some((check) => check.name === name));
  if (unknown.length > 0) {
    io.error(`There is no check ${unknown.join(', ')}; there are ${CHECKS.map((check) => check.name).join(', ')}.`);
    return 2;
  }

  const wanted = CHECKS.filter((check) => names.length === 0 || names.includes(check.name));
  const say = (line: string): void => io[values.json ? 'error' : 'log'](`• ${line}`);

  const startedAt = performance.now();
  // If a package fails to build, the others are still checked. Its own findings would only repeat the build failure.
  const first = wanted.some((check) => check.needsBuild) ? [await judge(build, io.root, say)] : [];
  const verdicts = [...first, ...(await inParallel(WIDTH, wanted, (check) => judge(check, io.root, say)))];
  const seconds = (performance.now() - startedAt) / 1000;

  if (values.json) {
    io.log(JSON.stringify(asJson(verdicts), null, 2));
  } else {
    report(verdicts, seconds, io);
  }
  return verdicts.every((verdict) => verdict.findings.length === 0) ? 0 : 1;
}

async function judge(check: Check, root: string, say: (line: string) => void): Promise<Verdict> {
  const startedAt = performance.now();

  const done = (findings: readonly Finding[]): Verdict => {
    const seconds = (performance.now() - startedAt) / 1000;
    say(
      `${check.name.padEnd(9)} ${findings.length === 0 ? 'ok' : `${findings.length} to fix`}, ${seconds.toFixed(1)} s`,
    );
    return { check, findings, seconds };
  };

  say(`${check.name.padEnd(9)} …`);
  try {
    return done(await check.run(root, (line) => say(`${check.name.padEnd(9)} ${line}`)));
  } catch (error) {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return done([
      { at: `scripts/check (${check.name})`, what, todo: 'the check itself failed; fix it in scripts/check' },
    ]);
  }
}

function report(verdicts: readonly Verdict[], seconds: number, { log }: CheckIo): void {
  for (const { check, findings } of verdicts) {
    if (findings.length === 0) continue;
    log(`\n${check.name}: ${check.holds}`);
    for (const [todo, group] of byTodo(findings)) {
      for (const { at, what } of group) log(`  ${at}  ${what}`);
      log(`    → ${todo}`);
    }
  }

  const red = verdicts.filter((verdict) => verdict.findings.length > 0);
  const count = red.reduce((sum, verdict) => sum + verdict.findings.length, 0);
  const failed =
    red.length === 0 ? '' : ` (${red.map((verdict) => `${verdict.check.name} ${verdict.findings.length}`).join(', ')})`;
  log(
    `\n${verdicts.length - red.length} of ${verdicts.length} checks passed, ${count} to fix${failed}, ${seconds.toFixed(1)} s`,
  );
}

/** Groups findings by remedy, so that each remedy is printed once. */
function byTodo(findings: readonly Finding[]): Map<string, Finding[]> {
  return Map.groupBy(findings, ({ todo }) => todo);
}

function asJson(verdicts: readonly Verdict[]): unknown {
  return verdicts.map(({ check, findings, seconds }) => ({ check: check.name, seconds, findings }));
}
