/**
 * A teaching model of single-decree Paxos, with the reader's acceptor and choice of a value.
 *
 * A step delivers one request and its reply. Any request can arrive late, repeatedly or never. It takes three ballots
 * for a proposer to see two different votes, so the search has three proposers with one ballot each.
 */
import type { Transition, TransitionSystem } from '@dsys/check';
import type { Step } from '../model.ts';
import { fail, isIntegerIn, type Solution, show } from '../worker/solution.ts';

export const ACCEPTORS = ['A', 'B', 'C'];
/** The value that each proposer wants. Proposer `p` uses ballot `p + 1`. */
export const VALUES = ['tea', 'milk', 'soda', 'juice'];
const SEARCHED_PROPOSERS = 3;
const MAJORITY = 2;

export interface Vote {
  readonly ballot: number;
  readonly value: string;
}

interface Acceptor {
  readonly promised: number;
  readonly vote: Vote | null;
}

interface Proposer {
  /** The promises so far. They are dropped once the proposer has a value. */
  readonly promises: readonly { readonly from: number; readonly vote: Vote | null }[];
  readonly value: string | null;
  readonly acceptedBy: readonly number[];
}

export interface State {
  readonly acceptors: readonly Acceptor[];
  readonly proposers: readonly Proposer[];
}

type Delivery = Transition<State> & Pick<Step, 'brokenRule'>;

export const INITIAL: State = {
  acceptors: ACCEPTORS.map(() => ({ promised: 0, vote: null })),
  proposers: VALUES.map(() => ({ promises: [], value: null, acceptedBy: [] })),
};

export const isChosen = ({ acceptedBy }: Proposer): boolean => acceptedBy.length >= MAJORITY;
export const voteText = (vote: Vote | null): string => (vote ? `${vote.value} in ballot ${vote.ballot}` : 'no vote');

export const latestOf = (votes: readonly Vote[]): Vote | undefined => votes.toSorted((a, b) => b.ballot - a.ballot)[0];

/** Asks the reader's code for the value of a proposer that wants `ownValue`. */
export function chooseValue(solution: Solution, votes: readonly Vote[], ownValue: string): string {
  const copies = votes.map((vote) => ({ ...vote }));
  return solution.oneOf('chooseValue', [copies, ownValue], [ownValue, ...votes.map(({ value }) => value)]);
}

/** Returns the rule on promises that an acceptor broke when it handled a request, if any. */
function brokenPromiseRule(before: Acceptor, after: Acceptor, ballot: number, isGranted: boolean): string | undefined {
  if (isGranted && ballot < before.promised)
    return `An acceptor that has promised ballot ${before.promised} must refuse lower ballots.`;
  if (after.promised < before.promised) return 'An acceptor must never lower its promise.';
  if (isGranted && after.promised < ballot)
    return 'An acceptor that promises or votes must record the ballot as its promise.';
  return undefined;
}

/** Runs a handler on a copy of an acceptor. Validating the copy keeps the number of states finite. */
function handle(solution: Solution, name: string, before: Acceptor, args: readonly [ballot: number, ...unknown[]]) {
  const acceptor = { promised: before.promised, vote: before.vote && { ...before.vote } };
  const isGranted = solution.boolean(name, [acceptor, ...args]);

  const { promised, vote } = acceptor;
  const isVoteValid = vote === null || (isIntegerIn(vote?.ballot, 0, VALUES.length) && VALUES.includes(vote.value));
  if (!isIntegerIn(promised, 0, VALUES.length) || !isVoteValid || Object.keys(acceptor).length > 2) {
    fail(
      `${name} left the acceptor as ${show(acceptor)}. It must have two fields: promised is a ballot, and vote is null or { ballot, value }.`,
    );
  }
  return { acceptor, isGranted, brokenRule: brokenPromiseRule(before, acceptor, args[0], isGranted) };
}

/** Delivers the prepare request of proposer `p` to acceptor `a`. */
export function prepare(solution: Solution, state: State, p: number, a: number): Delivery {
  let { acceptor, isGranted, brokenRule } = handle(solution, 'onPrepare', state.acceptors[a]!, [p + 1]);
  let proposer = state.proposers[p]!;
  let action = isGranted
    ? `${ACCEPTORS[a]} promises ballot ${p + 1}, and reports ${voteText(acceptor.vote)}.`
    : `${ACCEPTORS[a]} refuses to promise ballot ${p + 1}.`;

  if (isGranted && proposer.value === null && !proposer.promises.some(({ from }) => from === a)) {
    proposer = { ...proposer, promises: [...proposer.promises, { from: a, vote: acceptor.vote }] };
  }

  if (proposer.promises.length === MAJORITY) {
    const votes = proposer.promises.flatMap(({ vote }) => vote ?? []);
    const value = chooseValue(solution, votes, VALUES[p]!);
    if (value !== (latestOf(votes)?.value ?? value))
      brokenRule ??= 'A proposer must pick the value of the reported vote with the highest ballot.';
    proposer = { ...proposer, promises: [], value };
    action += ` With two promises, the proposer picks ${value}.`;
  }
  return {
    action,
    brokenRule,
    state: { acceptors: state.acceptors.with(a, acceptor), proposers: state.proposers.with(p, proposer) },
  };
}

/** Delivers the accept request of proposer `p`, which must have a value, to acceptor `a`. */
export function accept(solution: Solution, state: State, p: number, a: number): Delivery {
  let proposer = state.proposers[p]!;
  let { acceptor, isGranted, brokenRule } = handle(solution, 'onAccept', state.acceptors[a]!, [p + 1, proposer.value]);
  let action = `${ACCEPTORS[a]} ${isGranted ? 'votes for' : 'refuses'} ${proposer.value} in ballot ${p + 1}.`;

  const isRecorded = acceptor.vote?.ballot === p + 1 && acceptor.vote.value === proposer.value;
  if (isGranted && !isRecorded) brokenRule ??= 'An acceptor must record every vote, with its ballot.';

  if (isGranted && !isChosen(proposer) && !proposer.acceptedBy.includes(a)) {
    proposer = { ...proposer, acceptedBy: [...proposer.acceptedBy, a] };
    if (isChosen(proposer)) action += ` That is a majority, so ${proposer.value} is chosen.`;
  }
  return {
    action,
    brokenRule,
    state: { acceptors: state.acceptors.with(a, acceptor), proposers: state.proposers.with(p, proposer) },
  };
}

/** Acceptors are interchangeable, so the fingerprint sorts them, each with its replies that still matter. */
function fingerprint({ acceptors, proposers }: State): string {
  const columns = acceptors.map(({ promised, vote }, a) => {
    const replies = proposers.map((proposer) => {
      const promise = proposer.promises.find(({ from }) => from === a);
      return promise ? voteText(promise.vote) : Number(isChosen(proposer) || proposer.acceptedBy.includes(a));
    });
    return `${promised} ${voteText(vote)} ${replies}`;
  });
  return `${columns.sort()} ${proposers.map(({ value }) => value)}`;
}

export function paxosModel(solution: Solution): TransitionSystem<State> {
  return {
    initial: () => [{ ...INITIAL, proposers: INITIAL.proposers.slice(0, SEARCHED_PROPOSERS) }],
    fingerprint,
    *next(state) {
      for (const [p, { value }] of state.proposers.entries()) {
        for (const a of ACCEPTORS.keys()) {
          yield prepare(solution, state, p, a);
          if (value !== null) yield accept(solution, state, p, a);
        }
      }
    },
  };
}
