/** The invariants of request handling, checked on the honest replicas. */
import type { Monitor, Report, WorldEvent } from '@dsys/sim';
import type { PbftState, PbftTypes, Request } from '../src/index.ts';
import { bodyOf } from '../src/ordering/batches.ts';
import { representativeOf } from '../src/ordering/forwarding.ts';
import type { PendingRequest } from '../src/ordering/state.ts';
import { decodeOutcome } from '../src/reply-cache/results.ts';
import { isPrimary, lowWatermark, mayVote } from '../src/state.ts';
import { stateOf } from './monitors.ts';
import { EXECUTED_TWICE } from './store.ts';

type Stepped = Extract<WorldEvent<PbftTypes>, { type: 'stepped' }>;
type State = Readonly<PbftState>;

/** Returns a monitor without state, which examines the steps of honest replicas. */
export const stepMonitor = (
  honest: readonly string[],
  parts: Pick<Monitor<PbftTypes>, 'name' | 'only' | 'sometimes'>,
  check: (step: Stepped, state: State, report: Report) => void,
): Monitor<PbftTypes, null> => ({
  ...parts,
  init: null,
  observe(_, event, report) {
    if (event.type === 'stepped' && honest.includes(event.node)) check(event, stateOf(event.core), report);
    return null;
  },
});

/** The state machine recognizes an operation that it has executed before, whichever timestamp it has. */
export const atMostOnce = (honest: readonly string[]): Monitor<PbftTypes, null> =>
  stepMonitor(honest, { name: 'an operation is executed at most once', only: ['applied'] }, (step, _, report) => {
    if (step.input?.type !== 'applied') return;
    for (const [i, bytes] of (step.input.results ?? []).entries()) {
      const outcome = decodeOutcome(bytes);
      if (outcome.outcome === 'executed' && outcome.result[1] === EXECUTED_TWICE)
        report.broken(`${step.node} executes the operation ${step.input.entries![i]!.bytes.join('.')} twice.`);
    }
  });

/** The number of retransmission intervals for which each request has been pending in the current view. */
interface Ages {
  readonly view: number;
  readonly resendAt: number;
  /** Number of the NEW-VIEW's slots that are not executed yet. */
  readonly inheritedSlots: number;
  /** The longest view change timeout since the replica last had no pending requests. */
  readonly timeoutMs: number;
  readonly intervals: ReadonlyMap<
    string,
    { readonly arrivedAt: number; readonly all: number; readonly vouched: number }
  >;
}

const SUSPECTED = 'a primary is suspected';

/**
 * Bounded waiting. A backup suspects the primary within the timeout of having f + 1 vouches for a request, and a request
 * with fewer expires. The rest of a bundle waits for its first request. Executing a slot of the NEW-VIEW restarts the
 * timeout, and executing a later slot does not.
 * Time is counted in retransmission intervals, so that pauses and clock jumps do not count.
 */
export const boundedWaiting = (honest: readonly string[]): Monitor<PbftTypes, readonly (Ages | null)[]> => ({
  name: 'a request waits for a bounded time',
  init: honest.map(() => null),
  only: ['timeout'],
  sometimes: [SUSPECTED],
  observe(all, event, report) {
    if (event.type !== 'stepped' || !honest.includes(event.node)) return all;
    if (event.outputs.some((each) => each.type === 'event' && each.event.type === 'suspicion'))
      report.sometimes(SUSPECTED);
    const place = honest.indexOf(event.node);
    const s = stateOf(event.core);
    const before = all[place]!;
    if (before?.resendAt === s.resendAt || (before === null && s.pendingRequests.size === 0)) return all;
    const ages = s.pendingRequests.size === 0 ? null : age(before, s);
    if (ages !== null) checkAges(ages, s, report);
    return all.map((each, i) => (i === place ? ages : each));
  },
  fingerprint: (all) => JSON.stringify(all.map((ages) => ages && [ages.timeoutMs, [...ages.intervals]])),
});

/**
 * The longest view change timeout that a replica may use: the configured one, doubled for each overload, or the time of
 * 8 writes. It doubles for each failed view change, up to 64 times the configured one. The rule is restated here, because
 * a bound from the core's own function would grow with a bug in that function.
 */
export function allowedTimeoutMs({
  settings: { viewChangeTimeoutMs },
  writeLatencyMs,
  viewChangeAttempts,
  overloadDoublings,
}: State): number {
  const baseMs = Math.max(viewChangeTimeoutMs * 2 ** overloadDoublings, 8 * writeLatencyMs);
  return Math.min(baseMs * 2 ** Math.max(viewChangeAttempts - 1, 0), 64 * viewChangeTimeoutMs);
}

function age(before: Ages | null, s: State): Ages {
  const isWatching =
    mayVote(s) &&
    !isPrimary(s) &&
    s.lastExecuted >= lowWatermark(s) &&
    s.pendingChange === null &&
    before?.view === s.view;
  const inheritedSlots = Math.max(0, (s.newView?.proposals.at(-1)?.sequence ?? 0) - s.lastExecuted);
  const isRestarted = inheritedSlots < (before?.inheritedSlots ?? 0);
  const intervals = new Map(
    Array.from(s.pendingRequests.values(), (waiting) => {
      const { digest, arrivedAt, vouches } = waiting;
      const known = before?.intervals.get(digest);
      const { all, vouched } = known?.arrivedAt === arrivedAt ? known : { all: 0, vouched: 0 };
      const isTimed = isWatching && !isRestarted && vouches.length > s.cluster.f;
      const isRepresented = representativeOf(s, waiting) !== waiting;
      return [digest, { arrivedAt, all: isRepresented ? 0 : all + 1, vouched: isTimed ? vouched + 1 : 0 }] as const;
    }),
  );
  const timeoutMs = Math.max(before?.timeoutMs ?? 0, allowedTimeoutMs(s));
  return { view: s.view, resendAt: s.resendAt, inheritedSlots, timeoutMs, intervals };
}

