/** Where systems are, and what they are called. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BadInput } from './bad-input.ts';

/** A file that exports a system. */
export interface Place {
  readonly name: string;
  /** From the root, with slashes. */
  readonly file: string;
  /** The file has a table of systems, `systems`, and this one is in it by its name. */
  readonly isInTable?: true;
}

/** Returns all scenarios, sorted by name. Throws `BadInput` if a name is used twice. */
export function findSystems(root: string): Place[] {
  const places: Place[] = [];
  for (const folder of foldersIn(root, 'packages')) {
    for (const name of filesIn(join(root, 'packages', folder, 'sim'))) {
      const file = `packages/${folder}/sim/${name}`;
      const [, own] = /^(.+)\.system\.ts$/.exec(name) ?? [];
      if (name === 'system.ts') {
        places.push({ name: folder, file });
      } else if (own !== undefined) {
        places.push({ name: own, file });
      } else if (name.endsWith('.systems.ts')) {
        for (const each of namesInTable(readFileSync(join(root, file), 'utf8'))) {
          places.push({ name: each, file, isInTable: true });
        }
      }
    }
  }

  for (const group of foldersIn(root, 'examples')) {
    for (const name of foldersIn(root, `examples/${group}`)) {
      const file = `examples/${group}/${name}/system.ts`;
      if (existsSync(join(root, file))) places.push({ name, file });
    }
  }

  places.sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const [i, { name, file }] of places.entries()) {
    if (places[i + 1]?.name === name) {
      throw new BadInput(`${file} and ${places[i + 1]!.file} are both called ${name}: rename one of them`);
    }
  }

  return places;
}

/** The keys of `export const systems = { … }`, each at the beginning of a line as the formatter has them: nothing need be run to list them. */
function namesInTable(source: string): string[] {
  const table = source.slice(source.search(/^export const systems\b/m));
  return Array.from(table.matchAll(/^ {2}(?:'([^']+)'|(\w+)): /gm), ([, quoted, plain]) => quoted ?? plain!);
}

/** The one of this name. Throws `BadInput` with the names that there are. */
export function systemPlace(places: readonly Place[], name: string): Place {
  const found = places.find((place) => place.name === name);
  if (found !== undefined) return found;
  throw new BadInput(
    `there is no system ${JSON.stringify(name)}; there are ${places.map((each) => each.name).join(', ')}`,
  );
}

const foldersIn = (root: string, parent: string): string[] =>
  readdirSync(join(root, parent), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules')
    .map(({ name }) => name)
    .sort();

const filesIn = (folder: string): string[] => (existsSync(folder) ? readdirSync(folder).sort() : []);
