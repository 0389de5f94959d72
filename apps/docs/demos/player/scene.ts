/**
 * A protocol definition for the player: an `@dsys/sim` system, deliberately broken variants, and how to display nodes
 * and messages. Every event is a simulator action, so a run is a list of action names.
 */
import type { ProtocolTypes } from '@dsys/core';
import { type Budget, named, parseAction, type SimAction, type SimNode, type System, World } from '@dsys/sim';
import type { Demo, Goal } from '../kit/run.ts';
import { type Act, readAct, shortLabel, worldActions } from './acts.ts';
import type { Ask } from './ask.ts';
import type { Brief } from './captions.ts';
import { sentence } from './narration.ts';
import { type Restart, restartsOf } from './restarts.ts';
import { actsOf, type Scenario } from './scenario.ts';
import { type Timers, timersIn } from './timers.ts';
import type { Chapter } from './tour.ts';

/** How a node looks. */
export interface NodeLook {
  /** One word: `leader`, `waiting`. */
  readonly role: string;
  /** The role's visual style. `aside`: the node takes no part in decisions. */
  readonly tone: 'plain' | 'asks' | 'leads' | 'aside';
  /** The in-memory and durable values, which differ while a flush is in progress. */
  readonly memory: string;
  readonly disk: string;
  /** More facts, each on a line: its name and its value. */
  readonly facts?: readonly (readonly [name: string, value: string])[];
  /** Its log. */
  readonly cells?: readonly LogCell[];
  /** Text for the picture, if `role` does not read well on its own. */
  readonly label?: string;
  /** Lines that replace `memory` on the node's card, if that does not read well on its own. */
  readonly fields?: readonly (readonly [name: string, value: string])[];
  /** Up to seven characters, drawn inside the node: `term 2`. */
  readonly badge?: string;
  /** Whether the picture omits the timer's ring, because the timer only paces heartbeats. Default: false. */
  readonly isTimerHidden?: boolean;
}

/** One entry of a log, drawn as a small cell. */
export interface LogCell {
  readonly key: number;
  /** The term, and the content in a word. */
  readonly head: string;
  readonly text: string;
  readonly isCommitted: boolean;
  readonly isDurable: boolean;
  /** The full description of the entry. */
  readonly title: string;
}

/** A protocol variant. */
export interface Variant<V extends ProtocolTypes> {
  readonly id: string;
  readonly title: string;
  /** The injected bug, or null for the correct system. */
  readonly fault: string | null;
  /** The lesson of a broken variant, shown once an invariant is violated. */
  readonly conclusion?: string;
  readonly system: System<V, unknown>;
  /** Names of the actions applied before the demo starts. Default: none. */
  readonly opening?: readonly string[];
  /**
   * Whether a timeout advances all nodes' clocks, for protocols that track when they last heard from a node. Default:
   * only that node's clock.
   */
  readonly hasOneClock?: boolean;
  /** The name of the system in `from` of the scene. */
  readonly exported: string;
}

/** See the top of `scene.ts`. */
export interface Scene<V extends ProtocolTypes> {
  readonly name: string;
  readonly version: number;
  /** Where a file of `apps/docs/test` imports the systems from. */
  readonly from: string;
  /** The first variant is the correct one. */
  readonly variants: readonly Variant<V>[];
  look(node: SimNode<V>): NodeLook;
  /** A message in a word or two. */
  label(message: V['message']): string;
  /**
   * Changes other than roles, writes and messages, each as a clause. `act` is null for a span of events, in which case
   * only the main changes are reported.
   */
  changes?(before: Stage<V>, after: Stage<V>, act: Act | null): readonly string[];
  /** Brief text for the picture and its caption. The full narration then accompanies the sequence diagram. */
  readonly brief?: Brief<V>;
  /** CSS colours, for protocols in which colour shows a value. Default: each node has its own colour. */
  readonly colours?: { node(node: SimNode<V>): string; message(message: V['message']): string };
  /** A guided run of the first variant, which the first press of Play shows. */
  readonly tour?: readonly Chapter[];
  /** The requests that a client may make to a node now. */
  asks(stage: Stage<V>): readonly Ask[];
  /** The title of any other request, or of the only one: `take n4 in`. */
  askTitle?(op: unknown): string;
  /** Whether a node is shown. A hidden node does nothing, and no other node knows of it. Default: all are. */
  isShown?(stage: Stage<V>, id: string): boolean;
  /** Whether disk records can be corrupted. Not every protocol tolerates that. Default: false. */
  readonly canRot?: boolean;
  /** The current restart options of a node that is down. Default: null, which restarts it unchanged. */
  restarts?(stage: Stage<V>, id: string): readonly Restart[] | null;
  /** The label of this node's timeout button. Default: “Time out”. */
  timeoutTitle?(node: SimNode<V>): string;
  /** Whether this node's timer matters now. Otherwise it has no ring and no button. Default: every timer does. */
  isWaiting?(node: SimNode<V>): boolean;
  readonly goals: readonly SceneGoal<V>[];
  /**
   * The action budget. Include `asks` so that the state space can be explored exhaustively. Default: unlimited, except
   * that disks are never lost.
   */
  readonly budget?: Budget;
  /** The first thing to do, in a sentence. */
  readonly intro?: string;
  /** Completes disk and state machine operations immediately, for demos that are not about durability. */
  readonly isFused?: boolean;
  /**
   * Node IDs by row, from the top, for protocols with distinct roles. '' leaves a position empty. Default: a circle.
   */
  rows?(stage: Stage<V>): readonly (readonly string[])[];
  /** Whether a line is drawn between them. Default: between all. */
  isLinked?(stage: Stage<V>, from: string, to: string): boolean;
  /**
   * The action that Play starts with when idle, or null for none. Default: the earliest timer, otherwise a client
   * request.
   */
  begin?(stage: Stage<V>): string | null;
  /** Whether Play continues with `begin` when this stage is idle. By default it stops. */
  playsThrough?(stage: Stage<V>): boolean;
  /** Whether Play stops after this event. Default: when a node becomes leader. */
  isStop?(before: Stage<V>, after: Stage<V>): boolean;
}

