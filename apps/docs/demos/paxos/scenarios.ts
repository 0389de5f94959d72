/** Runs that goals show as solutions. */

const MAJORITY = ['a1', 'a2'];

export const ask = (node: string, value: string): string => `ask ${node} 1 ${JSON.stringify(value)}`;

/** These acceptors promise. `vote`: the last one to respond reports a previous vote. */
export const prepares = (
  from: string,
  ballot: string,
  vote = '',
  acceptors: readonly string[] = MAJORITY,
): string[] => [
  ...acceptors.map((to) => `deliver ${from}>${to} prepare ${ballot}`),
  ...acceptors.map((to, i) => `deliver ${to}>${from} promise ${ballot}${i === 0 ? vote : ''}`),
];

/** These acceptors vote, and the proposer receives the votes. */
export const accepts = (
  from: string,
  ballot: string,
  value: string,
  acceptors: readonly string[] = MAJORITY,
): string[] => [
  ...acceptors.map((to) => `deliver ${from}>${to} accept ${value}, ${ballot}`),
  ...acceptors.map((to) => `deliver ${to}>${from} accepted ${value}`),
];

/** The accepts come too late: both acceptors have promised a higher ballot. */
const tooLate = (from: string, ballot: string, value: string): string[] =>
  MAJORITY.map((to) => `deliver ${from}>${to} accept ${value}, ${ballot}`);

/** p1 and p2 in turn prepare a ballot just before the other one's accepts arrive. */
export const duel: readonly string[] = [
  ask('p1', 'red'),
  ask('p2', 'blue'),
  ...prepares('p1', '1.p1'),
  ...prepares('p2', '1.p2'),
  ...tooLate('p1', '1.p1', 'red'),
  'timeout p1',
  ...prepares('p1', '2.p1'),
  ...tooLate('p2', '1.p2', 'blue'),
  'timeout p2',
];
