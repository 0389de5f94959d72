/**
 * Checks that the site builds, its links resolve, every export is documented, and its components pass type checking.
 */
import type { Check } from './check.ts';
import { program } from './program.ts';
import { readMembers } from './workspace.ts';

export const docs: Check = {
  name: 'docs',
  holds:
    'The site and its API reference build, with every export documented, every link alive, and right types in its components.',
  needsBuild: true,
  async run(root, note) {
    const site = readMembers(root).find((member) => member.folder === 'apps/docs');
    if (site === undefined) return [{ at: 'apps/docs', what: 'is not there', todo: 'write the site' }];

    const script = ['site', 'build'].find((name) => site.manifest.scripts?.[name] !== undefined);
    if (script === undefined) {
      return [
        { at: 'apps/docs/package.json', what: 'has no script that builds the site', todo: 'add "site" to its scripts' },
      ];
    }

    note(`building apps/docs (${script})`);

    // Type-checking the Vue templates takes half a minute, which is too slow for `npm test`.
    const tasks = site.manifest.scripts?.['components'] === undefined ? [script] : [script, 'components'];
    const args = ['run', ...tasks, '--filter=@dsys/docs', '--output-logs=errors-only', '--ui=stream'];
    const ended = await program('turbo', args, { cwd: root, timeoutMs: 1_500_000 });
    if (ended.status === 0) return [];

    const what = ended.output.trim().split('\n').slice(-40).join('\n      ');
    const todo = 'document each export where it is declared, fix broken links, then run `npm run check -- docs`';
    return [{ at: 'apps/docs', what: `the build failed:\n      ${what}`, todo }];
  },
};