/** The state of a run. It is immutable: each step forks the `World`. */
export interface Stage<V extends ProtocolTypes> {
  readonly world: World<V, unknown>;
  readonly variant: Variant<V>;
  /** How many events it took to get here. */
  readonly events: number;
  /** Messages that are delayed: they are delivered only by hand. */
  readonly held: ReadonlySet<string>;
  readonly timers: Timers;
  /** If an invariant is violated, the world before that event. A broken world performs no more actions. */
  readonly beforeViolation?: World<V, unknown>;
  /** The event that led here, and the stage before it. Absent at the start. */
  readonly last?: { readonly act: Act; readonly before: Stage<V> };
}

/** A goal, with a solution that a test replays. */
export interface SceneGoal<V extends ProtocolTypes> extends Omit<Goal<string, Stage<V>>, 'solution'> {
  readonly solution?: Scenario;
}

/** The reader's choices before anything happens. */
export interface SceneOptions {
  readonly variant: string;
}

export type SceneDemo<V extends ProtocolTypes> = Demo<SceneOptions, string, Stage<V>>;

/** By default, the user may repeat any action without limit. */
const FREE = { crashes: 1_000, drops: 1_000, repeats: 1_000 };

/** The initial `World` for this variant. */
export function worldOf<V extends ProtocolTypes>(
  { budget = FREE, isFused = false }: Scene<V>,
  { system, opening = [] }: Variant<V>,
): World<V, unknown> {
  const world = new World(system, { network: 'bag', budget, fused: isFused }).boot();
  for (const id of opening) world.perform(parseAction(id));
  return world;
}

/** Converts the scene to a demo definition. */
export function demoOf<V extends ProtocolTypes>(scene: Scene<V>): SceneDemo<V> {
  const variantOf = (id: unknown): Variant<V> => {
    const found = scene.variants.find((each) => each.id === id);
    if (found === undefined) throw new RangeError('This link names a variant that this demo does not have.');
    return found;
  };
  const start = (id: string): Stage<V> => {
    const chosen = variantOf(id);
    const world = worldOf(scene, chosen);
    return { variant: chosen, world, events: 0, held: new Set(), timers: timersIn(world) };
  };
  return {
    name: scene.name,
    version: scene.version,
    defaults: { variant: scene.variants[0]!.id },
    start: ({ variant }) => start(variant),
    step: stepped,
    label: (id) => shortLabel(readAct(id)),
    narrate: (before, id, after) => sentence(scene, before, readAct(id), after),
    intro: ({ variant }) =>
      variant.fault === null
        ? (scene.intro ?? 'Nothing has happened yet. Let a node time out and see what it sends.')
        : 'This variant has a deliberate bug. Try to violate an invariant.',
    goals: scene.goals.map(({ solution, ...goal }) =>
      solution === undefined ? goal : { ...goal, solution: () => played(scene, start(solution.variant), solution) },
    ),
    hasDigestInLink: true,
    digest: ({ world }) => world.digest(),
    readOptions(value) {
      if (typeof value !== 'object' || value === null) throw new TypeError('Options are an object.');
      return { variant: variantOf((value as { variant?: unknown }).variant).id };
    },
    readAction(value) {
      if (typeof value !== 'string' || value.length > 1_000) throw new TypeError('An action is a short text.');
      return readAct(value).id;
    },
  };
}

