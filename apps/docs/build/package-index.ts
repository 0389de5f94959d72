/** The list of packages on the reference's first page and in its sidebar, in the order of the repository's README. */
import { posix } from 'node:path';
import type { DeclarationReflection } from 'typedoc';
import { blocks, table } from './comments.ts';
import { readText } from './page-files.ts';
import { workspaceOf } from './paths.ts';

/** A package that is not listed here is a supporting package. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Main packages': ['transport', 'raft', 'paxos', 'pbft', 'hashring', 'bloom', 'cms', 'hll'],
  'Built on these packages': ['kv', 'quorum', 'sim', 'chaos', 'check', 'theorems', 'generals'],
};

interface PackageGroup {
  readonly title: string;
  readonly folders: readonly string[];
}

/** Groups the packages by their folders' names. A partial reference may lack some groups. */
export function groupPackages(packages: readonly DeclarationReflection[]): PackageGroup[] {
  const present = ['cli', ...packages.map(({ name }) => posix.basename(name))];
  const listed = Object.values(GROUPS).flat();
  const supporting = present.filter((folder) => !listed.includes(folder));
  return Object.entries({ ...GROUPS, 'Supporting packages': supporting })
    .map(([title, folders]) => ({ title, folders: folders.filter((folder) => present.includes(folder)) }))
    .filter(({ folders }) => folders.length > 0);
}

/** Returns the Markdown of the reference's first page. */
export function indexPage(groups: readonly PackageGroup[]): string {
  const rowOf = (folder: string): string[] => {
    const { name, description } = JSON.parse(readText(`${workspaceOf(folder)}/package.json`));
    return [`[${name}](${folder}/index.md)`, description];
  };
  const sections = groups.map(({ title, folders }) =>
    blocks(`## ${title}`, table('summary-table', ['Package', 'Description'], folders.map(rowOf))),
  );
  return `${blocks('# API reference', ...sections)}\n`;
}