/** Intervals for noticing that a request is overdue, and for retransmitting it. */
const SLACK_INTERVALS = 3;

function checkAges({ intervals, timeoutMs }: Ages, s: State, report: Report): void {
  const { resendMs, viewChangeTimeoutMs } = s.settings;
  const suspects = (s.suspicions[s.replica]?.view ?? -1) >= s.view;
  for (const [digest, { all, vouched }] of intervals) {
    const { request, vouches } = s.pendingRequests.get(digest)!;
    if (!suspects && (vouched - SLACK_INTERVALS) * resendMs > timeoutMs)
      report.broken(`${s.id} has waited ${vouched} intervals for ${nameOf(request)} without suspecting the primary.`);
    if (vouches.length <= s.cluster.f && (all - SLACK_INTERVALS) * resendMs > 5 * viewChangeTimeoutMs + timeoutMs)
      report.broken(`${s.id} has kept ${nameOf(request)} for ${all} intervals without f + 1 vouches.`);
  }
}

const nameOf = ({ client, timestamp }: Request): string => `request ${timestamp} of ${client}`;

/** A replica blames the primary only for what the primary can order, and never leaves a view alone. */
export const justifiedViewChanges = (honest: readonly string[]): Monitor<PbftTypes, null> =>
  stepMonitor(honest, { name: 'a view change has a cause', only: ['event'] }, ({ node, outputs }, s, report) => {
    for (const output of outputs) {
      if (output.type !== 'event') continue;
      const { event } = output;
      if (event.type === 'suspicion' && s.isActive) {
        const isVouched = [...s.pendingRequests.values()].some(({ vouches }) => vouches.length > s.cluster.f);
        if (!isVouched && s.slots.get(s.lastExecuted + 1)?.proposal?.view !== s.view)
          report.broken(`${node} suspects the primary without a vouched request or a proposed slot.`);
      } else if (event.type === 'viewChange') {
        const requests = (i: number) =>
          (s.suspicions[i]?.view ?? -1) + 1 >= event.view || (s.viewChanges[i]?.view ?? 0) >= event.view;
        if (s.cluster.ids.filter((_, i) => requests(i)).length <= s.cluster.f)
          report.broken(`${node} moves to view ${event.view}, which at most f replicas request.`);
      }
    }
  });

/** Bounded memory: every collection stays within its limit, and no retained request keeps a frame alive. */
export const boundedMemory = (honest: readonly string[]): Monitor<PbftTypes, null> =>
  stepMonitor(honest, { name: 'memory is bounded', only: ['timeout'] }, ({ node }, s, report) => {
    const { windowSlots, checkpointSlots, ids } = s.cluster;
    const check = (what: string, size: number, limit: number) => {
      if (size > limit) report.broken(`${node} holds ${size} ${what}; the limit is ${limit}.`);
    };
    check('pending requests', s.pendingRequests.size, 2 * s.settings.maxPendingRequests);
    check('quota entries', s.quotaUsage.size, 2 * s.pendingRequests.size);
    check('checkpoints', s.checkpointVotes.size, windowSlots / checkpointSlots + ids.length);
    const callers = [...Array.from(s.pendingRequests.values(), ({ refs }) => refs), ...s.callersByIndex.values()];
    check('calls for bundles', s.bundleResults.size, callers.flat().length);
    check('queued requests', s.proposalQueue.length, 2 * s.settings.maxPendingRequests);
    // A replica that lags, or whose own checkpoint is late, also buffers the slots in between.
    const lag = Math.abs(s.lastExecuted - lowWatermark(s));
    check('slots', s.slots.size, lag + 2 * (windowSlots + checkpointSlots));
    for (const { vouches, request } of s.pendingRequests.values()) {
      check('vouches for a request', vouches.length, ids.length);
      check('bytes for an operation', request.operation.buffer.byteLength, request.operation.length);
    }
  });

const REPLAY_DROPPED = 'a backup receives a replay';

/** A backup never queues a forwarded request that it has executed. */
export const noQueuedReplays = (honest: readonly string[]): Monitor<PbftTypes, null> =>
  stepMonitor(
    honest,
    { name: 'a backup drops replays', only: ['receive'], sometimes: [REPLAY_DROPPED] },
    (step, s, report) => {
      const message = step.input?.type === 'receive' ? step.input.message : null;
      if (message?.type !== 'requests' || isPrimary(s)) return;
      const replays = message.requests.filter((request) => isExecuted(s, request));
      if (replays.length === 0) return;
      report.sometimes(REPLAY_DROPPED);
      const isQueued = ({ request, arrivedAt, refs }: PendingRequest) =>
        arrivedAt === step.now && refs.length === 0 && replays.includes(request);
      if ([...s.pendingRequests.values()].some(isQueued))
        report.broken(`${step.node} queues a request that it has executed.`);
    },
  );

/** Whether the request is in a slot that the replica has executed since its last snapshot. */
function isExecuted(s: State, { client, timestamp }: Request): boolean {
  for (let sequence = (s.baseSnapshot?.stable.sequence ?? 0) + 1; sequence <= s.lastExecuted; sequence++) {
    const slot = s.slots.get(sequence);
    const batch = slot?.decided ? bodyOf(slot, slot.decided.digest) : null;
    if (batch?.some((each) => each.timestamp === timestamp && each.client === client)) return true;
  }
  return false;
}
