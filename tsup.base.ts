import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { runInNewContext } from 'node:vm';
import { defineConfig, type Options } from 'tsup';

type Plugin = NonNullable<Options['esbuildPlugins']>[number];

/**
 * Field tables and fingerprint rules are constants that are built by function calls. A bundler must assume that a call
 * has side effects, and would keep the tables of every protocol in a package. This marks those constants as pure.
 */
const pureTables: Plugin = {
  name: 'pure-tables',
  setup(build) {
    build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      let contents = await readFile(path, 'utf8');
      if (!/from '@dsys\/(?:codec\/schema|core\/fingerprint)'/.test(contents)) return undefined;
      const { default: ts } = await import('typescript');
      const { statements } = ts.createSourceFile(path, contents, ts.ScriptTarget.Latest, true);
      const constants = statements.filter(ts.isVariableStatement).flatMap((each) => each.declarationList.declarations);
      for (const { initializer: value } of constants.reverse()) {
        if (value === undefined || !(ts.isCallExpression(value) || ts.isObjectLiteralExpression(value))) continue;
        const pure = `/* @__PURE__ */ (() => (${value.getText()}))()`;
        contents = contents.slice(0, value.getStart()) + pure + contents.slice(value.end);
      }
      return { contents, loader: 'ts' };
    });
  },
};

/**
 * esbuild compiles `export * as name from './module.ts'` to an object with a getter for each export, so a user's bundler
 * must keep all of them. If the module is an entry point, this leaves the statement for that bundler to resolve. The
 * statement must be in an entry point at the top of `dist`.
 */
function namespacesOfEntries(entry: Record<string, string>): Plugin {
  const names = new Map(Object.entries(entry).map(([name, file]) => [resolve(file), name]));
  return {
    name: 'namespaces-of-entries',
    setup(build) {
      build.onResolve({ filter: /^\./ }, async ({ path, importer, kind }) => {
        const name = names.get(resolve(dirname(importer), path));
        if (name === undefined || kind === 'entry-point') return undefined;
        const namespaces = (await readFile(importer, 'utf8')).matchAll(/^export \* as \w+ from '(.+)';$/gm);
        if (![...namespaces].some(([, from]) => from === path)) return undefined;
        return { path: `./${name}.js`, external: true, sideEffects: false };
      });
    },
  };
}

/** The ring, the sketches and their dependencies, whose import costs more than their first calls. */
const SINGLE_CHUNK = ['codec', 'hash', 'hashring', 'bloom', 'cms', 'hll'];

/**
 * Puts all code of the main entry point into one chunk, because Node.js needs over a millisecond to load each file.
 * esbuild makes a chunk for each set of entry points that share code, so this lets every entry point import the main one.
 * Classes and WebAssembly instances still exist once.
 */
function singleChunk(entry: Record<string, string>): Plugin {
  const main = resolve(entry['index']!);
  const others = new Set(Object.values(entry).map((file) => resolve(file)));
  others.delete(main);
  return {
    name: 'single-chunk',
    setup(build) {
      build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const contents = withFoldedConstants(await readFile(path, 'utf8'));
        return { contents: others.has(path) ? `${contents}import ${JSON.stringify(main)};` : contents, loader: 'ts' };
      });
    },
  };
}

/**
 * Replaces arithmetic in top-level constants, such as `64 * 1024`, with its result. esbuild assumes that arithmetic has
 * side effects, so a user's bundle would keep such constants from the unused parts of a chunk.
 */
function withFoldedConstants(source: string): string {
  const values = new Map<string, string>();
  return source.replace(/^((?:export )?const ([A-Z_\d]+)(?:: number)? = )(.+);$/gm, (line, start, name, expression) => {
    const numbers = expression.replace(/\b[A-Z][A-Z_\d]*/g, (other: string) => values.get(other) ?? other);
    if (!/^[\d_ ()*/+-]+$/.test(numbers)) return line;
    values.set(name, `(${runInNewContext(numbers)})`);
    return `${start}${values.get(name)};`;
  });
}

/** Maps each file in `dist` that the package's manifest exports, without its extension, to its source. */
function exportedEntries(): Record<string, string> {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    exports: Record<string, string | { '@dsys/source': string; default: string }>;
  };
  const modules = Object.values(exports).filter((target) => typeof target !== 'string');
  return Object.fromEntries(
    modules.map((module) => [module.default.slice('./dist/'.length, -'.js'.length), module['@dsys/source']]),
  );
}

/**
 * How every library here is built: ESM for any runtime, one file per public entry point, no minifying
 * (people read what they debug). Declarations come from `tsc`, which runs next to this in the `build` script.
 * The entry points are the manifest's `exports`, and `moreEntries`.
 */
export function library(moreEntries: Record<string, string> = {}): ReturnType<typeof defineConfig> {
  const entry = { ...exportedEntries(), ...moreEntries };
  const plugins = [pureTables, namespacesOfEntries(entry)];
  if (SINGLE_CHUNK.includes(basename(process.cwd()))) plugins.push(singleChunk(entry));
  return defineConfig({
    entry,
    format: 'esm',
    platform: 'neutral',
    target: 'es2025',
    sourcemap: true,
    splitting: true,
    clean: true,
    dts: false,
    // Deno resolves built-in modules only with their `node:` prefix, which tsup removes by default.
    removeNodeProtocol: false,
    external: [/^node:/],
    silent: true,
    esbuildPlugins: plugins,
    esbuildOptions(options) {
      // The source maps and declaration maps point to `src`, which is published.
      options.sourcesContent = false;
    },
  });
}
