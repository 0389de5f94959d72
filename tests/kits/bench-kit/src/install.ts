/** Copies packages into a flat `node_modules` folder, as npm installs them, without the links of a workspace. */
import { cpSync, existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** Returns the folder of the package that the file `from`, a path or a URL, would import by this name. */
export function findPackage(name: string, from: string): string {
  const places = (createRequire(from).resolve.paths(name) ?? []).map((folder) => join(folder, name));
  const found = places.find((place) => existsSync(place));
  if (found === undefined) throw new Error(`${name} cannot be found from ${from}. Install the workspace.`);
  return realpathSync(found);
}

/** Copies the package in the folder `source`, and its dependencies, into a project. */
export function install(project: string, source: string): void {
  const manifest = join(source, 'package.json');
  const { name, dependencies = {} } = JSON.parse(readFileSync(manifest, 'utf8'));
  const target = join(project, 'node_modules', name);
  if (existsSync(target)) return;

  const parts = name.startsWith('@dsys/') ? ['package.json', 'dist'] : readdirSync(source);
  for (const part of parts) {
    if (part !== 'node_modules') cpSync(join(source, part), join(target, part), { recursive: true });
  }
  for (const dependency of Object.keys(dependencies)) install(project, findPackage(dependency, manifest));
}
