/** Four `@dsys/quorum` nodes in a simulated network. Each operation forks the cluster, and records its messages. */
import {
  type Dot,
  type KeyRecord,
  type QuorumAnswer,
  type QuorumMessage,
  type QuorumTypes,
  quorum,
} from '@dsys/quorum';
import { named, type System, World } from '@dsys/sim';
import { recordIn, valuesIn } from '../replicas/records.ts';
import { DELAY_MS, type Round, roundsOf, type Sent } from '../replicas/rounds.ts';

/** A key whose preference list is n1, n2 and n3. */
export const KEY = 'cart/4';
export const COORDINATOR = 'n1';
export const REPLICAS: readonly string[] = ['n1', 'n2', 'n3'];
export const FALLBACK = 'n4';
export const NODES: readonly string[] = [...REPLICAS, FALLBACK];

/** Anti-entropy is postponed for a day, because it would repair every replica before a read could. */
export const NODE_OPTIONS = { antiEntropyIntervalMs: 86_400_000 } as const;
/** Duration of each operation. It exceeds a request timeout plus the handoff interval, which are 2 s each by default. */
const SETTLE_MS = 5_000;

export interface NodeView {
  readonly isUp: boolean;
  /** The node's siblings. Each is a cart, such as `milk, tea`. */
  readonly values: readonly string[];
  /** The replicas for which the node stores a hint, with the hint's siblings. */
  readonly hints: readonly { readonly replica: string; readonly values: readonly string[] }[];
}
export type Nodes = Readonly<Record<string, NodeView>>;

export type Request =
  | { readonly f: 'get' }
  | { readonly f: 'put'; readonly value: string; readonly context: readonly Dot[]; readonly isSloppy: boolean };

export interface Cluster {
  readonly world: World<QuorumTypes, Request>;
  readonly nodes: Nodes;
  /** The messages of the last operation. */
  readonly rounds: readonly Round<Nodes>[];
  /** The response, if the last operation was a request. */
  readonly answer: QuorumAnswer | null;
}

export const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
const textsIn = (record: KeyRecord | null): string[] => valuesIn(record).map(textOf);

const system: System<QuorumTypes, Request> = {
  name: 'quorum',
  protocol: quorum({ cluster: 'shop', nodes: NODES.map((id) => ({ id })) }),
  nodes: NODES,
  options: (id) => ({ ...NODE_OPTIONS, seed: NODES.indexOf(id) }),
  workload: {
    next: () => ({ f: 'get' }),
    describe: ({ f }) => ({ f }),
    input(request, ref) {
      if (request.f === 'get') return { type: 'get', ref, key: KEY, r: 2 };
      const { context, isSloppy } = request;
      const value = new TextEncoder().encode(request.value);
      return { type: 'put', ref, key: KEY, value, context, w: 2, timeMs: 0, standIns: isSloppy };
    },
    // The history carries the raw response, so that failures are passed on too.
    outcome: (_request, answer) => ({ type: 'ok', value: answer }),
  },
};

export const startCluster = (): Cluster => settle(new World(system, { fused: true }).boot(), {});

/** Sends a request to the coordinator. */
export function send({ world, nodes }: Cluster, request: Request): Cluster {
  const fork = world.fork();
  fork.ask(fork.nodes.get(COORDINATOR)!, fork.history().length, request);
  return { ...settle(fork, nodes), answer: fork.history().at(-1)!.value as QuorumAnswer };
}

/** Crashes a node, or restarts it from its disk. */
export function setUp({ world, nodes }: Cluster, node: string, isUp: boolean): Cluster {
  const fork = world.fork();
  fork.perform(named(isUp ? { type: 'restart', node } : { type: 'crash', node, survivors: 0 }));
  return settle(fork, nodes);
}

/** Delivers messages and fires timers for `SETTLE_MS`. */
function settle(world: Cluster['world'], before: Nodes): Cluster {
  const sent: Sent<Nodes>[] = [];
  for (let atMs = 0; atMs < SETTLE_MS || world.network.inOrder().length > 0; atMs += DELAY_MS) {
    const frames = [...world.network.inOrder()].sort((a, b) => a.number - b.number);
    const nodes = frames.length === 0 ? before : nodesOf(world, before);
    world.advance(world.now + DELAY_MS * 1_000);
    for (const frame of frames) {
      const { from, to } = frame;
      const isLost = !world.canDeliver(frame);
      const label = labelOf(from, world.read(frame)!.said);
      // The fallback node retries for as long as the replica is down, which is unrelated to the current operation.
      if (label !== null && !(isLost && from === FALLBACK)) sent.push({ from, to, label, isLost, atMs, nodes });
      world.perform(named({ type: isLost ? 'drop' : 'deliver', frame: frame.id }));
    }
    if (atMs >= SETTLE_MS) continue;
    for (const node of world.nodes.values()) {
      const deadline = node.isUp ? node.deadline() : null;
      if (deadline !== null && node.whenUs(deadline) <= world.now) world.maybeTimeout(node);
    }
  }
  return { world, nodes: nodesOf(world, before), rounds: roundsOf(sent), answer: null };
}

/** Reads each node's records. A crashed node keeps the records that it had `before`. */
function nodesOf(world: Cluster['world'], before: Nodes): Nodes {
  const views = [...world.nodes.values()].map(({ id, isUp, executor }): [string, NodeView] => {
    if (!isUp) return [id, { ...before[id]!, isUp }];
    const valuesFor = (replica: string): string[] => textsIn(recordIn(executor!.core, replica, KEY));
    const hints = REPLICAS.filter((replica) => replica !== id).map((replica) => ({
      replica,
      values: valuesFor(replica),
    }));
    return [id, { isUp, values: valuesFor(id), hints: hints.filter(({ values }) => values.length > 0) }];
  });
  return Object.fromEntries(views);
}

export const REPAIR = 'repair';
export const HANDOFF = 'handoff';

/** Returns null for heartbeats and other messages that do not concern the key. */
function labelOf(from: string, message: QuorumMessage): string | null {
  switch (message.type) {
    case 'read':
      return 'read';
    case 'found': {
      const values = textsIn(message.record);
      if (values.length > 1) return `${values.length} siblings`;
      return values[0]?.replace(/,.*/, ', …') ?? 'empty';
    }
    case 'store':
      if (message.home !== null) return `hint for ${message.home}`;
      if (from === FALLBACK) return HANDOFF;
      return message.ticket === null ? REPAIR : 'store';
    case 'stored':
      return 'ok';
    default:
      return null;
  }
}
