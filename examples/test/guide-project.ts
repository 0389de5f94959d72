/** Turns the code blocks of a guide into a project. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/** A block that starts with a file name in a comment becomes that file. It reads the page up to the text `until`. */
export function writeGuideFiles(project: string, guide: string, until?: string): void {
  const page = readFileSync(new URL(`../../apps/docs/guide/${guide}.md`, import.meta.url), 'utf8');
  const part = until === undefined ? page : page.split(until)[0]!;
  for (const [, name, code] of part.matchAll(/^\/\/ ([\w/]+\.m?js)\n(.*?)^```/gms)) {
    mkdirSync(dirname(join(project, name!)), { recursive: true });
    writeFileSync(join(project, name!), code!);
  }
}

/** Installs a bundle of the sources of `@dsys/kv`. */
export async function installKv(project: string): Promise<void> {
  const outdir = join(project, 'node_modules/@dsys/kv');
  await build({
    absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
    entryPoints: { index: '@dsys/kv', 'etcd-client': '@dsys/kv/etcd-client', 'etcd-server': '@dsys/kv/etcd-server' },
    outdir,
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
  });
  const manifest = { name: '@dsys/kv', type: 'module', exports: { '.': './index.js', './*': './*.js' } };
  writeFileSync(join(outdir, 'package.json'), JSON.stringify(manifest));
}
