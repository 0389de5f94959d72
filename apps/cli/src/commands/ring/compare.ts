import { type Comparison, compare } from '@dsys/hashring/compat';
import { Option } from 'commander';
import { type CommandSpec, integerOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { type KeyOptions, keyOptions, openKeys } from '../../shared/keys.ts';
import { type Column, count, percent, plural, table } from '../../shared/table.ts';
import { type Moves, sampledMoves } from './moves.ts';
import { nodesOption, readNodes } from './nodes.ts';
import { type Placed, placeByName, warn, weightUnitOption } from './placements.ts';

interface Options extends KeyOptions {
  readonly a: string;
  readonly b: string;
  readonly nodes: string;
  readonly points?: number | undefined;
  readonly weightUnit?: number | undefined;
}

/** `dsys ring compare`: checks whether two clients agree. */
export const compareCommand: CommandSpec<Options> = {
  name: 'compare',
  summary: 'show the share of keys that two clients send to different nodes, and why',
  description:
    'Places the same nodes with two algorithms. Exits with 1 if any key has a different owner, so a script can check that ' +
    'two clients agree. Use the node names that the clients use, usually host:port.',
  options: [
    new Option(
      '--a <name>',
      'a dialect (client compatibility mode; see dsys ring dialects) or a strategy',
    ).makeOptionMandatory(),
    new Option('--b <name>', 'the dialect or strategy to compare with').default('dsys'),
    nodesOption(),
    integerOption('--points <n>', 'virtual nodes per unit of weight, if the dialect allows a choice', 1, 65_536),
    weightUnitOption(),
    ...keyOptions(),
  ],
  json: 'one JSON object: kind "dsys-ring-comparison"',
  examples: [
    [
      'dsys ring compare --a libmemcached --b dsys --nodes 10.0.0.1:11211,10.0.0.2:11211,10.0.0.3:11211',
      'show what a migration from libmemcached would move',
    ],
    [
      'dsys ring compare --a twemproxy:md5 --b libmemcached-weighted --nodes servers.txt',
      'does the proxy agree with the clients?',
    ],
    ['dsys ring compare --a maglev --b rendezvous --nodes servers.txt --keys keys.txt', 'two strategies, on real keys'],
  ],
  async run(context, options) {
    const list = await readNodes(context, '--nodes', options.nodes);
    const a = placeByName(list, options.a, options);
    const b = placeByName(list, options.b, options);
    warn(context, a, b);

    const source = await openKeys(context, options);
    const comparison = compare(
      () => a.placement as never,
      () => b.placement as never,
      a.placement.nodes,
    );
    const moves = source === undefined ? undefined : await sampledMoves(a, b, source);

    if (options.json) {
      await context.writeJson(reportOf(options, comparison, moves));
    } else {
      await context.write(textOf(context, a, b, comparison, moves));
    }

    const differ = comparison.moved > 0 || (moves !== undefined && moves.summary.moved > 0);
    return differ ? EXIT.finding : EXIT.ok;
  },
};

/** The output of `--json`. Fields are added, never removed or changed. */
interface Report {
  readonly kind: 'dsys-ring-comparison';
  readonly version: 1;
  readonly a: string;
  readonly b: string;
  /** Share of all keys, 0..1. */
  readonly moved: number;
  readonly method: string;
  /** Half-width of the 95 % confidence interval for `moved`; 0 when exact. */
  readonly error: number;
  readonly sampleSize: number;
  readonly flows: Comparison['flows'];
  readonly differences: Comparison['differences'];
  readonly sentence: string;
  readonly keys: Moves['summary']['keys'];
}

function reportOf({ a, b }: Options, comparison: Comparison, moves: Moves | undefined): Report {
  const { moved, method, error, sampleSize, flows, differences, sentence } = comparison;
  const keys = moves?.summary.keys ?? null;
  const found = { moved, method, error, sampleSize, flows, differences, sentence, keys };
  return { kind: 'dsys-ring-comparison', version: 1, a, b, ...found };
}

function textOf(context: Context, a: Placed, b: Placed, comparison: Comparison, moves: Moves | undefined): string {
  const { moved, flows, sentence } = comparison;
  const keys = moves?.summary.keys;
  const onKeys = keys
    ? `  ${count(keys.moved)} of your ${plural(keys.count, 'key')} (${percent(keys.moved / keys.count)}) go elsewhere.\n`
    : '';
  const heading = `${context.bold(plural(a.members.length, 'node'))}\n  a  ${a.title}\n  b  ${b.title}\n`;
  const text = `${heading}\n${context.wrapped(sentence)}${onKeys}`;
  if (moved === 0) return text;

  const columns: Column[] = [{ title: 'a sends to' }, { title: 'b sends to' }, { title: 'share', align: 'right' }];
  const rows = flows.slice(0, MAX_FLOWS).map(({ from, to, share }) => [showText(from), showText(to), percent(share)]);
  const rest = flows.length - rows.length;
  const more = rest === 0 ? '' : `  ${context.dim(`and ${plural(rest, 'smaller flow')}; --json has them all`)}\n`;
  return `${text}\n${table(context, columns, rows)}${more}`;
}

const MAX_FLOWS = 20;
