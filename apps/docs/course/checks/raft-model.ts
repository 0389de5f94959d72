/**
 * A teaching model of Raft on three nodes, with the reader's rules for voting and committing.
 *
 * A step is a whole exchange between two nodes, so that counterexamples are short. Four terms and two entries are
 * enough to lose an entry that was committed by counting its copies in a later term (Raft §5.4.2, Figure 8).
 */
import type { Transition, TransitionSystem } from '@dsys/check';
import type { Solution } from '../worker/solution.ts';

export const IDS = ['A', 'B', 'C'];
export const COMMANDS = ['x', 'y'];
export const MAX_TERM = 4;

export interface Entry {
  readonly command: string;
  readonly term: number;
}

export interface Node {
  readonly id: string;
  readonly term: number;
  readonly votedFor: string | null;
  readonly log: readonly Entry[];
  /** The number of entries that each node has acknowledged to this leader. Null on a follower. */
  readonly matchIndex: readonly number[] | null;
}

export interface State {
  readonly nodes: readonly Node[];
  /** The number of commands that clients have sent. */
  readonly sent: number;
  /** Each committed command, with the term of the leader that committed it. */
  readonly commits: readonly Entry[];
}

export const isLeader = (node: Node): boolean => node.matchIndex !== null;
export const hasCommand = (entries: readonly Entry[], command: string): boolean =>
  entries.some((entry) => entry.command === command);
export const newNode = (id: string): Node => ({ id, term: 0, votedFor: null, log: [], matchIndex: null });

/** A node that sees a higher term becomes a follower, and may vote again. */
const inTerm = (node: Node, term: number): Node =>
  term > node.term ? { ...node, term, votedFor: null, matchIndex: null } : node;

export function grantsVote(solution: Solution, voter: Node, candidate: Node): boolean {
  const endOf = ({ log }: Node) => ({ lastTerm: log.at(-1)?.term ?? 0, lastIndex: log.length });
  return solution.boolean('grantVote', [
    { votedFor: voter.votedFor, ...endOf(voter) },
    { id: candidate.id, ...endOf(candidate) },
  ]);
}

/** Node `c` asks node `v` for its vote. A candidate can skip terms, because its earlier requests may have been lost. */
function* elections(solution: Solution, state: State, c: number, v: number): Iterable<Transition<State>> {
  const { nodes } = state;
  for (let term = Math.max(nodes[c]!.term + 1, nodes[v]!.term); term <= MAX_TERM; term++) {
    const voter = inTerm(nodes[v]!, term);
    if (!grantsVote(solution, voter, nodes[c]!)) continue;

    const { id, log } = nodes[c]!;
    const leader = { id, log, term, votedFor: id, matchIndex: IDS.map(() => 0) };
    yield {
      action: `${id} wins term ${term}: it votes for itself, and ${voter.id} votes for it.`,
      state: { ...state, nodes: nodes.with(c, leader).with(v, { ...voter, votedFor: id }) },
    };
  }
}

function append(state: State, l: number): Transition<State> {
  const leader = state.nodes[l]!;
  const command = COMMANDS[state.sent]!;
  const log = [...leader.log, { command, term: leader.term }];
  return {
    action: `${leader.id} appends a client’s command ${command} to its log.`,
    state: { ...state, sent: state.sent + 1, nodes: state.nodes.with(l, { ...leader, log }) },
  };
}

/** Leader `l` sends its log to follower `f`, which drops its own entries only if they conflict. */
function replicate(state: State, l: number, f: number): Transition<State> {
  const leader = state.nodes[l]!;
  const follower = inTerm(state.nodes[f]!, leader.term);
  const hasAll = leader.log.every(({ command }, i) => follower.log[i]?.command === command);
  const nodes = state.nodes
    .with(f, { ...follower, log: hasAll ? follower.log : leader.log })
    .with(l, { ...leader, matchIndex: leader.matchIndex!.with(f, leader.log.length) });
  return { action: `${leader.id} copies its log to ${follower.id}.`, state: { ...state, nodes } };
}

/** Extends a step of leader `l`: it commits the last entry that the reader's rule allows, and all earlier ones. */
function thenCommit(solution: Solution, l: number, { action, state }: Transition<State>): Transition<State> {
  const { log, term, matchIndex } = state.nodes[l]!;
  const last = log.findLastIndex((entry, i) => {
    const copies = 1 + matchIndex!.filter((length) => length > i).length;
    return solution.boolean('canCommit', [
      { term: entry.term, copies },
      { term, clusterSize: IDS.length },
    ]);
  });
  const commands = log
    .slice(0, last + 1)
    .map(({ command }) => command)
    .filter((command) => !hasCommand(state.commits, command));
  if (commands.length === 0) return { action, state };

  return {
    action: `${action} It commits ${commands.join(' and ')}.`,
    state: { ...state, commits: [...state.commits, ...commands.map((command) => ({ command, term }))] },
  };
}

function* stepsOf(solution: Solution, state: State, i: number): Iterable<Transition<State>> {
  const node = state.nodes[i]!;
  if (isLeader(node) && state.sent < COMMANDS.length) yield thenCommit(solution, i, append(state, i));

  for (const [j, other] of state.nodes.entries()) {
    if (j === i) continue;
    yield* elections(solution, state, i, j);
    if (isLeader(node) && node.log.length > 0 && other.term <= node.term)
      yield thenCommit(solution, i, replicate(state, i, j));
  }
}

export function raftModel(solution: Solution): TransitionSystem<State> {
  const entriesText = (entries: readonly Entry[]): string =>
    entries.map(({ command, term }) => command + term).join('');
  const nodeText = ({ term, votedFor, log, matchIndex }: Node): string =>
    `${term} ${votedFor} ${entriesText(log)} ${matchIndex}`;
  return {
    initial: () => [{ nodes: IDS.map(newNode), sent: 0, commits: [] }],
    next: (state) => IDS.flatMap((_, i) => [...stepsOf(solution, state, i)]),
    fingerprint: ({ nodes, sent, commits }) => `${nodes.map(nodeText)} ${sent} ${entriesText(commits)}`,
  };
}
