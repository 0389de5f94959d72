/**
 * `npm run bench`: runs the named benchmarks, or all of them, one at a time. In `packages/raft`, the script `bench` is
 * named `raft` and the script `bench:node` is named `raft-node`.
 *
 *     npm run bench                            all benchmarks
 *     npm run bench -- hashring                one benchmark
 *     npm run bench -- hashring --quick        options after the name are passed to the benchmark
 *
 * `docs/benchmarks.md` has the published results.
 *
 * Exits with code 1 if a benchmark fails, and 2 on a usage error.
 */
import { ROOT } from './check/program.ts';
import { type Member, readMembers } from './check/workspace.ts';
import { spawnSync } from './spawn.mjs';

function main(args: readonly string[]): number {
  const available = readMembers(ROOT).flatMap(benchmarksOf);
  const names = available.map(({ name }) => name);
  const first = args.findIndex((arg) => arg.startsWith('-'));
  const wanted = first === -1 ? args : args.slice(0, first);
  const passed = first === -1 ? [] : args.slice(first);

  if (wanted.length === 0 && passed.includes('--help')) {
    console.log('npm run bench [-- NAME … [options of the benchmark]]\n');
    console.log(`Benchmarks: ${names.join(', ') || 'none yet'}. \`-- NAME --help\` lists the options of one.`);
    return 0;
  }

  const unknown = wanted.filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    console.error(`No benchmarks called ${unknown.join(', ')}; there are: ${names.join(', ') || 'none yet'}.`);
    return 2;
  }

  const chosen = available.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
  // Benchmarks measure the published code, so `dist` must be up to date.
  const filters = chosen.map(({ member }) => `--filter=${member.manifest.name}^...`);
  const own = chosen.map(({ member }) => `--filter=${member.manifest.name}`);
  if (run('turbo', ['run', 'build', ...filters, ...own, '--output-logs=errors-only', '--ui=stream'], ROOT) !== 0) {
    return 1;
  }

  const failed = chosen.filter(({ name, member, script }) => {
    console.log(`\n• ${name}`);
    // Pass the options to every command in the script. `pnpm run` would pass them only to the last one.
    const programs = member.manifest.scripts![script]!.split(' && ').map((program) => program.split(' '));
    return !programs.every(([command, ...args]) => run(command!, [...args, ...passed], member.path) === 0);
  });

  if (failed.length > 0) console.error(`\nFailed: ${failed.map(({ name }) => name).join(', ')}`);
  return failed.length > 0 ? 1 : 0;
}

interface Benchmark {
  readonly name: string;
  readonly member: Member;
  readonly script: string;
}

function benchmarksOf(member: Member): Benchmark[] {
  const scripts = Object.keys(member.manifest.scripts ?? {}).filter((script) => /^bench(:|$)/.test(script));
  const folder = member.folder.split('/').at(-1)!;
  return scripts.map((script) => ({ name: script.replace('bench', folder).replace(':', '-'), member, script }));
}

/** Inherits the terminal, so that benchmarks can show progress. `run.mjs` has set up PATH. */
function run(command: string, args: readonly string[], cwd: string): number {
  return spawnSync(command, args, { cwd, stdio: 'inherit' }).status ?? 1;
}

process.exitCode = main(process.argv.slice(2));
