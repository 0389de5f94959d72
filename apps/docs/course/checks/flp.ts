/**
 * Checks agreement, and termination with probability 1, without sampling.
 *
 * A trap is a set of undecided states, in each of which the adversary can choose a round that stays in the set however
 * the coins fall. The model is finite, so the adversary can prevent a decision with a probability above 0 exactly if a
 * trap is reachable. A mere cycle is not enough, because unlucky coins repeat forever only with probability 0.
 */
import type { Cell, Picture, Step } from '../model.ts';
import { type Check, reject, type Solution } from '../worker/solution.ts';
import { IDS, INITIAL_STATES, keyOf, type Round, roundsFrom, type State } from './flp-model.ts';

interface Visit {
  readonly state: State;
  readonly rounds: readonly Round[];
  /** A shortest run to this state: its start, and then one step per round. */
  readonly steps: readonly Step[];
}

const hasDecision = (state: State, bit: number | null): boolean => state.some(({ decision }) => decision === bit);
const grid = (...rows: Cell[][]): Picture => ({
  type: 'cells',
  columns: IDS.length,
  rows: rows.map((cells) => ({ cells })),
});

const cellsOf = (state: State): Cell[] =>
  state.map(({ bit, decision }, i) => ({
    text: `${IDS[i]} has ${bit}${decision === null ? '' : `\ndecided ${decision}`}`,
    colour: bit,
    isMarked: decision !== null,
  }));

function stepOf(number: number, { bitFrom, proposals, proposalFrom, outcomes }: Round, after: State): Step {
  const coins = outcomes.length > 1 ? ' This is one way for the coins to fall.' : '';
  const received = IDS.map((id, i) => `${id} with [${proposals[i]}, ${proposals[proposalFrom[i]!]}]`);
  return {
    text: `Round ${number}. The nodes call endRound: ${received.join(', ')}.${coins}`,
    picture: grid(
      IDS.map((id, i) => ({ text: `${id} gets ${IDS[bitFrom[i]!]}’s bit,\nproposes ${proposals[i]}` })),
      IDS.map((id, i) => ({ text: `${id} gets ${IDS[proposalFrom[i]!]}’s proposal` })),
      cellsOf(after),
    ),
  };
}

/** Returns all reachable states, nearest first. */
function reachable(solution: Solution, initial: readonly State[]): Visit[] {
  const visits = new Map<string, Visit>();
  const visit = (state: State, steps: Step[]) =>
    visits.set(keyOf(state), { state, steps, rounds: roundsFrom(solution, state) });
  for (const state of initial)
    visit(state, [{ text: 'The nodes start with these bits.', picture: grid(cellsOf(state)) }]);

  // The loop also visits the states that it adds.
  for (const { rounds, steps } of visits.values()) {
    for (const round of rounds) {
      for (const state of round.outcomes) {
        if (!visits.has(keyOf(state))) visit(state, [...steps, stepOf(steps.length, round, state)]);
      }
    }
  }
  return [...visits.values()];
}

function checkAgreement(solution: Solution): string {
  const visits = reachable(solution, INITIAL_STATES);
  const split = visits.find(({ state }) => hasDecision(state, 0) && hasDecision(state, 1));
  if (split)
    reject({
      text: 'Two nodes decided differently. A node may decide only if all others are sure to end that round with the same bit.',
      steps: split.steps,
    });

  for (const bit of [0, 1]) {
    const unanimous = INITIAL_STATES.filter((state) => state.every((node) => node.bit === bit));
    const invalid = reachable(solution, unanimous).find(({ state }) => hasDecision(state, 1 - bit));
    if (invalid)
      reject({ text: `A node decided ${1 - bit}, although all nodes started with ${bit}.`, steps: invalid.steps });
  }
  return `In all ${visits.length} reachable states, the decisions are equal, and are some node’s initial bit.`;
}

/** Rejects the solution if some of these states form a trap. */
function rejectTrap(candidates: readonly Visit[], consequence: string): void {
  const trap = new Map(candidates.map((visit) => [keyOf(visit.state), visit]));
  const staysInside = ({ outcomes }: Round): boolean => outcomes.every((state) => trap.has(keyOf(state)));

  // Remove the states that every round can leave, until there is none.
  let size: number;
  do {
    size = trap.size;
    for (const [key, { rounds }] of trap) {
      if (!rounds.some(staysInside)) trap.delete(key);
    }
  } while (trap.size < size);
  if (trap.size === 0) return;

  // Follow the adversary until a state repeats.
  let current = [...trap.values()][0]!;
  const steps = [...current.steps];
  const seenAtStep = new Map<Visit, number>();
  while (!seenAtStep.has(current)) {
    seenAtStep.set(current, steps.length);
    const round = current.rounds.find(staysInside)!;
    current = trap.get(keyOf(round.outcomes[0]!))!;
    steps.push(stepOf(steps.length, round, current.state));
  }

  steps.push({
    text: `The nodes are back in the state of step ${seenAtStep.get(current)}. The adversary can go on forever, however any coins fall.`,
  });
  reject({ text: `An adversary can delay messages so that ${consequence}. No node has to crash.`, steps });
}

function checkTermination(solution: Solution): string {
  const unfinished = reachable(solution, INITIAL_STATES).filter(({ state }) => hasDecision(state, null));
  rejectTrap(
    unfinished.filter(({ state }) => state.every(({ decision }) => decision === null)),
    'no node ever decides',
  );
  rejectTrap(unfinished, 'one of the nodes never decides');
  return `All nodes decide with probability 1, from all ${INITIAL_STATES.length} starts, whichever of the ${unfinished[0]!.rounds.length} schedules the adversary picks in each round.`;
}

export const flp: Check = { Agreement: checkAgreement, Termination: checkTermination };
