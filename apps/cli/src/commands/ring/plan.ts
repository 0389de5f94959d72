import { diff, type MigrationPlan } from '@dsys/hashring';
import { Option } from 'commander';
import { type CommandSpec, integerOption, numberOption } from '../../shared/command.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { type KeyOptions, keyOptions, openKeys } from '../../shared/keys.ts';
import { count } from '../../shared/table.ts';
import { type ChangeOptions, changeOptions, readChange } from './change.ts';
import { planMoves, sampledMoves } from './moves.ts';
import { movesText } from './moves-text.ts';
import type { NodeList } from './node-list.ts';
import { type Placed, type PlacementOptions, place, placementOptions, warn } from './placements.ts';
import { checkPlanFits } from './plan-size.ts';

interface Options extends ChangeOptions, PlacementOptions, KeyOptions {
  readonly dialect?: string | undefined;
  readonly replicas: number;
  readonly spread?: 'zone' | undefined;
  readonly top: number;
  readonly failAbove?: number | undefined;
  readonly json?: true;
}

/** `dsys ring plan`: shows the keys that a change of nodes moves. */
export const planCommand: CommandSpec<Options> = {
  name: 'plan',
  summary: 'show which keys a membership change moves, compared with the minimum',
  description:
    'Compares the ring before and after a change. "least possible" is the share that any placement must move to give the nodes ' +
    'their new shares; "by weights" is the share that an ideally even placement would move. If you give keys, it also counts ' +
    'how many of them move. Strategies other than the ring have no ranges and need keys.',
  options: [
    ...changeOptions(),
    ...placementOptions(),
    integerOption('--replicas <n>', 'replication factor', 1, 1_000).default(1),
    new Option('--spread <what>', 'spread replicas over zones').choices(['zone']),
    ...keyOptions(),
    integerOption('--top <n>', 'how many of the largest ranges to print', 0, 1_000_000).default(10),
    numberOption('--fail-above <share>', 'exit with 1 when more than this share of the keys moves, 0..1', 0, 1),
  ],
  json: 'one JSON object: kind "dsys-ring-plan", which MigrationPlan.from reads, with a "summary"; without ranges kind "dsys-ring-moves"',
  examples: [
    ['dsys ring plan --nodes a,b,c --add d', 'add one node'],
    ['dsys ring plan --before old.txt --after new.json --keys keys.txt', 'two lists, and how many of these keys move'],
    [
      'dsys ring plan --nodes servers.txt --remove cache-7 --replicas 3 --spread zone',
      'with three copies of each key in distinct zones',
    ],
    ['dsys ring plan --nodes a,b,c --reweight b=2 --json > plan.json', 'save a plan for a program to execute'],
    ['dsys ring plan --nodes a,b,c --add d --strategy maglev --keys keys.txt', 'the moves under another strategy'],
  ],
  async run(context, options) {
    const [listBefore, listAfter] = await readChange(context, options);
    const before = place(listBefore, options);
    const after = place(listAfter, options);
    warn(context, before, after);

    const source = await openKeys(context, options);
    const plan = planBetween(before, after, options);
    if (options.spread !== undefined) checkZones([listBefore, listAfter]);

    const moves =
      plan !== undefined
        ? await planMoves(before, after, plan, source)
        : source && (await sampledMoves(before, after, source));
    if (moves === undefined) {
      throw usageError(
        `${noRangesReason(before, after)}, so the moves can only be counted by keys`,
        'Add --keys FILE, or pipe keys in.',
      );
    }

    const { summary } = moves;
    if (!options.json) {
      await context.write(
        movesText(context, before, after, { ...moves, how: placementText(after, options) }, options.top),
      );
    } else if (plan !== undefined) {
      await context.writeJson({ ...plan.toJSON(), summary });
    } else {
      await context.writeJson({ kind: 'dsys-ring-moves', version: 1, strategy: before.strategy, summary });
    }

    return options.failAbove !== undefined && summary.moved > options.failAbove ? EXIT.finding : EXIT.ok;
  },
};

/** Throws if no node has a zone, probably because its column has another title. */
function checkZones(lists: readonly [before: NodeList, after: NodeList]): void {
  if (lists.some(({ nodes }) => nodes.some(({ zone }) => zone))) return;

  const [{ source, reading }] = lists;
  const detail =
    reading.ignored.length === 0 ? '' : `; ignored: ${reading.ignored.map((what) => showText(what)).join(', ')}`;
  throw inputError(
    `${source}: no node has a zone, so --spread zone would have no effect${detail}`,
    'Call the column or field "zone", write lines of id weight zone, or leave out --spread.',
  );
}

/** Returns the migration plan if both placements are rings of the same dialect. */
function planBetween(before: Placed, after: Placed, { replicas, spread, json }: Options): MigrationPlan | undefined {
  if (before.ring !== undefined && before.ring.dialect.name === after.ring?.dialect.name) {
    checkPlanFits(before.ring, after.ring, { replicas, spread, json });
    return diff(before.ring, after.ring, { replicas, spread });
  }
  if (replicas === 1 && spread === undefined) return undefined;
  if (before.ring !== undefined) {
    throw usageError(
      `--replicas and --spread need one dialect, but ${noRangesReason(before, after)}`,
      'Leave them out.',
    );
  }
  throw usageError('--replicas and --spread are for rings', 'Leave them out, or leave out --strategy.');
}

const noRangesReason = ({ ring, strategy }: Placed, after: Placed): string =>
  ring === undefined
    ? `--strategy ${strategy} has no ranges`
    : `the dialect changes from ${ring.dialect.name} to ${after.ring?.dialect.name}`;

/** Describes the placement, for the heading. */
function placementText({ title }: Placed, { replicas, spread }: Options): string {
  if (replicas === 1) return title;
  return `${title}, ${count(replicas)} replicas${spread === undefined ? '' : ' in distinct zones'}`;
}
