import { type CommandSpec, numberOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { type KeyOptions, type KeySource, keyOptions, openKeys, skippedLinesText } from '../../shared/keys.ts';
import { byteSize, type Column, count, percent, plural, table } from '../../shared/table.ts';
import { nodesOption, readNodes } from './nodes.ts';
import { expectedShares, type Placed, type PlacementOptions, place, placementOptions, warn } from './placements.ts';

interface Options extends PlacementOptions, KeyOptions {
  readonly nodes: string;
  readonly failAbove?: number | undefined;
}

/** `dsys ring ownership`: shows the share of each node. */
export const ownershipCommand: CommandSpec<Options> = {
  name: 'ownership',
  summary: 'show each node’s and zone’s share of the key space and of your keys',
  description:
    'Prints the share of the key space that each node and zone owns, next to the share expected from its weight. ' +
    'If you pass keys, it counts them too. The last line compares the most loaded node with its fair share: 1.00 is perfect. ' +
    'Use this ratio for capacity planning.',
  options: [
    nodesOption(),
    ...placementOptions(),
    ...keyOptions(),
    numberOption(
      '--fail-above <ratio>',
      'exit with 1 when a node has more than this many times its fair share',
      1,
      1_000_000,
    ),
  ],
  json: 'one JSON object: kind "dsys-ring-ownership"',
  examples: [
    ['dsys ring ownership --nodes a,b,c=2', 'three nodes, the last one twice as large'],
    ['seq 1 1000000 | dsys ring ownership --nodes servers.txt', 'with real keys, one per line'],
    [
      'dsys ring ownership --nodes servers.txt --dialect libmemcached-weighted',
      'with the placement that your existing clients use',
    ],
    [
      'dsys ring ownership --nodes servers.txt --fail-above 1.25 --json',
      'in a script: exit code 1 when the shares are too uneven',
    ],
  ],
  async run(context, options) {
    const list = await readNodes(context, '--nodes', options.nodes, options.dialect);
    const placed = place(list, options);
    warn(context, placed);

    const source = await openKeys(context, options);
    const counted = source === undefined ? undefined : await countKeys(placed, source);
    const shown = counted?.count === 0 ? undefined : counted;
    const report = reportOf(placed, shown);
    if (options.json) {
      await context.writeJson(report);
    } else {
      await context.write(textOf(context, placed, report));
    }

    const worst = report.keys?.maxOverMean ?? report.maxOverMean;
    return options.failAbove !== undefined && worst > options.failAbove ? EXIT.finding : EXIT.ok;
  },
};

/** Keys and bytes of each node, in the order of the members. */
interface Counted {
  readonly source: string;
  readonly count: number;
  readonly emptyLines: number;
  readonly perNode: readonly number[];
  readonly bytesPerNode: readonly number[] | undefined;
}

async function countKeys({ ownerIndex, members }: Placed, source: KeySource): Promise<Counted> {
  const perNode = new Array<number>(members.length).fill(0);
  const bytesPerNode = new Array<number>(members.length).fill(0);
  let sized = false;
  const read = await source.each(({ keys, sizes }) => {
    sized = sizes !== undefined;
    for (let i = 0; i < keys.length; i++) {
      const owner = ownerIndex(keys[i]!);
      perNode[owner]!++;
      if (sizes !== undefined) bytesPerNode[owner]! += sizes[i]!;
    }
  });
  return { ...read, source: source.name, perNode, bytesPerNode: sized ? bytesPerNode : undefined };
}

/** The output of `--json`. Fields are added, never removed or changed. */
interface Report {
  readonly kind: 'dsys-ring-ownership';
  readonly version: 1;
  readonly strategy: string;
  readonly dialect: string | null;
  readonly pointsPerNode: number | null;
  readonly fingerprint: string | null;
  /** `expected` if the strategy has no exact shares. The shares are then the limit over many keys. */
  readonly sharesAre: 'exact' | 'expected';
  readonly nodes: readonly ({ readonly id: string; readonly weight: number; readonly zone: string } & Part)[];
  readonly zones: readonly ({ readonly zone: string } & Part)[];
  readonly maxOverMean: number;
  readonly keys: {
    readonly source: string;
    readonly count: number;
    readonly emptyLines: number;
    readonly maxOverMean: number;
    readonly bytes?: number;
  } | null;
}

/** Shares are 0..1; keys and bytes are there when keys were given. */
interface Part {
  readonly share: number;
  readonly expected: number;
  readonly keys?: number;
  readonly bytes?: number;
}

function reportOf(placed: Placed, counted: Counted | undefined): Report {
  const { ring, members, shares } = placed;
  const expected = expectedShares(members);
  const nodes = members.map(({ id, weight, zone }, i) => ({
    id,
    weight,
    zone,
    share: shares[i]!,
    expected: expected[i]!,
    ...(counted === undefined ? {} : { keys: counted.perNode[i]! }),
    ...(counted?.bytesPerNode === undefined ? {} : { bytes: counted.bytesPerNode[i]! }),
  }));

  const worst = (part: (i: number) => number): number =>
    members.reduce((max, _, i) => Math.max(max, part(i) / expected[i]!), 0);
  return {
    kind: 'dsys-ring-ownership',
    version: 1,
    strategy: placed.strategy,
    dialect: ring?.dialect.name ?? null,
    pointsPerNode: ring?.pointsPerNode ?? null,
    fingerprint: ring?.fingerprint ?? null,
    sharesAre: placed.sharesAre,
    nodes,
    zones: zonesOf(nodes),
    maxOverMean: worst((i) => shares[i]!),
    keys:
      counted === undefined
        ? null
        : {
            source: counted.source,
            count: counted.count,
            emptyLines: counted.emptyLines,
            maxOverMean: worst((i) => counted.perNode[i]! / counted.count),
            ...(counted.bytesPerNode === undefined ? {} : { bytes: sum(counted.bytesPerNode) }),
          },
  };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, n) => total + n, 0);

