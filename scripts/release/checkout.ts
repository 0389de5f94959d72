/** Checks that the checkout is fit to publish, because a published version cannot be changed. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { output } from '../check/program.ts';
import { readSettings, SET_REPOSITORY } from './settings.ts';

/** Returns the repository's `OWNER/NAME`. `running` is the repository whose workflow runs this script, if any. */
export function requireRepository(root: string, running: string | undefined): string {
  const { repository } = readSettings(root);
  if (repository === undefined) throw new Error(`The repository's address is not set. ${SET_REPOSITORY}`);
  if (running !== undefined && running !== repository) {
    throw new Error(`This workflow runs in ${running}, but package.json names ${repository}. ${SET_REPOSITORY}`);
  }
  return repository;
}

/** Throws if the sources differ from what their commit, version numbers and changelogs describe. */
export async function requireReleaseCommit(root: string): Promise<void> {
  const changesets = readdirSync(join(root, '.changeset')).filter((file) => /(?<!^README)\.md$/.test(file));
  if (changesets.length > 0) {
    throw new Error(
      `The versions do not include .changeset/${changesets[0]} yet. Run \`npx --no changeset version\`, and commit the result.`,
    );
  }
  const changed = await output(root, 'git', 'status', '--porcelain');
  if (changed !== '') throw new Error(`Commit or remove these changes first:\n${changed.trimEnd()}`);
}
