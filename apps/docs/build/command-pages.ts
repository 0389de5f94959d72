/**
 * Generates the reference of the `dsys` command: its README, and a page per command family. The source is
 * `apps/cli/help.txt`, which a test keeps equal to the commands' `--help`. The site cannot run the command itself,
 * because `npm start` does not install its dependencies.
 */
import { blocks, table } from './comments.ts';
import { moved } from './manual.ts';
import { readText } from './page-files.ts';

const FOLDER = 'reference/cli';

/** The help of one command, in the parts that commander prints. */
interface Help {
  /** The command without its arguments, such as `dsys raft add`. */
  readonly name: string;
  readonly usage: string;
  /** The command's line in the list of its parent. */
  readonly summary: string;
  readonly description: string;
  /** The indented lines under each heading, such as "Options". */
  readonly lists: ReadonlyMap<string, readonly string[]>;
}

/** Returns the Markdown of each page, by its path. */
export function commandPages(helpText: string = readText('apps/cli/help.txt')): Map<string, string> {
  const commands = parse(helpText);
  const families = childrenOf('dsys', commands);
  const rows = families.map((family) => [`[\`${family.name}\`](${fileOf(family)})`, sentence(family.summary)]);
  const index = blocks(
    moved(readText('apps/cli/README.md'), 'apps/cli', FOLDER).trimEnd(),
    '## All commands',
    table('summary-table', ['Command', 'Description'], rows),
  );

  const pages = new Map([[`${FOLDER}/index.md`, `${index}\n`]]);
  for (const family of families) {
    pages.set(`${FOLDER}/${fileOf(family)}`, `${familyPage(family, childrenOf(family.name, commands))}\n`);
  }
  return pages;
}

/** Returns the sidebar's entry for each family. */
export function commandLinks(): { text: string; link: string }[] {
  const families = childrenOf('dsys', parse(readText('apps/cli/help.txt')));
  return families.map((family) => ({ text: family.name, link: `/${FOLDER}/${fileOf(family)}` }));
}

/** A command's help follows that of its parent. */
function parse(helpText: string): Help[] {
  const summaries = new Map<string, string>();
  const commands: Help[] = [];
  for (const text of helpText.split(/^Usage: /m).slice(1)) {
    const [usage = '', ...paragraphs] = text.trim().split('\n\n');
    const name = usage.replace(/ [[<].*/, '');

    const prose: string[] = [];
    const lists = new Map<string, string[]>();
    for (const paragraph of paragraphs) {
      const [heading = '', ...lines] = paragraph.split(/\n {2}/);
      if (lines.length === 0) prose.push(escaped(paragraph));
      else lists.set(heading.replace(/:$/, ''), lines);
    }

    for (const [term, summary] of (lists.get('Commands') ?? []).map(columnsOf)) {
      summaries.set(`${name} ${term.split(' ')[0]}`, escaped(summary));
    }
    commands.push({ name, usage, summary: summaries.get(name) ?? '', description: blocks(...prose), lists });
  }
  return commands;
}

function columnsOf(line: string): [term: string, description: string] {
  const [term = '', ...description] = line.split(/ {2,}/);
  return [term, description.join(' ')];
}

function childrenOf(parent: string, commands: readonly Help[]): Help[] {
  return commands.filter(({ name }) => name.replace(/ \S+$/, '') === parent && name !== parent);
}

const fileOf = (family: Help): string => `${family.name.replace('dsys ', '')}.md`;

function familyPage(family: Help, commands: readonly Help[]): string {
  const shared =
    'All commands share their [exit codes](index.md#exit-codes) and their [JSON output](index.md#json-output).';
  if (commands.length === 0) return blocks(`# ${family.name}`, body(family), shared);

  const rows = commands.map(({ name, summary }) => [`[\`${name}\`](#${name.replaceAll(' ', '-')})`, sentence(summary)]);
  return blocks(
    `# ${family.name}`,
    `${sentence(family.summary)} ${shared}`,
    table('summary-table', ['Command', 'Description'], rows),
    ...commands.map((command) => blocks(`## ${command.name}`, body(command))),
  );
}

/** Like a function's page, a command has its examples before its options. */
function body({ usage, summary, description, lists }: Help): string {
  const tables = [...lists]
    .filter(([heading]) => heading !== 'Examples')
    .map(([heading, lines]) => {
      const rows = lines.map(columnsOf).filter(([term]) => term !== '-h, --help');
      const cells = rows.map(([term, text]) => [`\`${term}\``, escaped(text)]);
      return table('summary-table flag-table', [escaped(heading), 'Description'], cells);
    });
  const examples = lists.get('Examples') ?? [];
  return blocks(
    sentence(summary),
    `\`\`\`txt\n${usage}\n\`\`\``,
    description,
    examples.length > 0 ? `\`\`\`sh\n${examples.join('\n')}\n\`\`\`` : '',
    ...tables,
  );
}

const sentence = (summary: string): string => `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;

/** Turns plain text into Markdown, with flags and URLs as code. */
function escaped(text: string): string {
  return text.replace(/(?<![\w-])--[a-z][a-z-]*|https?:\/\/[^\s,)"]*\w|[\\`*_<>[\]{}&]/g, (match) =>
    match.length > 1 ? `\`${match}\`` : `&#${match.charCodeAt(0)};`,
  );
}