/** The state after this action. Throws `RangeError` if the action is not possible. */
function stepped<V extends ProtocolTypes>(before: Stage<V>, id: string): Stage<V> {
  const { world, variant, events, held, timers } = before;
  const act = readAct(id);
  const after = world.fork();
  if (world.violation() !== null) throw new RangeError('An invariant is violated: step back, or start again.');
  const actions = worldActions(world, act, variant);
  const isPossible =
    act.type === 'hold' || act.type === 'release'
      ? world.network.get(act.frame) !== undefined && held.has(act.frame) === (act.type === 'release')
      : actions.length > 0;
  if (!isPossible || !actions.every((action) => after.tryPerform(action)))
    throw new RangeError(`“${id}” can’t happen now.`);
  return {
    world: after,
    variant,
    events: events + 1,
    last: { act, before },
    held: heldAfter(held, act, after),
    timers: timersIn(after, timers, act.type === 'timeout' ? act.node : null),
    ...(after.violation() === null ? {} : { beforeViolation: world }),
  };
}

function heldAfter<V extends ProtocolTypes>(
  held: ReadonlySet<string>,
  act: Act,
  world: World<V, unknown>,
): ReadonlySet<string> {
  if (act.type === 'hold') return new Set([...held, act.frame]);
  if (held.size === 0) return held;
  return new Set(
    [...held].filter((id) => world.network.get(id) !== undefined && !(act.type === 'release' && act.frame === id)),
  );
}

/** A scenario as a run: its options, and the names of its acts. */
function played<V extends ProtocolTypes>(scene: Scene<V>, begin: Stage<V>, { variant, commands }: Scenario) {
  return { options: { variant }, actions: actsOf(scene, begin, commands, stepped) };
}

/** A node in one line: `n1: leader; term 2, votedFor n1, log to 2`. */
export function nodeSentence<V extends ProtocolTypes>(scene: Scene<V>, node: SimNode<V>): string {
  if (node.state === 'down' || node.state === 'failed') return `${node.id}: down`;
  const { role, memory, disk, facts = [] } = scene.look(node);
  return [`${node.id}: ${role}`, memory, `on disk ${disk}`, ...facts.map((fact) => fact.join(' '))].join('; ');
}

/** The nodes that are shown. */
export const shownNodes = <V extends ProtocolTypes>(scene: Scene<V>, stage: Stage<V>): SimNode<V>[] =>
  [...stage.world.nodes.values()].filter(({ id }) => scene.isShown?.(stage, id) ?? true);

/** The node's colour index, which does not depend on which nodes are displayed. */
export const colourOf = <V extends ProtocolTypes>({ world }: Stage<V>, id: string): number =>
  [...world.nodes.keys()].indexOf(id);

/** The node's CSS colour. */
export const cssColourOf = <V extends ProtocolTypes>(scene: Scene<V>, stage: Stage<V>, node: SimNode<V>): string =>
  scene.colours?.node(node) ?? `var(--node-${colourOf(stage, node.id)})`;

/** Whether the timer of this node, which is up, is shown. */
export const isWaiting = <V extends ProtocolTypes>(scene: Scene<V>, { world }: Stage<V>, id: string): boolean =>
  scene.isWaiting?.(world.nodes.get(id)!) ?? true;

/** All available actions, including those that only the user can trigger. */
export function choices<V extends ProtocolTypes>(scene: Scene<V>, stage: Stage<V>): readonly SimAction[] {
  const { world } = stage;
  if (world.violation() !== null || scene.budget?.asks !== undefined) return world.enabled();
  const nodes = shownNodes(scene, stage);
  const ids = nodes.map(({ id }) => id);
  const asked = nodes.filter(({ id }) => world.canAsk(id));
  const asks = scene.asks(stage);
  return [
    ...world
      .enabled()
      .filter((each) => !('node' in each) || ids.includes(each.node))
      .filter((each) => each.type !== 'timeout' || isWaiting(scene, stage, each.node))
      .flatMap((each) => (each.type === 'restart' ? restartsOf(scene, stage, each) : [each])),
    ...(scene.canRot === true ? nodes.flatMap(rotOf) : []),
    ...asked.flatMap(({ id }) => asks.map(({ op }) => named({ type: 'ask', node: id, client: 1, op }))),
  ];
}

/**
 * On a node that is down, the newest intact record known to be durable can be corrupted. Later records would count as a
 * torn tail.
 */
function rotOf<V extends ProtocolTypes>({ id, state, disk }: SimNode<V>): SimAction[] {
  if (state !== 'down') return [];
  const { recordedPosition } = disk.status();
  const record = disk.inspect().findLast(({ position }) => position <= recordedPosition);
  return record === undefined ? [] : [named({ type: 'rot', node: id, position: record.position })];
}
