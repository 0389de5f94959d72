/**
 * Explores every interleaving of the start-up rules for three nodes. A reply is read at any time during a round and may
 * be lost, so it can describe a disk that no longer exists when the round ends.
 */
import { nextStep, type StartupStatus } from '../../../src/replicated/startup-rules.ts';

const IDS = ['a', 'b', 'c'];
const MEMBERS = IDS.map((id) => ({ id, address: id }));

interface Node {
  readonly status: StartupStatus;
  readonly previousDisks?: string | undefined;
  readonly round: Readonly<Record<string, StartupStatus>>;
}

interface State {
  readonly nodes: readonly Node[];
  readonly wipes: number;
  /** The disk IDs of each cluster in which a node has started. */
  readonly started: readonly string[];
}

const empty = (diskId: string): Node => ({
  status: { diskId, stage: 'empty', clusterId: '', initialMembers: [], listed: IDS, mayCreate: true },
  round: {},
});
const disksOf = ({ initialMembers }: StartupStatus) => initialMembers.map(({ diskId }) => diskId).join(' ');
const statusKey = (status?: StartupStatus) => (status ? `${status.diskId}${status.stage[0]}${disksOf(status)}` : '');
const keyOf = ({ nodes, wipes, started }: State) =>
  `${nodes.map((node) => [statusKey(node.status), node.previousDisks, ...IDS.map((id) => statusKey(node.round[id]))])}|${wipes}|${started}`;

function* successors(state: State, maxWipes: number, rules: typeof nextStep): Generator<State> {
  for (const [i, node] of state.nodes.entries()) {
    const id = IDS[i]!;
    const becomes = (next: Node, more: Partial<State> = {}) => ({
      ...state,
      ...more,
      nodes: state.nodes.with(i, next),
    });
    if (state.wipes < maxWipes)
      yield becomes(empty(`${id}${Number(node.status.diskId[1]) + 1}`), { wipes: state.wipes + 1 });
    if (node.status.stage === 'started') continue;
    for (const [j, other] of IDS.entries())
      if (j !== i && !(other in node.round))
        yield becomes({ ...node, round: { ...node.round, [other]: state.nodes[j]!.status } });
    // A round that ends without replies resets the volatile state, so it also models a restart.
    const round = new Map(IDS.flatMap((other) => (other in node.round ? [[other, node.round[other]!] as const] : [])));
    const step = rules({ id, members: MEMBERS, status: node.status, previousDisks: node.previousDisks }, round);
    const to = (change: Partial<StartupStatus>): Node => ({ status: { ...node.status, ...change }, round: {} });
    if (step.type === 'confirm') yield becomes(to({ stage: 'busy' }));
    else if (step.type === 'record')
      yield becomes(to({ stage: 'recorded', clusterId: step.clusterId, initialMembers: step.initialMembers }));
    else if (step.type === 'bootstrap')
      yield becomes(to({ stage: 'started' }), {
        started: [...new Set([...state.started, disksOf(node.status)])].sort(),
      });
    else {
      const stage = node.status.stage === 'busy' ? 'empty' : node.status.stage;
      yield becomes({ ...to({ stage }), previousDisks: step.type === 'wait' ? step.disks : undefined });
    }
  }
}

function violationIn({ nodes, started }: State): string | null {
  const recorded = nodes.filter(({ status }) => status.initialMembers.length > 0).map(({ status }) => status);
  if (new Set(recorded.map(disksOf)).size > 1) return 'two disks hold different lists';
  const survives = (disks: string) => nodes.some(({ status }) => disks.includes(status.diskId));
  if (started.some((disks) => survives(disks) && recorded.some((status) => disksOf(status) !== disks)))
    return 'a second cluster forms while a disk of the first survives';
  return null;
}

export function exploreStartup(maxWipes: number, rules = nextStep) {
  const queue: State[] = [{ nodes: IDS.map((id) => empty(`${id}0`)), wipes: 0, started: [] }];
  const seen = new Set([keyOf(queue[0]!)]);
  let allStarted = 0;
  for (let state = queue.pop(); state !== undefined; state = queue.pop()) {
    const violation = violationIn(state);
    if (violation !== null) return { violation: `${violation}: ${keyOf(state)}`, states: seen.size, allStarted };
    if (state.nodes.every(({ status }) => status.stage === 'started')) allStarted++;
    for (const next of successors(state, maxWipes, rules)) {
      const key = keyOf(next);
      if (seen.has(key)) continue;
      seen.add(key);
      queue.push(next);
    }
  }
  return { violation: null, states: seen.size, allStarted };
}
