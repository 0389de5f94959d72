import {
  type BadOption,
  Jump,
  JumpBack,
  type Key,
  Maglev,
  type Member,
  type Placement,
  Rendezvous,
  Ring,
  type RingDialect,
  type RingOptions,
} from '@dsys/hashring';
import {
  EnvoyMaglev,
  evenSlots,
  KafkaPartitions,
  RedisCluster,
  SLOT_COUNT,
  type SlotNode,
} from '@dsys/hashring/compat';
import { Option } from 'commander';
import { grouped, integerOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { CommandError, inputError, usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { count, plural } from '../../shared/table.ts';
import { dialectOf, dialects, parseDialect } from './dialect-names.ts';
import { type ListedNode, memberOf, weightOf } from './listing.ts';
import type { NodeList } from './node-list.ts';
import { notFollowed, type ProxyChoice, proxyDialect } from './proxy/dialect.ts';

/** The options that choose a placement. */
export interface PlacementOptions {
  readonly strategy?: StrategyName | undefined;
  readonly dialect?: string | undefined;
  readonly points?: number | undefined;
  readonly weightUnit?: number | undefined;
  readonly tableSize?: number | undefined;
}

export const placementOptions = (): Option[] =>
  grouped('Placement:', [
    new Option(
      '--dialect <name>',
      'client compatibility mode; see dsys ring dialects (default: from the file, or dsys)',
    ),
    integerOption(
      '--points <n>',
      'virtual nodes per unit of weight, if the dialect allows a choice (default: 512)',
      1,
      65_536,
    ),
    weightUnitOption(),
    new Option('--strategy <name>', 'placement algorithm').choices(Object.keys(STRATEGIES)).default('ring'),
    integerOption(
      '--table-size <n>',
      'lookup table size for maglev and envoy-maglev; must be prime (default: 65537)',
      2,
      5_000_011,
    ),
  ]);

export const weightUnitOption = (): Option =>
  new Option('--weight-unit <weight>', 'weight that gets --points virtual nodes (default: 1)').argParser((text) =>
    weightOf(usageError, '--weight-unit', text, 'Pass a typical weight of your nodes.'),
  );

export type StrategyName =
  'ring' | 'rendezvous' | 'maglev' | 'jump' | 'jump-back' | 'envoy-maglev' | 'redis-cluster' | 'kafka';

/** A placement of the listed nodes. */
export interface Placed {
  /** The placement in words, for a heading: `ring, dialect dsys, 512 points per node`. */
  readonly title: string;
  readonly strategy: StrategyName;
  readonly placement: Placement<ListedNode>;
  /** The placement as a ring, if it is one. */
  readonly ring: Ring<ListedNode> | undefined;
  /** Id, weight and zone of each node, in the order of `placement.nodes`. */
  readonly members: readonly Member[];
  /** Each node's share of all keys, in the order of `members`. */
  readonly shares: readonly number[];
  /** Whether `shares` are exact, or those that the placement's hash approaches over many keys. */
  readonly sharesAre: 'exact' | 'expected';
  /** The ways in which the placement may differ from the proxy whose configuration lists the nodes. */
  readonly warnings: readonly string[];
  /** Index of a key's owner in `members`. */
  ownerIndex(key: Key): number;
}

/**
 * Places the nodes of a list. A stored ring keeps its dialect and points, and a proxy's configuration selects its
 * dialect, unless an option changes them.
 */
export function place(list: NodeList, options: PlacementOptions): Placed {
  const { strategy = 'ring' } = options;
  checkOptions(strategy, options);
  const hint = options.dialect?.startsWith('haproxy') ? HAPROXY_HINT : undefined;
  const { dialect: configured, warnings } = guarded(list, undefined, () => chooseForProxy(list, strategy, options));
  const { placement, shares } = guarded(list, hint, () =>
    STRATEGIES[strategy](list.nodes, { ...withSnapshot(list, options), configured }),
  );
  const members = placement.nodes.map(memberOf);
  const indexes = new Map(placement.nodes.map((node, i) => [node, i]));
  const ring = placement instanceof Ring ? (placement as Ring<ListedNode>) : undefined;

  return {
    title: titleOf(strategy, placement),
    strategy,
    placement,
    ring,
    members,
    shares: shares ?? expectedShares(members),
    sharesAre: shares === undefined ? 'expected' : 'exact',
    warnings,
    ownerIndex: ring === undefined ? (key) => indexes.get(placement.owner(key))! : (key) => ring.ownerIndex(key),
  };
}

/** Prints the warnings of the placements, each once. */
export function warn(context: Context, ...placements: readonly Placed[]): void {
  for (const warning of new Set(placements.flatMap(({ warnings }) => warnings))) context.note(warning);

  const message = placements.map(({ members }) => missingZones(members)).findLast(Boolean);
  if (message !== undefined) context.printError({ message, hint: ZONE_HINT });
}

const ZONE_HINT =
  'To name a zone, list the node in a file as id weight zone, such as "cache-5 1 east". --add also takes a file.';

/** Returns a warning if only some nodes have a zone. */
function missingZones(members: readonly Member[]): string | undefined {
  const zoneless = members.filter(({ zone }) => zone === '');
  if (zoneless.length === 0 || zoneless.length === members.length) return undefined;

  const first = `"${showText(zoneless[0]!.id)}"`;
  return zoneless.length === 1
    ? `node ${first} has no zone, unlike the others, so it counts as a separate zone`
    : `${zoneless.length} of ${members.length} nodes, such as ${first}, have no zone, so they count as one separate zone`;
}

function chooseForProxy({ proxy, nodes }: NodeList, strategy: StrategyName, options: PlacementOptions): ProxyChoice {
  const { dialect, points } = options;
  if (proxy === undefined) return { warnings: [] };
  if (strategy !== 'ring') return notFollowed(proxy, `--strategy ${strategy}`);
  // No proxy has a choice of points, so this option alone selects our own ring.
  if (dialect === undefined && points !== undefined) return notFollowed(proxy, `--points ${points}`);
  return proxyDialect(proxy, nodes, dialect);
}

/**
 * Builds a placement from a name as `compare` accepts it: a strategy, or a dialect with options. `points` and
 * `weightUnit` are used if the dialect allows a choice.
 */
export function placeByName(list: NodeList, name: string, { points, weightUnit }: PlacementOptions): Placed {
  // Comparing a proxy with another placement is the purpose of the command, so that needs no warning.
  const plain = { ...list, proxy: undefined };
  if (name !== 'ring' && Object.hasOwn(STRATEGIES, name)) return place(plain, { strategy: name as StrategyName });
  const names = [...dialects.map((dialect) => dialect.name), ...Object.keys(STRATEGIES)];
  const parsed = parseDialect(name, { what: 'dialect or strategy', names });
  const { min, max } = parsed.dialect.pointsPerNode;
  return place(parsed.name === list.proxy?.program ? list : plain, {
    dialect: name,
    points: min < max ? points : undefined,
    weightUnit: parsed.dialect.name === dialectOf('dsys').name ? weightUnit : undefined,
  });
}

/** Each node's weight over the sum of all weights, in the order of `members`. */
export function expectedShares(members: readonly Member[]): number[] {
  const total = members.reduce((sum, { weight }) => sum + weight, 0);
  return members.map(({ weight }) => weight / total);
}

interface Built {
  readonly placement: Placement<ListedNode>;
  /** The exact shares; absent for a strategy that has none. */
  readonly shares?: readonly number[];
}

interface BuildOptions extends PlacementOptions {
  /** The dialect from a proxy's configuration, which replaces `dialect`. */
  readonly configured: RingDialect | undefined;
}

const STRATEGIES: Readonly<Record<StrategyName, (nodes: readonly ListedNode[], options: BuildOptions) => Built>> = {
  ring(nodes, { dialect: name = 'dsys', configured, points, weightUnit }) {
    const dialect = configured ?? dialectOf(name);
    const { min, max } = dialect.pointsPerNode;
    if (points !== undefined && min === max && points !== min) {
      throw usageError(
        `--points: the dialect ${name} has ${min} points per node, and no choice`,
        'Leave --points out.',
      );
    }

    checkPointCount(nodes, dialect, points, weightUnit);
    const ring = ringOf(nodes, { dialect, pointsPerNode: points, weightUnit });
    return { placement: ring, shares: ring.ownership().nodes.map(({ share }) => share) };
  },
  rendezvous: (nodes) => ({ placement: Rendezvous.of(nodes) }),
  maglev(nodes, { tableSize }) {
    const maglev = Maglev.of(nodes, { tableSize });
    return { placement: maglev, shares: maglev.ownership().nodes.map(({ share }) => share) };
  },
  jump: (nodes) => ({ placement: Jump.of(numbered(nodes)) }),
  'jump-back': (nodes) => ({ placement: JumpBack.of(numbered(nodes)) }),
  'envoy-maglev'(nodes, { tableSize }) {
    const maglev = EnvoyMaglev.of(nodes, { tableSize });
    return { placement: maglev, shares: sharesIn(maglev.table(), maglev.nodes) };
  },
  'redis-cluster'(nodes) {
    const cluster = RedisCluster.of(withSlots(numbered(nodes)));
    const table = Array.from({ length: SLOT_COUNT }, (_, slot) => cluster.ownerOfSlot(slot));
    return { placement: cluster, shares: sharesIn(table, cluster.nodes) };
  },
  kafka: (nodes) => ({ placement: KafkaPartitions.of(numbered(nodes)) as Placement<ListedNode> }),
};

/** Builds a ring. If the weights need a `weightUnit`, the error names the option of the command instead. */
function ringOf(nodes: readonly ListedNode[], options: RingOptions): Ring<ListedNode> {
  try {
    return Ring.of(nodes, options);
  } catch (error) {
    if (options.weightUnit !== undefined || (error as Partial<BadOption>).option !== 'weightUnit') throw error;

    const mean = nodes.reduce((sum, { weight = 1 }) => sum + weight, 0) / nodes.length;
    const typical = Number(mean.toPrecision(4));
    throw inputError(
      `weights of about ${typical} unbalance the ring without --weight-unit`,
      `Pass the weightUnit of your programs: --weight-unit ${typical} for a new ring, or --weight-unit 1 if data was placed without one.`,
    );
  }
}

/**
 * Throws an input error if the ring would exceed the point limit. This check runs first because generating the points
 * is slow.
 */
function checkPointCount(
  nodes: readonly ListedNode[],
  dialect: RingDialect,
  points: number | undefined,
  weightUnit = 1,
): void {
  const { min, max, default: usual } = dialect.pointsPerNode;
  const isChoice = min < max;
  const weights = nodes.reduce((sum, { weight = 1 }) => sum + weight, 0) / weightUnit;
  const least = isChoice ? weights * (points ?? usual) : minPointsOf(nodes, dialect);
  if (least <= MAX_POINTS) return;

  const fitting = Math.floor(MAX_POINTS / weights);
  throw inputError(
    `${plural(nodes.length, 'node')} have ${count(Math.round(least))} points or more in the dialect ${dialect.name}, and a ring holds at most ${count(MAX_POINTS)}`,
    isChoice && fitting >= min
      ? `Use fewer points per node: --points ${fitting}. --strategy rendezvous needs none.`
      : 'Use fewer nodes, or --strategy rendezvous, which needs no points.',
  );
}

/** The limit of `@dsys/hashring`. */
const MAX_POINTS = 2 ** 23;

/**
 * A lower bound on the points that these nodes need in a dialect with a fixed point count. It is estimated, up to
 * rounding, from a sample of nodes with weight 1.
 */
function minPointsOf(nodes: readonly ListedNode[], dialect: RingDialect): number {
  const some = nodes.slice(0, 1_000).map(({ id, allowWhitespace }) => ({ id, allowWhitespace }));
  if (some.length === nodes.length) return 0;
  return (Ring.of(some, { dialect }).pointCount / some.length - MAX_ROUNDED_POINTS) * nodes.length;
}

/** Ketama rounds down to whole digests of four points. */
const MAX_ROUNDED_POINTS = 4;

/** The share of a table that each node has. */
function sharesIn(table: readonly ListedNode[], nodes: readonly ListedNode[]): number[] {
  const counts = new Map<ListedNode, number>();
  for (const node of table) counts.set(node, (counts.get(node) ?? 0) + 1);
  return nodes.map((node) => (counts.get(node) ?? 0) / table.length);
}

/** Returns the nodes without weights, for strategies that have none. Throws when a weight is not 1. */
function numbered(nodes: readonly ListedNode[]): (ListedNode & { readonly weight?: undefined })[] {
  return nodes.map(({ weight = 1, ...node }) => {
    if (weight === 1) return node;
    throw usageError(
      `node ${node.id} has the weight ${weight}, and this strategy has no weights`,
      'Omit the weights, or use the ring, rendezvous or maglev strategy.',
    );
  });
}

/** Gives each node the slots that the list names, or else even ranges as `redis-cli --cluster create` does. */
function withSlots(nodes: readonly ListedNode[]): SlotNode[] {
  const even = evenSlots(nodes.length);
  const named = nodes.some(({ slots }) => slots !== undefined);
  return nodes.map((node, i) => ({ ...node, slots: named ? (node.slots ?? []) : [even[i]!] }));
}

function withSnapshot({ snapshot }: NodeList, { dialect, points, ...options }: PlacementOptions): PlacementOptions {
  const stored = dialect === undefined || dialect === snapshot?.dialect ? snapshot : undefined;
  return {
    ...options,
    dialect: dialect ?? stored?.dialect,
    points: points ?? stored?.pointsPerNode,
    weightUnit: options.weightUnit ?? stored?.weightUnit,
  };
}

function checkOptions(strategy: StrategyName, { dialect, points, weightUnit, tableSize }: PlacementOptions): void {
  if (weightUnit !== undefined && !(strategy === 'ring' && weightUnit > 0)) {
    throw usageError('--weight-unit is for rings, and must be above 0', 'Pass a typical weight, without --strategy.');
  }

  if (strategy !== 'ring' && (dialect !== undefined || points !== undefined)) {
    const option = dialect === undefined ? '--points' : '--dialect';
    throw usageError(
      `${option} is for rings, and --strategy ${strategy} is not a ring`,
      `Leave out ${option} or --strategy.`,
    );
  }

  if (tableSize !== undefined && strategy !== 'maglev' && strategy !== 'envoy-maglev') {
    throw usageError('--table-size is for tables', 'Add --strategy maglev or --strategy envoy-maglev.');
  }
}

const HAPROXY_HINT =
  'HAProxy knows servers by number: name them 1, 2, 3 …, or number them in their order with --dialect haproxy:listed.';

/** Builds a placement, and prefixes its errors with the name of the list. */
function guarded<T>({ source }: NodeList, hint: string | undefined, build: () => T): T {
  try {
    return build();
  } catch (error) {
    if (error instanceof CommandError || !('code' in (error as Error))) throw error;
    throw inputError(`${source}: ${(error as Error).message}`, hint);
  }
}

function titleOf(strategy: StrategyName, placement: Placement): string {
  if (placement instanceof Ring) {
    const { dialect, pointsPerNode, weightUnit, pointCount } = placement;
    const unit = weightUnit === 1 ? 'node' : `weight of ${weightUnit}`;
    const isChoice = dialect.pointsPerNode.min < dialect.pointsPerNode.max;
    return `ring, dialect ${dialect.name}, ${isChoice ? `${count(pointsPerNode)} points per ${unit}` : plural(pointCount, 'point')}`;
  }
  return 'tableSize' in placement ? `${strategy}, a table of ${count(placement.tableSize as number)}` : strategy;
}
