/**
 * Merges the changelogs into one page. Changesets repeats a change in each of its packages, and the page has it once. The
 * changelog in the repository's root has the changes to all packages.
 */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { moved } from './manual.ts';
import { readText } from './page-files.ts';
import { ROOT } from './paths.ts';
import { entriesOf } from './repository-files.ts';

/**
 * The page's heading for each heading of a changelog, in the page's order. Text before the first one is a note. Changesets
 * writes all but the first, which a maintainer adds for changes that are silent or can stop a running cluster.
 */
const HEADINGS: ReadonlyMap<string | undefined, string | undefined> = new Map([
  [undefined, undefined],
  ['Before You Upgrade', 'Before you upgrade'],
  ['Major Changes', 'Breaking changes'],
  ['Minor Changes', 'Features and changes'],
  ['Patch Changes', 'Fixes and small changes'],
]);

// Search should lead to the guides, which describe the current behaviour.
const INTRODUCTION = `---
search: false
outline: 2
---

# Changelog

All packages share one version. Changes to \`core\` also affect the protocols and stores that run on it.
[Upgrading](../guide/upgrading.md) has the procedure, and the steps from the previous release. For releases before 0.13.0, run
\`git show e1c79191c:packages/NAME/CHANGELOG.md\` in a clone.`;

const ROOT_FOLDER = '.';

interface Change {
  readonly version: string;
  readonly heading: string | undefined;
  /** The Markdown of a note, or of a list item without its marker. */
  readonly text: string;
  readonly packages: string[];
}

/** Returns the page for these changelogs, which are keyed by their folders. */
export function changelogPage(changelogs: ReadonlyMap<string, string> = readChangelogs()): string {
  const changes = merged([...changelogs].flatMap(([folder, markdown]) => changesIn(folder, markdown)));
  const versions = [...new Set(changes.map(({ version }) => version))];
  versions.sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));

  const item = ({ packages, text }: Change): string =>
    `- **${packages.includes(ROOT_FOLDER) ? 'All packages' : packages.join(', ')}:** ${text}`;

  const blocks = [INTRODUCTION];
  for (const version of versions) {
    blocks.push(`## ${version}`);
    for (const [heading, title] of HEADINGS) {
      const listed = changes.filter((change) => change.version === version && change.heading === heading);
      if (title === undefined) blocks.push(...listed.map(({ text }) => text));
      else if (listed.length > 0) blocks.push(`### ${title}`, ...listed.map(item));
    }
  }
  return `${blocks.join('\n\n')}\n`;
}

function readChangelogs(): Map<string, string> {
  const folders = ['packages', 'apps']
    .flatMap((parent) => entriesOf(parent).map((name) => `${parent}/${name}`))
    .filter((folder) => existsSync(join(ROOT, folder, 'CHANGELOG.md')));
  return new Map([ROOT_FOLDER, ...folders].map((folder) => [folder, readText(posix.join(folder, 'CHANGELOG.md'))]));
}

function changesIn(folder: string, markdown: string): Change[] {
  const changes: Change[] = [];
  for (const release of moved(markdown, folder, 'reference').split(/^## /m).slice(1)) {
    const [version = ''] = release.split('\n');
    if (!/^\d/.test(version)) continue;

    for (const section of release.slice(version.length).split(/^(?=### )/m)) {
      const [line = '', heading] = /^### (.*)/.exec(section) ?? [];
      if (!HEADINGS.has(heading))
        throw new Error(`${folder}/CHANGELOG.md has the unknown heading "${heading}"; remove it`);

      const body = section.slice(line.length);
      const items = heading === undefined ? [body] : body.split(/^- /m);
      for (const text of items.map((item) => item.trim()).filter(Boolean)) {
        changes.push({ version, heading, text, packages: [posix.basename(folder)] });
      }
    }
  }
  return changes;
}

/** Joins the copies of each change. If their headings differ, the most significant one counts. */
function merged(changes: readonly Change[]): Change[] {
  const unique = new Map<string, Change>();
  for (const heading of HEADINGS.keys()) {
    for (const change of changes.filter((each) => each.heading === heading)) {
      const key = `${change.version} ${change.text}`;
      const first = unique.get(key) ?? { ...change, packages: [] };
      first.packages.push(...change.packages);
      unique.set(key, first);
    }
  }
  return [...unique.values()];
}
