/**
 * Applies a key's pending changes to its latest value. Each change is applied at most once, even if its ballot is
 * retried.
 */
import type { Ballot } from '../ballot.ts';
import { changed } from './change.ts';
import { decodeMembers } from './codec/members.ts';
import { MEMBERS_KEY } from './message.ts';
import { answerRequest } from './requests.ts';
import { type CasState, type CasTry, hasChanged, type Pending, type Turn, type Work, withOne } from './state.ts';
import type { CasAnswer } from './types.ts';
import { type CasVote, descendsFrom, isBelow, MAX_RUNS } from './vote.ts';

/** The latest accepted value, and the ballot in which the proposer builds on it. */
export interface Base {
  readonly ballot: Ballot;
  /** The latest vote, or `null` if no acceptor reported one. */
  readonly base: CasVote | null;
  /** If there is no vote, the key may have been deleted and garbage-collected in a ballot below this one. */
  readonly floor: Ballot | null;
}

/** Returns the new value and a result per request. Leaves in `work` only the requests that this ballot decides. */
export function changesOn(
  s: CasState,
  t: Turn,
  work: Work,
  { ballot, base, floor }: Base,
): { readonly value: Uint8Array | null; readonly answers: readonly CasAnswer[] } {
  let value = base?.value ?? null;
  const [only] = work.requests;
  if (work.requests.length === 1 && !only!.isOver && only!.tries.length === 0) {
    // Fast path for a single request on its first attempt.
    const { answer, next } = changeOf(s, only!, value);
    if (next !== value) only!.tries = [{ ballot, answer, before: value, after: next }];
    return { value: next, answers: [answer] };
  }

  const answers: CasAnswer[] = [];
  const requests: Pending[] = [];
  for (const request of work.requests) {
    if (request.isOver) continue;

    const earlier = includedTry(s, request, base, floor);
    if (earlier === 'forgotten') {
      answerRequest(s, t, request, { outcome: 'unknown' });
      continue;
    }

    requests.push(request);
    if (earlier !== null) {
      // The new vote replaces this proposer's earlier ballots in the history, so record that the new ballot also
      // includes the change.
      request.tries = withOne(request.tries, { ...earlier, ballot });
      answers.push(earlier.answer);
      continue;
    }

    const { answer, next } = changeOf(s, request, value);
    answers.push(answer);
    if (next !== value) request.tries = withOne(request.tries, { ballot, answer, before: value, after: next });
    value = next;
  }

  work.requests = requests;
  return { value, answers };
}

/**
 * Returns the earlier attempt whose change the value already includes, `forgotten` if the history is too short to know,
 * or `null` if the change must be applied.
 */
function includedTry(
  s: CasState,
  request: Pending,
  base: CasVote | null,
  floor: Ballot | null,
): CasTry | 'forgotten' | null {
  let isForgotten = false;
  for (const each of request.tries) {
    if (!hasChanged(each)) continue;
    const { ballot } = each;
    const found = base === null ? (isBelow(ballot, floor) ? 'forgotten' : 'no') : descendsFrom(base, ballot);
    if (found === 'yes') return each;
    isForgotten ||= found === 'forgotten';
  }

  // The attempt can be missing from the history for two reasons: the history is full, or it was garbage-collected with
  // a tombstone. The floor cannot show the latter, because all keys share it. However, collection needs the vote of
  // every voter, so if this node is a voter, `mayBeCollected` records that possibility.
  const mayBeLost = base?.earlier.length === MAX_RUNS || request.mayBeCollected || !s.isVoter;
  return isForgotten && mayBeLost ? 'forgotten' : null;
}

/** Marks the pending changes that this tombstone's history may include. Called before this node votes for it. */
export function onTombstoneVote(s: CasState, key: string, tombstone: CasVote): void {
  for (const request of s.proposals.get(key)?.requests ?? []) {
    request.mayBeCollected ||= includedTry(s, request, tombstone, null) !== null;
  }
}

/** Completes the pending changes that a chosen tombstone includes, before its history is collected. */
export function onTombstoneChosen(s: CasState, t: Turn, key: string, tombstone: CasVote): void {
  for (const request of s.proposals.get(key)?.requests ?? []) {
    const included = includedTry(s, request, tombstone, null);
    if (included !== null && included !== 'forgotten') answerRequest(s, t, request, included.answer);
  }
}

/**
 * Change function of the membership register: accepts only the configuration of the next epoch. A read has no argument
 * and changes nothing.
 */
function nextMembers(value: Uint8Array | null, argument: Uint8Array): Uint8Array | null | false {
  const epoch = value === null ? 1 : (decodeMembers(value)?.era ?? 0);
  return decodeMembers(argument)?.era === epoch + 1 ? argument : false;
}

function changeOf(
  { group, settings: { valueBytes } }: CasState,
  { key, change, argument }: Pending,
  value: Uint8Array | null,
): { readonly answer: CasAnswer; readonly next: Uint8Array | null } {
  const by = key === MEMBERS_KEY ? nextMembers : group.changes.get(change);
  const result =
    by === undefined
      ? { fault: 'this node has no change function with that name' }
      : changed(by, value, { argument, valueBytes: key === MEMBERS_KEY ? argument.length : valueBytes });
  if ('fault' in result) {
    return {
      answer: { outcome: 'faulty', fault: `The change function ${change} failed: ${result.fault}.` },
      next: value,
    };
  }

  const { isApplied, value: next } = result;
  return { answer: { outcome: 'decided', isApplied, value: next }, next };
}
