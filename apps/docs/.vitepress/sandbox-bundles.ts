/**
 * Bundles the code that runs in the sandbox. The sandbox cannot make requests, so the page fetches this code as text and
 * passes it in. `virtual:sandbox` lists the bundles.
 *
 * A bundle is a CommonJS module that maps import specifiers to functions, so an entry point is evaluated on first use.
 *
 * `docs/decisions/0119-code-on-the-site.md` has the reasons and the rejected alternatives.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BuildOptions, build, type Plugin as EsbuildPlugin } from 'esbuild';
import type { Plugin } from 'vitepress';
import { isBrowserEntry } from '../../../scripts/check/snippets/browser.ts';
import { DOCS, ROOT } from '../build/paths.ts';

const ID = 'virtual:sandbox';

/** Source files by import specifier. */
type Entries = Record<string, string>;

function browserEntries(folder: string): Entries {
  const manifest = join(folder, 'package.json');
  if (!existsSync(manifest)) return {};
  const { name, exports } = JSON.parse(readFileSync(manifest, 'utf8'));
  const entries: Entries = {};
  for (const [subpath, target] of Object.entries<Record<string, string>>(exports)) {
    const specifier = name + subpath.slice(1);
    const source = target['browser']?.replace(/dist(.*)\.js$/, 'src$1.ts') ?? target['@dsys/source'];
    if (source !== undefined && isBrowserEntry(specifier)) entries[specifier] = join(folder, source);
  }
  return entries;
}

function inputOf(entries: Entries): BuildOptions {
  const lines = Object.entries(entries).map(
    ([specifier, file]) => `exports['${specifier}'] = () => require(${JSON.stringify(file)});`,
  );
  return { stdin: { contents: lines.join('\n'), resolveDir: ROOT }, format: 'cjs' };
}

/** A package reads its version from its manifest, which is no entry point of the sandbox. */
const inlineManifests: EsbuildPlugin = {
  name: 'inline-manifests',
  setup({ onResolve }) {
    onResolve({ filter: /^@dsys\/[^/]+\/package\.json$/ }, ({ path }) => ({
      path: join(ROOT, 'packages', path.slice('@dsys/'.length)),
    }));
  },
};

async function bundle(name: string, input: BuildOptions) {
  const { outputFiles, metafile } = await build({
    ...input,
    absWorkingDir: ROOT,
    bundle: true,
    external: ['@dsys/*', 'node:*', 'vitest', 'fast-check'],
    plugins: [inlineManifests],
    banner: { js: '"use strict";' },
    target: 'es2025',
    // Identifiers stay, because `console.log` prints the names of classes.
    minifyWhitespace: true,
    minifySyntax: true,
    metafile: true,
    write: false,
  });
  const { imports } = Object.values(metafile.outputs)[0]!;
  const requires = [...new Set(imports.flatMap(({ path }) => /^@dsys\/([^/]+)/.exec(path)?.[1] ?? []))];
  const files = Object.keys(metafile.inputs).filter((file) => file.endsWith('.ts'));
  return { name, source: outputFiles[0]!.contents, requires, files };
}

function bundleAll() {
  const packages = join(ROOT, 'packages');
  return Promise.all([
    ...readdirSync(packages).map((name) => bundle(name, inputOf(browserEntries(join(packages, name))))),
    bundle('worker', { entryPoints: [join(DOCS, 'runner/worker/start.ts')], format: 'iife' }),
    bundle('program', inputOf({ main: join(DOCS, 'runner/worker/program.ts') })),
    // A failure names the functions that the check has passed in, which bundling may rename to `hash2` or the like.
    bundle('course', { ...inputOf({ main: join(DOCS, 'course/worker/main.ts') }), keepNames: true }),
    bundle('lab', inputOf({ main: join(DOCS, 'course/lab/worker.ts') })),
    bundle('playground', inputOf({ main: join(DOCS, 'demos/playground/worker/main.ts') })),
  ]);
}

export const sandboxBundles: Plugin = {
  name: ID,
  resolveId: { filter: { id: new RegExp(`^${ID}$`) }, handler: () => `\0${ID}` },
  load: {
    filter: { id: new RegExp(`${ID}$`) },
    async handler(_, options) {
      const isDev = this.environment.mode === 'dev';
      const listed = (options?.ssr ? [] : await bundleAll()).map(({ name, source, requires, files }) => {
        if (isDev) for (const file of files) this.addWatchFile(join(ROOT, file));
        // The development server cannot emit files.
        const url = isDev
          ? `data:text/javascript;base64,${Buffer.from(source).toString('base64')}`
          : `/${this.getFileName(this.emitFile({ type: 'asset', name: `${name}.js`, source }))}`;
        return [name, { url, requires }];
      });
      return `export default new Map(${JSON.stringify(listed)});`;
    },
  },
};
