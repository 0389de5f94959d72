/**
 * Generates a page for each example, with its description, its command and its source. Its title, group, description
 * and command come from the example's row in `examples/README.md`.
 */
import { posix } from 'node:path';
import { demoted, moved } from './manual.ts';
import { listing, readText, WIDE_LAYOUT } from './page-files.ts';
import { anchorOf, entriesOf, exampleEntries, isFolder, LANGUAGES, pageOf } from './repository-files.ts';

interface Row {
  readonly title: string;
  /** The URL of the example's page, from the root of the site. */
  readonly url: string;
  /** The file to read first, relative to `examples/`. */
  readonly mainFile: string;
  readonly description: string;
  readonly command: string;
}

/** Returns the example that a file belongs to: its group, and its name in that group. */
const entryOf = (file: string): string => file.split('/').slice(0, 2).join('/');
const urlOf = (file: string): string => `/examples/${posix.basename(entryOf(file), '.ts')}.html`;

/** Returns the sections of the README that list examples. */
export function exampleGroups(readme: string = readText('examples/README.md')): { name: string; rows: Row[] }[] {
  return readme.split(/^## /m).flatMap((section) => {
    const rows = [...section.matchAll(/^\| \[(.+?)\]\((.+?)\) \| (.+) \| (.+) \|$/gm)].map((cells): Row => {
      const [, title = '', mainFile = '', description = '', command = ''] = cells;
      return { title, url: urlOf(mainFile), mainFile, description, command };
    });
    return rows.length > 0 ? { name: section.split('\n')[0]!, rows } : [];
  });
}

/** Returns the pages of `examples/` by their path in the site. */
export function examplePages(readme: string = readText('examples/README.md')): Map<string, string> {
  const rows = exampleGroups(readme).flatMap((group) => group.rows);
  const pages = new Map([['examples/index.md', overviewPage(readme)]]);
  for (const entry of exampleEntries()) {
    const files = filesOf(`examples/${entry}`);
    // A folder without sources holds data that an example has written.
    const row = rows.find(({ mainFile }) => entryOf(mainFile) === entry) ?? defaultRow(entry, files);
    if (row) pages.set(pageOf(`examples/${entry}`)!, examplePage(entry, row, files));
  }
  return pages;
}

/** The README's list, with links to the top of each page. It leaves the commands to those pages. */
function overviewPage(readme: string): string {
  const fileInFolderLink = /(?<=^\| \[[^`\]]+\]\([\w-]+\/[\w-]+)\/[^)]*/gm;
  const thirdColumn = /(?<=^\| .+ \| .+ \|) .+ \|$/gm;
  const list = readme.slice(readme.search(/^## /m)).replace(fileInFolderLink, '').replace(thirdColumn, '');
  return [
    `---\nsearch: false\n${WIDE_LAYOUT}\n---`,
    '# Examples',
    'Programs to copy. Each page has the source, and the command that runs it.',
    moved(list, 'examples', 'examples'),
  ].join('\n\n');
}

function defaultRow(entry: string, files: readonly string[]): Row | undefined {
  const main = files.find((file) => file.endsWith('/main.ts')) ?? files.find((file) => file.endsWith('.ts'));
  if (main === undefined) return undefined;
  const mainFile = posix.relative('examples', main);
  // A folder without `main.ts` holds code that other examples import.
  const isProgram = mainFile === entry || mainFile.endsWith('/main.ts');
  const command = isProgram ? `\`node ${mainFile}\`` : '';
  return { title: posix.basename(entry), url: urlOf(entry), mainFile, description: '', command };
}

function examplePage(entry: string, { title, mainFile, description, command }: Row, files: readonly string[]): string {
  const path = `examples/${entry}`;
  const readme = files.find((file) => file === `${path}/README.md`);
  const isMain = (file: string): number => Number(file === `examples/${mainFile}`);
  const sources = files.filter((file) => file !== readme).sort((a, b) => isMain(b) - isMain(a));
  const names = sources.map((file) => posix.relative(path, file) || posix.basename(entry));
  return [
    `---\n${WIDE_LAYOUT}\n---`,
    `# Example: ${title}`,
    moved(description, 'examples', 'examples'),
    ...instructions(command),
    readme ? demoted(moved(readText(readme), path, 'examples')) : '',
    '## Source',
    names.length > 1 ? names.map((name) => `[\`${name}\`](#${anchorOf(name)})`).join(' · ') : '',
    ...names.map((name, i) => `### ${name} {#${anchorOf(name)}}\n\n${listing(sources[i]!)}`),
  ].join('\n\n');
}

/** Explains a cell such as "`command [--flag]` in the root". Without a command, the example's README has the steps. */
function instructions(cell: string): string[] {
  const [, command, flags, place] = /^`([^`]+?)(?: \[([^`]+)\])?` ?(.*)$/.exec(cell) ?? [];
  if (command === undefined) return [];
  // With this condition, the packages need no build.
  const fromSources = command.replace('node ', 'node --conditions=@dsys/source ');
  return [
    `Run it ${place || 'in the `examples` folder of your clone'}${flags ? `, optionally with \`${flags}\`` : ''}:`,
    `\`\`\`sh\n${fromSources}\n\`\`\``,
  ];
}

function filesOf(path: string): string[] {
  if (isFolder(path)) return entriesOf(path).flatMap((name) => filesOf(`${path}/${name}`));
  return posix.extname(path) in LANGUAGES ? [path] : [];
}
