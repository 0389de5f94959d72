/** Bundles programs from source. A bundle starts in a tenth of the time that a TypeScript loader needs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import { POLYFILLS } from './polyfills.ts';
import { newFolder } from './scratch.ts';

/**
 * Programs may spawn each other by source file name, so bundles keep their `.ts` names and these hooks load them as
 * JavaScript.
 */
const REGISTER = `
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
registerHooks({
  load: (url, context, next) =>
    url.endsWith('.ts') ? { format: 'module', source: readFileSync(new URL(url)), shortCircuit: true } : next(url, context),
});`;

/** CommonJS dependencies load Node.js modules with `require`. */
const REQUIRE = `import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);`;

export class Bundles {
  /** The output directory, which mirrors the layout under `root`. */
  readonly folder: string = newFolder('dsys-programs-');

  /** `files` are below `root`. */
  constructor(root: string, files: readonly string[]) {
    buildSync({
      entryPoints: files.map((file) => join(root, file)),
      outbase: root,
      outdir: this.folder,
      outExtension: { '.js': '.ts' },
      bundle: true,
      platform: 'node',
      format: 'esm',
      splitting: true, // Share package code between the programs.
      conditions: ['@dsys/source'],
      banner: { js: REQUIRE },
      logLevel: 'warning',
    });

    writeFileSync(join(this.folder, 'register.mjs'), REGISTER + POLYFILLS);
  }

  /** Returns the Node.js arguments that run one of the files. */
  argv(file: string): string[] {
    return [...this.flags, this.path(file)];
  }

  path(file: string): string {
    return join(this.folder, file.replace(/\.\w+$/, '.ts'));
  }

  get flags(): string[] {
    return ['--import', pathToFileURL(join(this.folder, 'register.mjs')).href];
  }
}
