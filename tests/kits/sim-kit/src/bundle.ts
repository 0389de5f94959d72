/** A system and the engine as one file that Node and its workers can load. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { BadInput } from './bad-input.ts';
import type { Engine } from './engine.ts';
import type { Place } from './systems.ts';

/** A bundle that has been loaded. */
export interface Bundle {
  readonly engine: Engine;
  /** Its file, for workers. */
  readonly url: URL;
  /** Removes the file. */
  [Symbol.dispose](): void;
}

/** Bundles and loads. Throws `BadInput` for a file that can't be read as what it should be. */
export async function bundle(root: string, place: Place): Promise<Bundle> {
  const written = await bundleAll(root, [place]);
  try {
    const { engines } = (await import(written.url.href)) as { engines: ReadonlyMap<string, Engine> };
    return { ...written, engine: engines.get(place.name)! };
  } catch (error) {
    written[Symbol.dispose]();
    throw new BadInput(`${place.file}: ${(error as Error).message}`, { cause: error });
  }
}

/** Several systems in one file for workers, with plugins that may change what is read: they share their protocol, and what an engine makes of it. */
export async function bundleAll(
  root: string,
  places: readonly Place[],
  plugins: Plugin[] = [],
): Promise<Omit<Bundle, 'engine'>> {
  const folder = mkdtempSync(join(tmpdir(), 'dsys-sim-'));
  const remove = () => rmSync(folder, { recursive: true, force: true });
  const outfile = join(folder, 'systems.mjs');
  const worker = JSON.stringify(fileURLToPath(new URL('worker.ts', import.meta.url)));
  const imports = places.map(({ file }, i) => `import * as system${i} from ${JSON.stringify(join(root, file))};`);
  const entries = places.map(({ name, isInTable }, i) => {
    const key = JSON.stringify(name);
    return `[${key}, system${i}${isInTable ? `.systems[${key}]` : ''}]`;
  });

  try {
    await build({
      stdin: {
        contents: `${imports.join('\n')}
import { enginesOf } from ${worker};
export const engines = enginesOf([${entries.join()}]);
`,
        resolveDir: root,
        loader: 'ts',
      },
      bundle: true,
      outfile,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      conditions: ['@dsys/source'],
      sourcemap: 'inline',
      logLevel: 'silent',
      plugins,
    });
    return { url: pathToFileURL(outfile), [Symbol.dispose]: remove };
  } catch (error) {
    remove();
    throw new BadInput(`${places.map(({ file }) => file).join()}: ${(error as Error).message}`, { cause: error });
  }
}
