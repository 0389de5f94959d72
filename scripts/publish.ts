/**
 * Publishes every built package whose version is not in the registry yet, with absolute links in its README. The release
 * workflow runs this script, and `tests/packed/test/release.long.ts` rehearses it.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './check/program.js';
import { published, readMembers } from './check/workspace.js';
import { withAbsoluteLinks } from './readme-links.js';
import { spawnSync } from './spawn.mjs';

if (process.argv.length > 2) {
  console.error('This script takes no arguments. It publishes all packages to the configured registry.');
  process.exit(2);
}

const readmes = published(readMembers(ROOT)).map((member) => {
  const path = join(member.path, 'README.md');
  return { member, path, text: readFileSync(path, 'utf8') };
});
try {
  for (const { member, path, text } of readmes) writeFileSync(path, withAbsoluteLinks(text, member));
  const changeset = join(ROOT, 'node_modules', '.bin', 'changeset');
  process.exitCode = spawnSync(changeset, ['publish'], { cwd: ROOT, stdio: 'inherit' }).status ?? 1;
} finally {
  for (const { path, text } of readmes) writeFileSync(path, text);
}
