/**
 * `npm run new -- NAME`: creates a package.
 *
 *     npm run new -- bloom --description "Bloom filters with exact error bounds."
 *
 * Creates `packages/NAME` and registers it in every file that lists packages. The new package builds and passes its
 * tests and `npm run check`. On a usage error, the command writes nothing and exits with code 2.
 */
import { parseArgs } from 'node:util';
import { ROOT } from './check/program.ts';
import { newPackage } from './new-package/write.ts';

const USAGE = 'npm run new -- NAME [--description "One sentence: what a user gets."]';

function main(): number {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { description: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
  });
  if (values.help) {
    console.log(`${USAGE}\n\nWrites packages/NAME from the template and enters it wherever packages are listed.`);
    return 0;
  }

  const [name, ...more] = positionals;
  if (name === undefined || more.length > 0) {
    console.error(USAGE);
    return 2;
  }

  const description = values.description ?? 'Say here in one sentence what a user gets.';
  const written = newPackage(ROOT, name, description);
  for (const file of written) console.log(`• ${file}`);

  console.log(`
Next steps:
  1. packages/${name}/src: write the code; index.ts has only the module comment and exports
  2. packages/${name}/test: each title names a condition and the expected result
  3. packages/${name}/README.md: fill in each heading or remove it; its programs are compiled and run
  4. scripts/check/dependencies.ts: list the allowed imports, and add the actual ones to package.json
  5. .size-limit.js: set the budget of the main import
  6. README.md, ARCHITECTURE.md, docs/glossary.md, apps/docs: add the package, its terms and a guide
  7. npm test -- ${name} && npm run fix && npm run check
`);
  return 0;
}

try {
  process.exitCode = main();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}
