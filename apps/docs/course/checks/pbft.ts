/** Tries the reader's quorum against lying and silent replicas, and their client against every short series of replies. */
import { explore, type Transition } from '@dsys/check';
import { counted, number } from '../../demos/kit/format.ts';
import type { Cell, Picture } from '../model.ts';
import { type Check, isIntegerIn, reject, type Solution } from '../worker/solution.ts';
import { range } from './range.ts';

interface Reply {
  readonly from: string;
  readonly result: string;
}

interface Scenario {
  readonly liars: readonly string[];
  /** The f + 1 honest replicas that reply, in order. The others are slow. */
  readonly honest: readonly string[];
  readonly truth: string;
  readonly lie: string;
}

/** The names and the results change sides, so that neither reveals the truth. */
const SCENARIOS: readonly Scenario[] = [
  { liars: ['n1'], honest: ['n2', 'n3'], truth: 'paid', lie: 'unpaid' },
  { liars: ['n3'], honest: ['n1', 'n4'], truth: 'unpaid', lie: 'paid' },
  { liars: ['n2', 'n7'], honest: ['n5', 'n1', 'n3'], truth: 'paid', lie: 'unpaid' },
];
const MAX_REPLICAS = 13;

const rowOf = (cells: readonly Cell[]): Picture => ({
  type: 'cells',
  columns: Math.min(cells.length, 7),
  rows: [{ cells }],
});

function checkQuorum(solution: Solution, n: number, f: number): void {
  const quorum = solution.result<number>('quorumSize', [n, f], `a whole number from 1 to ${n}`, (size) =>
    isIntegerIn(size, 1, n),
  );
  const setting = `n = ${n}, f = ${f} and a quorum of ${quorum}`;

  if (quorum > n - f) {
    reject({
      text: `No progress: with ${setting}, the liars only have to stay silent. The other ${n - f} replicas can never form a quorum.`,
      picture: rowOf(
        range(n).map((i) =>
          i < f ? { text: `n${i + 1}\nsilent`, isMarked: true } : { text: `n${i + 1}\nvotes`, colour: 0 },
        ),
      ),
    });
  }

  // The liars vote for both requests, and each request gets its own group of honest replicas.
  const groupSize = Math.max(1, quorum - f);
  if (2 * groupSize > n - f) return;

  const steps = ['x', 'y'].map((request, group) => {
    const isVoter = (i: number): boolean => i < f || Math.floor((i - f) / groupSize) === group;
    const honestVoters = range(n)
      .slice(f)
      .filter(isVoter)
      .map((i) => `n${i + 1}`);
    return {
      text: `The lying primary n1 proposes ${request} as the first request, but only to ${honestVoters.join(' and ')}. With ${counted(f, 'liar')}, that makes ${f + groupSize} votes, so ${request} is executed there.`,
      picture: rowOf(
        range(n).map((i) => ({
          text: `n${i + 1}\n${isVoter(i) ? request : '–'}`,
          colour: isVoter(i) ? group : undefined,
          isMarked: i < f,
        })),
      ),
    };
  });
  reject({
    text: `An accepted lie: with ${setting}, honest replicas execute different requests. The two quorums share only liars, which are outlined.`,
    steps,
  });
}

function checkQuorums(solution: Solution): string {
  for (let n = 4; n <= MAX_REPLICAS; n++) {
    for (let f = 1; 3 * f < n; f++) checkQuorum(solution, n, f);
  }
  return `For 4 to ${MAX_REPLICAS} replicas and every f below n / 3, two quorums share an honest replica, and the honest replicas alone are a quorum.`;
}

/** Returns the number of series that were tried. */
function checkScenario(solution: Solution, { liars, honest, truth, lie }: Scenario): number {
  const f = liars.length;
  const honestCount = (replies: readonly Reply[]): number => replies.filter(({ from }) => honest.includes(from)).length;
  const resultOf = (replies: readonly Reply[]): string | null =>
    solution.oneOf(
      'acceptResult',
      [replies.map((reply) => ({ ...reply })), f],
      [...replies.map(({ result }) => result), null],
    );

  function next(replies: readonly Reply[]): Transition<readonly Reply[]>[] {
    if (replies.length === 2 * f + 2 || (replies.length > 0 && resultOf(replies) !== null)) return [];
    const choices = liars.flatMap((from) => [lie, truth].map((result) => ({ from, result })));
    choices.push({ from: honest[honestCount(replies)]!, result: truth });
    return choices.map((reply) => ({ action: `${reply.from} ${reply.result}`, state: [...replies, reply] }));
  }

  const invariants = {
    safety: (replies: readonly Reply[]) => replies.length === 0 || resultOf(replies) !== lie,
    progress: (replies: readonly Reply[]) => honestCount(replies) <= f || resultOf(replies) !== null,
  };
  const { violation, states } = explore<readonly Reply[]>({ initial: () => [[]], next }, { invariants });
  if (violation === null) return states;

  const cells = violation.state.map(({ from, result }) => ({
    text: `${from}\n${result}`,
    colour: result === truth ? 0 : 1,
    isMarked: liars.includes(from),
  }));
  reject({
    text:
      violation.invariant === 'safety'
        ? `An accepted lie: with f = ${f}, your client believed “${lie}”, which no honest replica has sent. The true result is “${truth}”.`
        : `A needless wait: ${f + 1} different replicas have replied “${truth}”. With f = ${f}, they cannot all be lying, but your client still returns null.`,
    picture: { ...rowOf(cells), caption: 'The replies in order of arrival. A liar’s replies are outlined.' },
  });
}

function checkClient(solution: Solution): string {
  const series = SCENARIOS.reduce((sum, scenario) => sum + checkScenario(solution, scenario), 0);
  return `In ${number(series)} series of up to six replies, with one or two liars, the client never believed a lie or waited needlessly.`;
}

export const pbft: Check = { Quorums: checkQuorums, Client: checkClient };
