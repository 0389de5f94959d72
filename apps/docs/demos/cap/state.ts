/** The state of the demo: the same requests and cuts, tried on two stores. */
import type { StoreRequest, StoreStep, StoreTrial } from '@dsys/theorems';
import { fieldsOf, integerIn, oneOf, unknownStep } from '../kit/read.ts';
import { NO_TRACE, traceQuorum, traceRaft } from './trace.ts';
import { type StoreView, stillViewOf, viewOf } from './view.ts';

export const NODES = ['n1', 'n2', 'n3'] as const;
export type Node = (typeof NODES)[number];

/** The nodes that one line can cut off. */
export const ENDS = ['n1', 'n3'] as const;
export type End = (typeof ENDS)[number];

export interface Quorums {
  /** How many copies a read and a write wait for, 1..3. */
  readonly r: number;
  readonly w: number;
}

export interface State extends Quorums {
  readonly steps: readonly StoreStep[];
  /** The node that is alone, or null. */
  readonly cut: End | null;
  readonly quorum: StoreTrial;
  readonly raft: StoreTrial;
  readonly views: { readonly quorum: StoreView; readonly raft: StoreView };
}

export type Action =
  | { readonly type: 'write' | 'read'; readonly node: Node }
  | { readonly type: 'cut'; readonly node: End }
  | { readonly type: 'heal' }
  /** The same requests again, with other quorums. */
  | ({ readonly type: 'quorums' } & Quorums);

/** Long enough for replicas to compare their copies, and for a leader to come back. */
const HEALED_MS = 20_000;
const MAX_STEPS = 40;

export function start({ r, w }: Quorums): State {
  const [{ trial }, view] = [NO_TRACE, stillViewOf(NO_TRACE)];
  return { r, w, steps: [], cut: null, quorum: trial, raft: trial, views: { quorum: view, raft: view } };
}

/** The state after `action`. Throws `RangeError` with a sentence when it can't be done. */
export function step(state: State, action: Action): State {
  if (action.type === 'quorums') {
    const { r, w } = action;
    const quorum = traceQuorum({ r, w }, state.steps);
    const views = { quorum: stillViewOf(quorum), raft: { ...state.views.raft, rounds: [] } };
    return { ...state, r, w, quorum: quorum.trial, views };
  }
  const cut = action.type === 'cut' ? action.node : action.type === 'heal' ? null : state.cut;
  const steps = [...state.steps, ...stepsOf(action)];
  if (steps.length > MAX_STEPS) throw new RangeError('The table is full. Press Reset to begin again.');
  const [quorum, raft] = [traceQuorum(state, steps), traceRaft(steps)];
  const views = {
    quorum: viewOf(quorum, state.views.quorum, action, cut),
    raft: viewOf(raft, state.views.raft, action, cut),
  };
  return { ...state, steps, cut, quorum: quorum.trial, raft: raft.trial, views };
}

/** The scenario steps of one action. */
export function stepsOf(action: Exclude<Action, { type: 'quorums' }>): StoreStep[] {
  switch (action.type) {
    case 'write':
      // The others have the write before the next thing happens, unless there is a cut.
      return [{ write: action.node }, { waitMs: 500 }];
    case 'read':
      return [{ read: action.node }];
    case 'cut':
      return [{ cut: [action.node] }];
    case 'heal':
      return [{ cut: [] }, { waitMs: HEALED_MS }];
  }
}

/** A line of the table: a request with both stores' answers, or something that happened to the network. */
export type Line =
  | { readonly type: 'request'; readonly quorum: StoreRequest; readonly raft: StoreRequest; readonly cut: End | null }
  | { readonly type: 'cut'; readonly node: End }
  | { readonly type: 'heal' };

export function linesOf({ steps, quorum, raft }: State): Line[] {
  const lines: Line[] = [];
  let cut: End | null = null;
  let count = 0;
  for (const each of steps)
    if ('cut' in each) {
      cut = (each.cut[0] as End | undefined) ?? null;
      lines.push(cut === null ? { type: 'heal' } : { type: 'cut', node: cut });
    } else if (!('waitMs' in each)) {
      lines.push({ type: 'request', quorum: quorum.requests[count]!, raft: raft.requests[count]!, cut });
      count++;
    }
  return lines;
}

/**
 * Whether a read gives less than what was written or read before it. One copy could do so too where the lower number had no answer: its write
 * may have come late.
 */
export function isStale({ requests, contradiction }: StoreTrial, request: StoreRequest): boolean {
  if (contradiction === null || request.f !== 'read' || request.outcome !== 'answered') return false;
  const before = requests.slice(0, requests.indexOf(request)).filter(({ outcome }) => outcome === 'answered');
  return before.some(({ value }) => (value ?? 0) > (request.value ?? 0));
}

export const unansweredIn = ({ requests }: StoreTrial): number =>
  requests.filter(({ outcome }) => outcome !== 'answered').length;

/**
 * Whether a client reads while the latest write is on the other side of the partition, which has lasted since that
 * write. This is the situation in the proof of the CAP theorem.
 */
export function readsAcrossPartition(steps: readonly StoreStep[]): boolean {
  let cut: string | undefined;
  /** The node of the latest write, if it was made during the current partition. */
  let writer: string | undefined;
  for (const each of steps) {
    if ('cut' in each && each.cut[0] !== cut) [cut, writer] = [each.cut[0], undefined];
    else if ('write' in each) writer = each.write;
    else if ('read' in each && writer !== undefined && (writer === cut) !== (each.read === cut)) return true;
  }
  return false;
}

/** Whether the quorum store was both available and consistent in that situation. The CAP theorem rules this out. */
export const refutesCap = ({ steps, quorum }: Pick<State, 'steps' | 'quorum'>): boolean =>
  readsAcrossPartition(steps) && unansweredIn(quorum) === 0 && quorum.contradiction === null;

export const readQuorums = (value: unknown): Quorums => {
  const { r, w } = fieldsOf(value);
  return { r: integerIn('R', r, 1, NODES.length), w: integerIn('W', w, 1, NODES.length) };
};

export function readAction(value: unknown): Action {
  const { type, node } = fieldsOf(value);
  switch (type) {
    case 'write':
    case 'read':
      return { type, node: oneOf('A node', node as Node, NODES) };
    case 'cut':
      return { type, node: oneOf('A node that can be cut off', node as End, ENDS) };
    case 'heal':
      return { type };
    case 'quorums':
      return { type, ...readQuorums(value) };
    default:
      throw unknownStep(type);
  }
}
