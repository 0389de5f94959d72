/** A clone with the real `add.mjs` and three tiny packages, so that a test can change their version without a build. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/check/program.ts';

/** Stands in for `run.mjs tarballs FOLDER NAME …`. */
const COPY_TARBALLS = `
import { copyFileSync, readdirSync } from 'node:fs';
const [, folder, ...names] = process.argv.slice(2);
const packed = new URL('../packed/', import.meta.url);
for (const file of readdirSync(packed))
  if (names.includes('@dsys/' + file.split('-')[1])) copyFileSync(new URL(file, packed), folder + '/' + file);
`;

export interface MiniatureClone {
  /** The path of its `add.mjs`. */
  readonly add: string;
  /** The folder with the tarballs of the current version. */
  readonly packed: string;
  /** Packs a version. `hashring` and `bloom` export that version, followed by the version of the `hash` that they load. */
  release(version: string): void;
}

export function miniatureClone(root: string): MiniatureClone {
  cpSync(join(ROOT, 'scripts'), join(root, 'scripts'), { recursive: true });
  writeFileSync(join(root, 'scripts/run.mjs'), COPY_TARBALLS);
  mkdirSync(join(root, 'apps'));
  const packed = join(root, 'packed');

  function release(version: string): void {
    rmSync(packed, { recursive: true, force: true });
    mkdirSync(packed);
    const dsysDigest = version.replaceAll('.', '');
    const peers = {
      peerDependencies: { '@dsys/hash': `^${version}` },
      peerDependenciesMeta: { '@dsys/hash': { optional: true } },
    };
    for (const name of ['hash', 'hashring', 'bloom']) {
      const folder = join(root, 'packages', name);
      const manifest = { name: `@dsys/${name}`, version, dsysDigest, ...(name === 'hash' ? {} : peers) };
      const value = name === 'hash' ? `'${version}'` : `'${version} ' + require('@dsys/hash')`;
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
      writeFileSync(join(folder, 'index.js'), `module.exports = ${value};\n`);
      execFileSync('tar', ['-czf', `dsys-${name}-${dsysDigest}.tgz`, '-C', '../packages', name], { cwd: packed });
    }
  }
  return { add: join(root, 'scripts/add.mjs'), packed, release };
}
