/** One sentence per event: the client's request and each store's response. */
import type { StoreRequest, StoreTrial } from '@dsys/theorems';
import { plural } from '../kit/format.ts';
import { type Action, isStale, type State, unansweredIn } from './state.ts';

export const INTRO = 'Two stores each replicate one number on three nodes. Press Play, or write something.';

export function narrate(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'write':
    case 'read':
      return asked(after);
    case 'cut':
      return before.cut === null || before.cut === action.node
        ? `${action.node} is partitioned from the other nodes. Its clients can reach only ${action.node}.`
        : `${before.cut} is reconnected, and ${action.node} is partitioned. This demo isolates one node at a time.`;
    case 'heal':
      return before.cut === null
        ? 'There was no partition. Some time has passed.'
        : 'The partition heals, and anti-entropy compares the replicas. If both sides have written, the last write wins.';
    case 'quorums':
      return changed(before, after);
  }
}

function asked({ quorum, raft }: State): string {
  const request = quorum.requests.at(-1)!;
  const theirs = raft.requests.at(-1)!;
  const requestText = `A client of ${request.node} ${request.f === 'write' ? `writes ${request.value}` : 'reads'}.`;
  const [ours, rafts] = [answerOf(quorum, request), answerOf(raft, theirs)];
  return ours === rafts
    ? `${requestText} Both stores ${ours.replace(/^gives/, 'give').replace(/^confirms/, 'confirm')}.`
    : `${requestText} The quorum store ${ours}; Raft ${rafts}.`;
}

/** A read that finds no number has an answer all the same. */
export const shown = (value: number | null): string => (value === null ? '“no number yet”' : `${value}`);

function answerOf(trial: StoreTrial, request: StoreRequest): string {
  const { f, value, outcome } = request;
  if (outcome !== 'answered') return f === 'write' ? 'can’t confirm it' : 'can’t answer';
  if (f === 'write') return 'confirms it';
  return `gives ${shown(value)}${isStale(trial, request) ? ', which is stale' : ''}`;
}

function changed(before: State, after: State): string {
  const { r, w, quorum } = after;
  const now = `Now a read waits for ${r} of 3 copies, and a write for ${w}.`;
  if (quorum.requests.length === 0) return now;
  const left = unansweredIn(quorum);
  const answers =
    left === 0 ? 'every client has an answer' : `${plural(left, 'one client has', `${left} clients have`)} no answer`;
  const values = quorum.contradiction === null ? 'no read is stale' : 'a read is stale';
  const isOther =
    (before.quorum.contradiction === null) !== (quorum.contradiction === null) || unansweredIn(before.quorum) !== left;
  return `${now} The same requests again: ${answers}, and ${values}${isOther ? '' : ', as before'}.`;
}

/** The promises that a store has broken so far, each with the reason. */
export function lostIn(trial: StoreTrial): { readonly letter: 'C' | 'A'; readonly why: string }[] {
  return [
    ...(trial.contradiction !== null ? [{ letter: 'C', why: 'a read was stale' } as const] : []),
    ...(unansweredIn(trial) > 0 ? [{ letter: 'A', why: 'a client had no answer' } as const] : []),
  ];
}
