/** Creates a package and registers it in every file that lists packages. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isPage, withNpmInstall } from '../release/install-text.ts';
import { readSettings } from '../release/settings.ts';
import { packageFiles } from './template.ts';

/**
 * Returns the changed paths, relative to `root`. Throws `RangeError` before writing anything if the name is invalid.
 */
export function newPackage(root: string, name: string, description: string): string[] {
  const here = `packages/${name}`;
  if (!/^[a-z][a-z0-9-]{1,30}$/.test(name)) {
    throw new RangeError(`a package is called by 2 to 31 letters, digits and dashes, lower case, got "${name}"`);
  }
  if (existsSync(join(root, here))) throw new RangeError(`${here} is there already`);

  const written: string[] = [];

  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
    written.push(file);
  };

  const isOnNpm = readSettings(root).installFrom === 'npm';
  for (const [file, text] of Object.entries(packageFiles(name, description))) {
    write(`${here}/${file}`, isOnNpm && isPage(file) ? withNpmInstall(text) : text);
  }

  copyFileSync(join(root, 'LICENSE'), join(root, here, 'LICENSE'));
  written.push(`${here}/LICENSE`);
  write(`.changeset/${name}-arrives.md`, `---\n'@dsys/${name}': minor\n---\n\nFirst release: ${description}\n`);

  const edit = (file: string, change: (text: string) => string): void => {
    const before = readFileSync(join(root, file), 'utf8');
    const after = change(before);
    if (after !== before) write(file, after);
  };

  edit('scripts/check/dependencies.ts', (text) => withDependencyRow(text, name));
  edit('.size-limit.js', (text) => withBudget(text, name));
  edit('tests/packed/package.json', (text) => withDevDependency(text, name));
  edit('tsconfig.json', (text) => withReference(text, name));
  return written;
}

/** Adds a row to the dependency table, unless it already has one. */
function withDependencyRow(text: string, name: string): string {
  const key = /^[a-z]\w*$/.test(name) ? name : `'${name}'`;
  if (new RegExp(`^  '?${name}'?: \\[`, 'm').test(text)) return text;
  return insertBefore(text, /^};$/m, `  ${key}: [],\n`, 'scripts/check/dependencies.ts');
}

function withBudget(text: string, name: string): string {
  if (text.includes(`'@dsys/${name}'`)) return text;
  return insertBefore(text, /^\];$/m, `  row('{ firstIdea }', '@dsys/${name}', '1 kB'),\n`, '.size-limit.js');
}

/** Adds the package to the dev dependencies of `tests/packed`, so that it is built before the tarball tests run. */
function withDevDependency(text: string, name: string): string {
  const manifest = JSON.parse(text) as { devDependencies: Record<string, string> };
  const all = { ...manifest.devDependencies, [`@dsys/${name}`]: 'workspace:^' };
  const sorted = Object.fromEntries(Object.entries(all).sort(([a], [b]) => (a < b ? -1 : 1)));
  return `${JSON.stringify({ ...manifest, devDependencies: sorted }, null, 2)}\n`;
}

/** Adds the package's build project to the projects that editors search, after the other packages. */
function withReference(text: string, name: string): string {
  const path = `./packages/${name}/tsconfig.build.json`;
  if (text.includes(path)) return text;
  return text.replace(/^ *(?=\{ "path": "\.\/scripts\/)/m, `$&{ "path": "${path}" },\n$&`);
}

/** Inserts `line` before the first match of `mark`, which matches the line with a table's closing bracket. */
function insertBefore(text: string, mark: RegExp, line: string, file: string): string {
  const match = mark.exec(text);
  if (match === null) {
    throw new Error(
      `${file} no longer ends its table with a closing bracket alone on a line: update scripts/new-package`,
    );
  }
  return text.slice(0, match.index) + line + text.slice(match.index);
}
