/** Checks that an undisturbed ballot chooses a value, and that no order of requests chooses two. */
import { explore } from '@dsys/check';
import { number } from '../../demos/kit/format.ts';
import type { Picture, Step } from '../model.ts';
import { type Check, reject, type Solution } from '../worker/solution.ts';
import {
  ACCEPTORS,
  accept,
  chooseValue,
  INITIAL,
  isChosen,
  latestOf,
  paxosModel,
  prepare,
  type State,
  VALUES,
  type Vote,
  voteText,
} from './paxos-model.ts';
import { replay } from './replay.ts';

/** One proposer's ballot, with the acceptors that receive each of its two requests. */
interface Attempt {
  readonly proposer: number;
  readonly prepareAt: readonly number[];
  readonly acceptAt: readonly number[];
}

/**
 * Two interrupted ballots leave different votes at A and C. A must then vote for its value again, and C must change its
 * value. It takes a fourth ballot, which the search lacks, to show whether A has recorded its second vote.
 */
const SPLIT_VOTE: readonly Attempt[] = [
  { proposer: 0, prepareAt: [0, 1], acceptAt: [0] },
  { proposer: 1, prepareAt: [1, 2], acceptAt: [2] },
  { proposer: 2, prepareAt: [0, 1], acceptAt: [0, 1] },
  { proposer: 3, prepareAt: [0, 2], acceptAt: [0, 2] },
];

/** The proposers that run, one after another. */
const SEQUENCES = [[0], [1], [2], [0, 2], [0, 1, 2]];

const chosenValues = ({ proposers }: State) => [...new Set(proposers.filter(isChosen).map(({ value }) => value))];

function draw({ acceptors }: State): Picture {
  const cells = acceptors.map(({ promised, vote }, a) => ({
    text: `${ACCEPTORS[a]}\npromised ${promised}\n${voteText(vote)}`,
    colour: vote ? VALUES.indexOf(vote.value) : undefined,
  }));
  return { type: 'cells', columns: cells.length, rows: [{ cells }] };
}

/** Runs one ballot after another. A ballot must choose a value unless it is interrupted. */
function runAttempts(solution: Solution, attempts: readonly Attempt[]): { state: State; steps: Step[] } {
  let state = INITIAL;
  const steps: Step[] = [];

  function send(deliver: typeof prepare, p: number, acceptors: readonly number[]): void {
    const actions: string[] = [];
    let brokenRule: string | undefined;
    for (const a of acceptors) {
      const transition = deliver(solution, state, p, a);
      state = transition.state;
      actions.push(transition.action);
      brokenRule ??= transition.brokenRule;
    }
    steps.push({ text: actions.join(' '), picture: draw(state), brokenRule });
  }

  for (const { proposer: p, prepareAt, acceptAt } of attempts) {
    send(prepare, p, prepareAt);
    if (state.proposers[p]!.value !== null) send(accept, p, acceptAt);

    const isInterrupted = acceptAt.length < prepareAt.length;
    if (!isInterrupted && !isChosen(state.proposers[p]!)) {
      reject({
        text: `Ballot ${p + 1} chose nothing, although it is the highest ballot, and its requests reached a majority.`,
        steps,
      });
    }
  }

  return { state, steps };
}

function checkProgress(solution: Solution): string {
  for (const proposers of SEQUENCES) {
    const attempts = proposers.map((proposer) => ({ proposer, prepareAt: [0, 1], acceptAt: [0, 1] }));
    runAttempts(solution, attempts);
  }
  return `In ${SEQUENCES.length} runs with one proposer at a time and one acceptor down, every ballot succeeded.`;
}

function checkAgreement(solution: Solution): string {
  const model = paxosModel(solution);
  const { violation, states } = explore(model, {
    invariants: { agreement: (state) => chosenValues(state).length <= 1 },
  });
  if (violation) {
    reject({
      text: `Two values were chosen: ${chosenValues(violation.state).join(' and ')}. This is a shortest such run, with the acceptors after each step.`,
      steps: replay(model, violation.path, draw),
    });
  }
  return `At most one value is chosen in all ${number(states)} states of three acceptors and three ballots, with requests delayed, repeated or lost.`;
}

function checkSplitVote(solution: Solution): string {
  const { state, steps } = runAttempts(solution, SPLIT_VOTE);
  const chosen = chosenValues(state);
  if (chosen.length > 1) {
    reject({
      text: `Two values were chosen: ${chosen.join(' and ')}. An acceptor must record every vote, and a proposer must pick the vote with the highest ballot.`,
      steps,
    });
  }
  return 'After two interrupted ballots left different votes, two more ballots chose the same value.';
}

/** Returns all lists of this length whose elements come from `items`. */
function listsOf<T>(items: readonly T[], length: number): T[][] {
  if (length === 0) return [[]];
  return listsOf(items, length - 1).flatMap((list) => items.map((item) => [...list, item]));
}

function checkChoice(solution: Solution, votes: readonly Vote[]): void {
  const latest = latestOf(votes)!;
  const picked = chooseValue(solution, votes, VALUES.at(-1)!);
  if (picked === latest.value) return;

  const silent = votes.length - 1;
  const cells = votes.map((vote) => ({
    text: voteText(vote),
    colour: VALUES.indexOf(vote.value),
    isMarked: vote === latest,
  }));
  reject({
    text: `With ${votes.length + silent} acceptors, a proposer got ${votes.length} votes, and picked ${picked}. If the other ${silent} acceptors voted in ballot ${latest.ballot} too, ${latest.value} is already chosen. Pick the vote with the highest ballot, however many votes there are.`,
    picture: {
      type: 'cells',
      columns: cells.length,
      rows: [{ cells }],
      caption: 'The reported votes. The one with the highest ballot is outlined.',
    },
  });
}

/** Among three acceptors, a proposer sees at most two votes. Some wrong choices need more votes to fail. */
function checkLargerClusters(solution: Solution): string {
  const ballots = [1, 2, 3];
  const reports = [...listsOf(ballots, 3), ...listsOf(ballots, 4)];
  const valuesByBallot = listsOf(VALUES.slice(0, -1), ballots.length);
  for (const report of reports) {
    for (const values of valuesByBallot) {
      checkChoice(
        solution,
        report.map((ballot) => ({ ballot, value: values[ballot - 1]! })),
      );
    }
  }
  return `With five and seven acceptors, the proposer picks the right value from all ${number(reports.length * valuesByBallot.length)} lists of votes from three ballots.`;
}

export const paxos: Check = {
  Progress: checkProgress,
  Agreement: checkAgreement,
  'Split vote': checkSplitVote,
  'Larger clusters': checkLargerClusters,
};
