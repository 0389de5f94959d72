/**
 * `npm run fix`: formats, applies safe lint fixes, sorts manifests, updates the install instructions and regenerates
 * the API reports. Review its changes before you commit them.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isPage, withNpmInstall } from '../release/install-text.ts';
import { readSettings } from '../release/settings.ts';
import { apiReports, missingDeclarations } from './api/report.ts';
import { buildPackages } from './build.ts';
import { program, ROOT } from './program.ts';
import { SHERIF } from './style.ts';
import { listFiles, readMembers } from './workspace.ts';

async function main(): Promise<void> {
  if (readSettings(ROOT).installFrom === 'npm') rewriteInstallText();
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

function rewriteInstallText(): void {
  console.log('• install instructions');
  for (const file of listFiles(ROOT).filter(isPage)) {
    const page = readFileSync(join(ROOT, file), 'utf8');
    const rewritten = withNpmInstall(page);
    if (rewritten !== page) writeFileSync(join(ROOT, file), rewritten);
  }
}

main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
