/**
 * `npm run fix`: formats, applies safe lint fixes, sorts manifests and regenerates the API reports. Review its changes
 * before you commit them.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apiReports, missingDeclarations } from './api/report.js';
import { buildPackages } from './build.js';
import { program, ROOT } from './program.js';
import { SHERIF } from './style.js';
import { readMembers } from './workspace.js';

async function main(): Promise<void> {
  console.log('• order of manifests (sherif)');
  await program('sherif', ['--fix', '--no-install', ...SHERIF], { cwd: ROOT });
  console.log('• format and safe lint fixes (biome)');
  await program('biome', ['check', '--write'], { cwd: ROOT });

  console.log('• building the packages');
  const { failed } = await buildPackages(ROOT);
  const libraries = readMembers(ROOT).filter((member) => {
    const isStale = failed.includes(member.manifest.name) || failed.includes('packages');
    return member.kind === 'library' && !isStale && missingDeclarations(member).length === 0;
  });
  console.log(`• API reports of ${libraries.map((member) => member.manifest.name).join(', ') || 'no package'}`);
  for (const [folder, report] of apiReports(libraries)) writeFileSync(join(ROOT, folder, 'api.md'), report);

  for (const name of failed) console.log(`${name} does not build, so its API report stays as it is.`);
  console.log('Done. `git diff` shows the changes, and `npm run check` lists the remaining problems.');
}

main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
