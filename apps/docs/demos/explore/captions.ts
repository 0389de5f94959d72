/** Short captions for two-phase commit. */
import { type PlainWords, stateOf } from '@dsys/examples/testing/two-phase-commit/plain.js';
import type { Message, State } from '@dsys/examples/testing/two-phase-commit/two-phase.js';
import type { Act } from '../player/acts.ts';
import type { Brief } from '../player/captions.ts';
import { type Step, stepsBy } from '../player/states.ts';

/** The demo's only transaction. */
export const TX = 't1';

export const brief: Brief<PlainWords> = {
  headline(before, after, act) {
    const steps = stepsBy(before, after, ({ executor }) => stateOf<State>(executor!.core), act);
    const step = steps.find(({ is, got }) => got !== null || ('node' in act && act.node === is.id));
    if (step === undefined) return null;
    return step.is.id === 'coordinator' ? ofCoordinator(step, act) : ofParticipant(step, act);
  },
};

function ofCoordinator({ was, is, from }: Step<PlainWords, State>, { type }: Act): string | null {
  if (type === 'ask') return 'A client wants to commit. The coordinator asks both participants to prepare.';
  if (type === 'timeout') return 'The coordinator times out, and asks both participants again.';
  if (type === 'flushed') return 'The decision is on disk, so the coordinator sends “commit”.';
  if (from === null) return null;
  if (was.known[TX] === 'commit') return `The coordinator has already decided, and sends “commit” to ${from} again.`;
  if (was.open[TX] === undefined)
    return `The coordinator has no record of the transaction, so it sends “abort” to ${from}.`;
  if (is.known[TX] === 'commit')
    return 'Both voted yes. The coordinator sends “commit” without writing its decision to disk.';
  if (was.open[TX].votes.includes(from)) return `The coordinator has already counted ${from}’s vote.`;
  if (is.open[TX]!.isDecided) return 'Both voted yes. The coordinator decides to commit, and writes that to disk.';
  return `The coordinator has ${from}’s vote, and waits for the other one.`;
}

function ofParticipant({ was, is: { id, known }, got }: Step<PlainWords, State>, { type }: Act): string | null {
  if (type === 'timeout') return `${id} still does not know the outcome, so it sends its vote again.`;
  if (type === 'flushed')
    return known[TX] === 'voted' ? `${id}’s vote is on disk, so it replies “yes”.` : `${id} has the outcome on disk.`;
  if (got === null) return null;
  if (known[TX] === was.known[TX]) return `${id} receives “${(got as Message).type}”, which changes nothing.`;
  if (known[TX] === 'voted') return `${id} agrees to commit, and first writes its vote to disk.`;
  return `${id} receives the decision, and ${known[TX]}s the transaction.`;
}