function zonesOf(nodes: Report['nodes']): Report['zones'] {
  const zones = new Map<string, { zone: string; share: number; expected: number; keys?: number; bytes?: number }>();
  for (const { zone, share, expected, keys, bytes } of nodes) {
    const found = zones.getOrInsert(zone, { zone, share: 0, expected: 0 });
    found.share += share;
    found.expected += expected;
    if (keys !== undefined) found.keys = (found.keys ?? 0) + keys;
    if (bytes !== undefined) found.bytes = (found.bytes ?? 0) + bytes;
  }
  return [...zones.values()];
}

function textOf(context: Context, placed: Placed, report: Report): string {
  const { nodes, zones, keys } = report;
  const hasZones = zones.some(({ zone }) => zone !== '');
  const hasWeights = nodes.some(({ weight }) => weight !== 1);
  let text = `${context.bold(plural(nodes.length, 'node'))}: ${placed.title}\n\n`;
  const columns: Column[] = [
    { title: 'node' },
    ...(hasWeights ? [{ title: 'weight', align: 'right' } as const] : []),
    ...(hasZones ? [{ title: 'zone' }] : []),
    ...partColumns(placed, report),
  ];

  const rows = nodes.map((node) => [
    showText(node.id),
    ...(hasWeights ? [String(node.weight)] : []),
    ...(hasZones ? [showText(node.zone) || '-'] : []),
    ...partCells(node, report),
  ]);

  text += table(context, columns, rows);
  if (hasZones) {
    const zoneRows = zones.map((zone) => [showText(zone.zone) || '-', ...partCells(zone, report)]);
    text += `\n${table(context, [{ title: 'zone' }, ...partColumns(placed, report)], zoneRows)}`;
  }

  if (keys !== null) {
    text += `\n  ${plural(keys.count, 'key')} from ${showText(keys.source)}${skippedLinesText(keys)}\n`;
  }
  const basis = placed.sharesAre === 'exact' ? 'by its share' : 'by the share to be expected';
  const byKeys = keys === null ? '' : `, ${keys.maxOverMean.toFixed(3)} times by your keys`;
  return `${text}\n  the fullest node has ${report.maxOverMean.toFixed(3)} times its weighted target ${basis}${byKeys}\n`;
}

function partColumns({ sharesAre }: Placed, { keys }: Report): Column[] {
  const titles = [sharesAre === 'exact' ? 'share' : 'expected share', 'by weight'];
  if (keys !== null) titles.push('keys', 'of keys');
  if (keys?.bytes !== undefined) titles.push('bytes', 'of bytes');
  return titles.map((title) => ({ title, align: 'right' }));
}

function partCells(part: Part, { keys }: Report): string[] {
  const cells = [percent(part.share), percent(part.expected)];
  if (keys !== null) cells.push(count(part.keys!), percent(part.keys! / keys.count));
  if (keys?.bytes !== undefined) {
    cells.push(byteSize(part.bytes!), percent(keys.bytes === 0 ? 0 : part.bytes! / keys.bytes));
  }
  return cells;
}
