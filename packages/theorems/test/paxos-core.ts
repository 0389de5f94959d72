/** The unmodified `@dsys/paxos` core, with helpers that interpret its states. */
import { paxos } from '@dsys/paxos';
import { dropDeadLetters } from '../../paxos/sim/dead-letters.ts';
import { coreSystem, coresOf } from '../src/index.ts';

const options = () => ({ retryMs: { min: 1, max: 1 }, learnIntervalMs: 86_400_000 });

/** One instance in which the first two nodes propose. With `mayRetry`, they keep starting new ballots. */
export const instance = (acceptors, { mayRetry = false } = {}) =>
  coreSystem(paxos({ name: 'one', acceptors }), {
    nodes: Object.fromEntries(acceptors.map((id, i) => [id, ['a', 'b'][i] ?? null])),
    options,
    ...(mayRetry && { timeouts: Number.POSITIVE_INFINITY, maxInFlight: 1 }),
    complete: (world) => dropDeadLetters(world, { mayCrash: false, mayRetry }),
  });

const textOf = (value) => (value === null ? null : new TextDecoder().decode(value));
export const decided = (world) => coresOf(world).map((core) => textOf(core.state.saved.chosen));

const ROUND = /\d+(?=\.1\.1\.)/g;

/**
 * The fields `learnAt`, `own`, `random` (empty), `retryAt` and `round` of an undecided node. A fingerprint lists fields
 * in alphabetical order, and these follow `id` and `inFlight`.
 */
const TIMES_AND_ROUND = /(?<="n\d" \[\]) (\S+) (\S+) {2}\S* (\d+) /;

/**
 * Serializes a state with rounds relative to the lowest. Times are omitted, because only whether a timer has expired
 * matters.
 */
export function canonicalize(world) {
  const lines = world
    .fingerprint()
    .split('\n')
    .map((line) =>
      line.replace(TIMES_AND_ROUND, (_, learnAt, own, round) => {
        const learn = /^\d{5,}$/.test(learnAt) ? 'later' : learnAt;
        return ` ${learn} ${own} ${round}.1.1. `;
      }),
    );
  const lowest = Math.min(...lines.join().match(ROUND).map(Number));
  return lines
    .map((line) =>
      line
        .replace(ROUND, (round) => `${Number(round) - lowest}`)
        .split(/ (?=n\d>)/)
        .sort()
        .join(' '),
    )
    .join('\n');
}

/**
 * A smaller system in which a proposer retries only after a higher ballot has preempted its own. An adversary may
 * choose this schedule.
 */
export const patient = (system) => ({
  ...system,
  *next(world) {
    const states = coresOf(world).map(({ state }) => state);
    const isOvertaken = (id) => {
      const { attempt } = states.find((each) => each.id === id);
      return attempt !== null && states.some(({ saved }) => isAbove(saved.promised, attempt.ballot));
    };
    for (const step of system.next(world)) {
      const [what, id] = step.action.split(' ');
      if (what !== 'timeout' || isOvertaken(id)) yield step;
    }
  },
});

const isAbove = (promised, ballot) =>
  promised !== null && (promised.round > ballot.round || (promised.round === ballot.round && promised.id > ballot.id));
