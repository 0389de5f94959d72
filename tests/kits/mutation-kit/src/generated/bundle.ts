/** Bundles a package's short tests, its instrumented sources and the worker into one file. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin, transform } from 'esbuild';

const here = (name: string): string => join(import.meta.dirname, name);
const quote = JSON.stringify;

/** `sources` maps absolute paths to instrumented code. */
export async function bundle(
  testFiles: readonly string[],
  sources: ReadonlyMap<string, string>,
  mutantCount: number,
  outfile: string,
): Promise<void> {
  const plugin: Plugin = {
    name: 'mutants',
    setup(bundler) {
      bundler.onResolve({ filter: /^[@a-z]/ }, async ({ path, importer, kind, resolveDir, pluginData }) => {
        if (pluginData === 'resolving' || /^(?:@dsys\/|node:)/.test(path)) return undefined;
        if (path === 'vitest' && importer !== here('test-api.ts')) return { path: here('test-api.ts') };
        // Third-party packages stay outside, because some of them locate their own files.
        const resolved = await bundler.resolve(path, { kind, resolveDir, pluginData: 'resolving' });
        return { path: resolved.path || path, external: true };
      });

      bundler.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const instrumented = sources.get(path);
        const header = instrumented === undefined ? '' : `import * as __mutants from ${quote(here('switch.ts'))};`;
        const code = instrumented ?? readFileSync(path, 'utf8');
        if (!code.includes('import.meta')) return { contents: header + code, loader: 'ts' };
        // Tests find their fixtures relative to their own file, not to the bundle.
        const define = {
          'import.meta.url': quote(pathToFileURL(path).href),
          'import.meta.dirname': quote(dirname(path)),
        };
        return { contents: (await transform(header + code, { loader: 'ts', define })).code, loader: 'js' };
      });
    },
  };

  const loaders = testFiles.map((file) => `${quote(file)}: () => import(${quote(file)})`);
  await build({
    stdin: {
      contents: `import { serve } from './worker.ts'; serve({ ${loaders.join(', ')} }, ${mutantCount});`,
      resolveDir: import.meta.dirname,
    },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    conditions: ['@dsys/source'],
    ignoreAnnotations: true,
    logLevel: 'error',
    plugins: [plugin],
  });
}
