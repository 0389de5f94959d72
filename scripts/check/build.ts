/** Builds every package. It runs automatically before any check that reads `dist`. */
import type { Check } from './check.ts';
import { program } from './program.ts';
import { type Member, readMembers, runtimeDependencies } from './workspace.ts';

export const build: Check = {
  name: 'build',
  holds: 'Every package builds.',
  needsBuild: false,
  async run(root) {
    const { failed, output } = await buildPackages(root);
    const todo = '`npx turbo run build` shows why';
    return failed.map((at) => ({
      at,
      what: at === 'packages' ? output : 'does not build, or needs one that does not',
      todo,
    }));
  },
};

/**
 * Builds as many packages as possible. `failed` lists the packages that failed and their dependents, whose `dist` may
 * be stale. It contains `packages` if the build could not start.
 */
export async function buildPackages(root: string): Promise<{ failed: string[]; output: string }> {
  const args = ['run', 'build', '--continue=dependencies-successful', '--output-logs=errors-only', '--ui=stream'];
  const { status, output } = await program('turbo', args, { cwd: root });
  if (status === 0) return { failed: [], output };
  const failed = [...output.matchAll(/^(\S+)#build:\s+ERROR/gm)].map((match) => match[1]!);
  return {
    failed: failed.length > 0 ? withDependents(failed, readMembers(root)) : ['packages'],
    output: output.trim(),
  };
}

/** Returns the named packages and all their direct and transitive dependents. */
export function withDependents(names: readonly string[], members: readonly Member[]): string[] {
  const all = new Set(names);
  for (let before = 0; before !== all.size;) {
    before = all.size;
    for (const { kind, manifest } of members) {
      const needs = Object.keys(runtimeDependencies(manifest));
      if (kind !== 'private' && needs.some((name) => all.has(name))) all.add(manifest.name);
    }
  }
  return [...all];
}
