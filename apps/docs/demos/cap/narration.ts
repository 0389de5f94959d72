/** One sentence per event: the client's request and each store's response. */
import type { StoreRequest, StoreTrial } from '@dsys/theorems';
import { type Action, isOld, type State, unansweredIn } from './state.js';

export const GREETING =
  'Three copies of one number, in two stores: ours with R and W of your choice, and Raft. Press Play, or write something.';

export function say(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'write':
    case 'read':
      return asked(after);
    case 'cut':
      return before.cut === null || before.cut === action.node
        ? `The line between ${action.node} and the others is cut. Clients beside ${action.node} are alone with it.`
        : `The line to ${before.cut} is mended, and the one to ${action.node} is cut: one node is alone at a time.`;
    case 'heal':
      return before.cut === null
        ? 'The network was whole already. Some time has passed.'
        : 'The network is whole again, and the copies are compared. Where both sides have written, the later write stays.';
    case 'quorums':
      return changed(before, after);
  }
}

function asked({ quorum, raft }: State): string {
  const mine = quorum.requests.at(-1)!;
  const theirs = raft.requests.at(-1)!;
  const who = `A client beside ${mine.node} ${mine.f === 'write' ? `writes ${mine.value}` : 'reads'}.`;
  const [ours, rafts] = [answerOf(quorum, mine), answerOf(raft, theirs)];
  return ours === rafts
    ? `${who} Both stores ${ours.replace(/^gives/, 'give').replace(/^confirms/, 'confirm')}.`
    : `${who} Our store ${ours}; Raft ${rafts}.`;
}

/** A read that finds no number has an answer all the same. */
export const shown = (value: number | null): string => (value === null ? '“no number yet”' : `${value}`);

function answerOf(trial: StoreTrial, request: StoreRequest): string {
  const { f, value, outcome } = request;
  if (outcome !== 'answered') return f === 'write' ? 'can’t confirm it' : 'can’t answer';
  if (f === 'write') return 'confirms it';
  return `gives ${shown(value)}${isOld(trial, request) ? ', which is old' : ''}`;
}

function changed(before: State, after: State): string {
  const { r, w, quorum } = after;
  const now = `Now a read waits for ${r} of 3 copies, and a write for ${w}.`;
  if (quorum.requests.length === 0) return now;
  const left = unansweredIn(quorum);
  const answers =
    left === 0 ? 'every client has an answer' : `${left === 1 ? 'one client has' : `${left} clients have`} no answer`;
  const values = quorum.contradiction === null ? 'no value is old' : 'an old value is read';
  const isOther =
    (before.quorum.contradiction === null) !== (quorum.contradiction === null) || unansweredIn(before.quorum) !== left;
  return `${now} The same requests again: ${answers}, and ${values}${isOther ? '' : ', as before'}.`;
}

/** The promises that a store has broken so far, each with the reason. */
export function lostIn(trial: StoreTrial): { readonly letter: 'C' | 'A'; readonly why: string }[] {
  const isStale = trial.contradiction !== null;
  return [
    ...(isStale ? [{ letter: 'C', why: 'an old value was read' } as const] : []),
    ...(unansweredIn(trial) > 0 ? [{ letter: 'A', why: 'a client had no answer' } as const] : []),
  ];
}
