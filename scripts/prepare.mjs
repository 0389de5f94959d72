#!/usr/bin/env node
/**
 * Builds the repository as a single package, `dsys`, when npm installs it from its git URL. `@dsys/hashring` becomes
 * `dsys/hashring`, `@dsys/hash/batch` becomes `dsys/hash/batch`, and so on. The package also provides the `dsys`
 * command.
 *
 *     packages/hash/src/batch.ts ─► dist/packages/hash/src/batch.js, batch.d.ts     each source file, compiled separately
 *                                   dist/entry/hash/batch.js, batch.d.ts            the target of `exports` in package.json
 *
 * npm clones the repository into its cache, installs the root's dependencies there, and runs `prepare` twice. In a
 * normal checkout this script does nothing, because `scripts/run.mjs` handles installing and building.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const dist = join(root, 'dist');
const cloneOfNpm = /[\\/]_cacache[\\/]tmp[\\/]/.test(root);
if (cloneOfNpm && !existsSync(dist)) await make();

async function make() {
  const { default: ts } = await import('typescript');
  const members = ['packages', 'apps'].flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => member(parent, name)),
  );

  // Skip the docs site, which has no entry points.
  const libraries = members.filter(({ manifest }) => manifest.exports !== undefined);
  compile(ts, libraries);
  for (const { folder, manifest } of libraries) {
    // A package can import its own manifest by its name, to read its version.
    const { name, version } = manifest;
    const exports = { './package.json': './package.json' };
    write(`${folder}/package.json`, JSON.stringify({ name, version, type: 'module', exports }));
    if (manifest.private) continue;
    for (const [specifier, module] of entriesOf({ folder, manifest })) {
      const entry = `entry/${specifier.slice('@dsys/'.length)}`;
      const text = `export * from '${pathTo(module, entry)}';\n`;
      write(`${entry}.js`, text);
      write(`${entry}.d.ts`, text);
    }
  }
}

function member(parent, name) {
  const folder = `${parent}/${name}`;
  return { folder, manifest: JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')) };
}

/**
 * Returns pairs of an import specifier and its module path, which is relative to the root and has no file extension.
 */
function entriesOf({ folder, manifest: { name, exports } }) {
  const modules = Object.entries(exports).filter(([subpath]) => subpath !== './package.json');
  return modules.map(([subpath, { '@dsys/source': source }]) => [
    name + subpath.slice(1),
    `${folder}/${source.slice('./'.length, -'.ts'.length)}`,
  ]);
}

/**
 * All exports have explicit types, so the compiler can skip checking and module resolution. This takes 4 s instead of
 * minutes.
 */
function compile(ts, libraries) {
  const modules = new Map(libraries.flatMap(entriesOf));
  const sources = libraries.flatMap(({ folder }) =>
    readdirSync(join(root, folder, 'src'), { recursive: true })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => `${folder}/src/${file.replaceAll('\\', '/')}`),
  );
  const options = {
    target: ts.ScriptTarget.ES2025,
    module: ts.ModuleKind.ES2022,
    rootDir: root,
    outDir: dist,
    declaration: true,
    rewriteRelativeImportExtensions: true,
    verbatimModuleSyntax: true,
    isolatedDeclarations: true,
    noCheck: true,
    noResolve: true,
    noLib: true,
    types: [],
  };

  const host = ts.createCompilerHost(options);
  const { readFile } = host;
  host.readFile = (path) => {
    let text = readFile(path);
    const from = relative(root, path).replaceAll('\\', '/');
    const imports = ts.preProcessFile(text).importedFiles.sort((a, b) => b.pos - a.pos);
    for (const { fileName, pos } of imports) {
      const module = modules.get(fileName);
      // `pos` is the offset of the opening quote.
      if (module !== undefined) {
        text = text.slice(0, pos + 1) + pathTo(module, from) + text.slice(pos + 1 + fileName.length);
      }
    }
    return text;
  };

  const rootNames = sources.map((file) => join(root, file));
  ts.createProgram({ rootNames, options, host }).emit();
}

/** Returns the relative specifier with which `from` imports `module`. Both are paths within `dist`. */
function pathTo(module, from) {
  const path = relative(dirname(from), module).replaceAll('\\', '/');
  return `${path.startsWith('.') ? '' : './'}${path}.js`;
}

function write(file, text) {
  const path = join(dist, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
