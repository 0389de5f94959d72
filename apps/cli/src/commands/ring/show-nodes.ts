import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { type Column, plural, table } from '../../shared/table.ts';
import { memberOf } from './listing.ts';
import { nodesOption, readNodes } from './nodes.ts';

interface Options {
  readonly nodes: string;
  readonly dialect?: string | undefined;
}

const COLUMNS: readonly Column[] = [
  { title: 'from' },
  { title: 'node' },
  { title: 'weight', align: 'right' },
  { title: 'zone' },
];

const whole = (text: string): string => showText(text, Number.POSITIVE_INFINITY);

/** `dsys ring nodes`: shows how a list of nodes is read. */
export const nodesCommand: CommandSpec<Options> = {
  name: 'nodes',
  summary: 'show how a list of nodes is read',
  description:
    'Prints the format that was detected, each node with its line, weight and zone, and the headings and columns that were ignored. ' +
    'All ring commands read a list in this way.',
  options: [nodesOption(), new Option('--dialect <name>', 'dialect of a ring in bytes (default: dsys)')],
  json: 'one JSON object: kind "dsys-ring-nodes"',
  examples: [['dsys ring nodes --nodes servers.txt', 'check a list before you plan with it']],
  async run(context, options) {
    const {
      source,
      nodes,
      reading,
      warnings: messages,
    } = await readNodes(context, '--nodes', options.nodes, options.dialect);
    const { format, locations, ignored } = reading;
    const members = nodes.map((node, i) => ({ ...memberOf(node), from: locations[i] ?? source }));
    if (options.json) {
      const warnings = messages.map((message) => ({ kind: 'spelling', message }));
      await context.writeJson({ kind: 'dsys-ring-nodes', version: 1, format, nodes: members, ignored, warnings });
      return EXIT.ok;
    }

    const rows = members.map(({ from, id, weight, zone }) => [
      whole(from),
      whole(id),
      String(weight),
      whole(zone) || '-',
    ]);

    let text = `${context.bold(plural(nodes.length, 'node'))}: ${whole(format)}\n\n${table(context, COLUMNS, rows)}`;
    if (ignored.length > 0) text += `\n${ignored.map((what) => `  ignored: ${whole(what)}\n`).join('')}`;
    await context.write(text);
    return EXIT.ok;
  },
};
